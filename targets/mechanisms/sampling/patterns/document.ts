/** What the document says of biased samples: when they show, and what helps. */

import type { Resolution, Signal } from '../../../../harness/core/model/target.ts';
import type { History, Nanos, Operation } from '../../../../harness/core/model/types.ts';
import { numberField } from '../../parts/fields.ts';
import { changeSettings } from '../../parts/recovery.ts';
import type { Part } from '../sampling.ts';

/** More than a sound sample is off by, and more than changes between two looks. */
const tolerated = 0.12;

/** Counters that miss no event tell when an estimate cannot be right. */
export const wrongEstimate: Signal = {
  name: 'wrong-estimate',
  quote: 'Biased samples',
  fires({ observations }) {
    const last = new Map<string, Readonly<Record<string, number>>>();
    for (const { at, node, metrics } of observations) {
      const before = last.get(node)?.sampling_estimated_error_share;
      last.set(node, metrics);
      const sum = (metric: string): number => [...last.values()].reduce((total, its) => total + (its[metric] ?? 0), 0);
      const counted = sum('sampling_errors_total') / Math.max(1, sum('sampling_events_total'));
      const estimated = metrics.sampling_estimated_error_share ?? counted;
      // An old estimate was right in its time.
      if (estimated === before || Math.abs(estimated - counted) <= tolerated) continue;
      return { at, because: `${node} estimated ${percent(estimated)} errors, and ${percent(counted)} were counted` };
    }
    return undefined;
  },
};

export const otherRate: Resolution = {
  quote: 'Recovery: Adjust rate',
  about: 'samples are begun anew, and keep one event of two',
  act: changeSettings({ oneOf: 2, size: 1000 }),
  recoveredAt(history, since) {
    const wrong = history.operations.findLast(
      (operation) => operation.action === 'estimate' && errorOf(history, operation) > tolerated,
    );
    return Math.max(since, wrong?.returnedAt ?? since);
  },
};

/** By how much an estimate was off, of those events that its samples were taken from. */
function errorOf({ operations }: History, { completion, calledAt }: Operation): number {
  if (completion.type !== 'ok') return 0;
  const { parts } = completion.output as unknown as { readonly parts: readonly Part[] };
  const events = parts.flatMap(({ node, seen }) =>
    seen === 0 ? [] : observedBy(operations, node, calledAt).slice(-seen),
  );
  const errors = events.filter(({ input }) => (input as { readonly isError: boolean }).isError).length;
  return Math.abs(numberField(completion.output, 'share', 0) - errors / Math.max(1, events.length));
}

const observedBy = (operations: readonly Operation[], node: string, until: Nanos): readonly Operation[] =>
  operations.filter((one) => one.action === 'observe' && one.node === node && one.calledAt <= until);

const percent = (share: number): string => `${Math.round(100 * share)} %`;
