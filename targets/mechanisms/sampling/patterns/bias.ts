/** The signal for biased samples, and the specification's recommended resolution. */

import { percent } from '#harness/core/measure/format';
import type { History, Nanos, Operation } from '#harness/core/model/types';
import type { Resolution, Signal } from '#targets/catalogue/flaws';
import { numberField } from '../../parts/fields.ts';
import { changeSettings } from '../../parts/recovery.ts';
import type { Part } from '../sampling.ts';

/** Larger than the error of an unbiased sample, and than the drift between two observations. */
const tolerated = 0.12;

/** An estimate from fewer events may be off by more than that. */
const minEvents = 600;

/** Compares each estimate with exact counters. */
export const wrongEstimate: Signal = {
  name: 'wrong-estimate',
  quote: 'An estimate disagrees with the exact counters',
  fires({ observations }) {
    const last = new Map<string, Readonly<Record<string, number>>>();
    for (const { at, node, metrics } of observations) {
      const before = last.get(node)?.sampling_estimated_error_share;
      last.set(node, metrics);
      const sum = (metric: string): number =>
        [...last.values()].reduce((total, nodeMetrics) => total + (nodeMetrics[metric] ?? 0), 0);
      const counted = sum('sampling_errors_total') / Math.max(1, sum('sampling_events_total'));
      const estimated = metrics.sampling_estimated_error_share ?? counted;
      // Skip an unchanged estimate, which may have been correct when it was made.
      if (estimated === before || sum('sampling_events_total') < minEvents) continue;
      if (Math.abs(estimated - counted) <= tolerated) continue;
      return {
        at,
        because: `${node} estimated an error rate of ${percent(estimated)}, but the counters show ${percent(counted)}`,
      };
    }
    return undefined;
  },
};

export const otherRate: Resolution = {
  quote: 'Sample a different share of the events',
  about: 'samples are reset and keep one event in two',
  act: changeSettings({ oneOf: 2, size: 1000 }),
  recoveredAt(history, since) {
    const wrong = history.operations.findLast(
      (operation) => operation.action === 'estimate' && errorOf(history, operation) > tolerated,
    );
    return Math.max(since, wrong?.returnedAt ?? since);
  },
};

/** The error of an estimate, relative to the events that its samples were drawn from. */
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
  operations.filter(
    (operation) => operation.action === 'observe' && operation.node === node && operation.calledAt <= until,
  );
