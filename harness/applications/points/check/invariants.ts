/** `races` and `all-or-nothing` repeat and reorder requests on purpose. An invariant is checked only if that cannot make it fail. */

import type { Json } from '#harness/core/model/types';
import { defined } from '#harness/core/util/defined';
import type { Invariant } from '#harness/service/invariants/invariant';
import type { HistorySoFar } from '#harness/service/invariants/past';
import type { TestedApplication } from '../application.ts';

export interface CheckedApplication extends TestedApplication {
  /** The names of the other invariants. Some are added only once they have been read. */
  readonly skipped?: ReadonlySet<string>;
}

export function withCheckable(application: TestedApplication): CheckedApplication {
  const skipped = new Set<string>();
  const { actions } = application;
  const isRepeatable = (action: string): boolean =>
    actions.get(action)?.idempotent === true && actions.get(action)?.step !== undefined;
  const endsEarly = [...actions.values()].some(
    ({ step }) => step !== undefined && !step.isRead && step.earlier.length > 0,
  );
  const isCheckable = ({ actions: named, always, sometimes }: Invariant): boolean =>
    sometimes === undefined && (named.length > 0 ? named.every(isRepeatable) : always !== undefined || !endsEarly);

  /** A function of the user's says only while it runs which requests it looks at. */
  const guarded = ({ name }: Invariant, rule: Invariant['always']): Invariant['always'] =>
    rule &&
    ((value: Json, history: HistorySoFar, initial: Json) => {
      const requests: HistorySoFar['requests'] = (action) => {
        if (!isRepeatable(action)) skipped.add(name);
        return history.requests(action);
      };
      const breaches = rule(value, Object.create(history, { requests: { value: requests } }), initial);
      return skipped.has(name) ? [] : breaches;
    });

  for (const invariant of application.invariants) if (!isCheckable(invariant)) skipped.add(invariant.name);
  const invariants = application.invariants.filter(isCheckable).map((invariant) => ({
    ...invariant,
    ...defined({ always: guarded(invariant, invariant.always), eventually: guarded(invariant, invariant.eventually) }),
  }));
  return { ...application, invariants, skipped };
}
