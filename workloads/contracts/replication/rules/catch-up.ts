/** For how long a connected replica differed from its primary. */

import { precedes } from '#harness/core/history/precedes';
import { formatDuration } from '#harness/core/measure/format';
import type { Fault, History, Nanos, Operation } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import { assert } from '#harness/core/util/errors';
import { groupBy } from '#harness/core/util/groups';
import { countWhile, lastWhile } from '#harness/core/util/sorted';
import { type Injected, isOk, successesOf } from '../../parts/history.ts';
import { limit, type Measurement, noiseOf, transitMargin } from '../../parts/limits.ts';
import { acknowledgedAt, describeRead, lastFaultChange } from '../../parts/rows/reads.ts';
import { faultsAndHooksOf, isActive, isHook } from '../../parts/rows/timeline.ts';
import type { Promises } from '../options.ts';
import { firstClaimsOf } from './primaries.ts';
import { timeToSettle } from './turmoil.ts';

/** TCP doubles its pause between retransmissions, so a connection may stay silent for as long again as it was cut. */
export const backoffOf = ({
  faults,
}: {
  readonly faults: readonly Pick<Fault, 'nemesis' | 'from' | 'until'>[];
}): Nanos =>
  faults.reduce(
    (most, { nemesis, from, until = from }) => (nemesis === 'partition' ? Math.max(most, until - from) : most),
    0,
  );

export const catchUp = (promises: Promises): Checker =>
  limit({
    promise: 'catchUpWithin',
    atMost: promises.catchUpWithin,
    margin: transitMargin,
    unit: 'time',
    anomaly: 'not-converged',
    measure: (history) => differencesOf(history, promises),
  });

/** A copy counts if the primary had one other value both before and after it was read. */
function differencesOf(history: History, promises: Promises): Measurement[] {
  const atPrimary = history.operations.filter((one) => one.action === 'write' || (one.action === 'read' && isOk(one)));
  const byKey = groupBy(atPrimary, ({ key }) => key);
  const unchangedSince = firstReadsOfValues(byKey.values());
  const faults = faultsAndHooksOf(history);
  const backoff = backoffOf(history);
  const claims = firstClaimsOf(history);
  return successesOf(history, 'readCopy').flatMap((copy): Measurement[] => {
    const to = copy.calledAt;
    const others: readonly Operation[] = byKey.get(copy.key) ?? [];
    const after = others[countWhile(others, (other) => !precedes(copy, other))];
    if (after?.action !== 'read') return [];
    const { output } = after.completion;
    if (output === copy.completion.output)
      return [{ from: to, to, value: 0, seen: 'no connected replica was seen to stay behind' }];
    const before = unchangedSince.get(after);
    assert(before !== undefined, 'each read at the primary belongs to a series of equal ones');
    // A fault that began since then may have taken the primary away.
    const disturbs = (fault: Injected): boolean =>
      isHook(fault) || fault.from > before.calledAt || (fault.nodes.includes(copy.node) && !fault.options.between);
    if (faults.some((fault) => isActive(fault, to) && disturbs(fault))) return [];
    const settledAt = lastFaultChange(history, to) + timeToSettle(history, to, promises);
    // A failover may come long after its fault, and the replicas then begin again.
    const tookOverAt = lastWhile(claims, ({ calledAt }) => calledAt <= to)?.calledAt ?? 0;
    const from = Math.max(acknowledgedAt(before), settledAt, tookOverAt);
    if (from >= to) return [];
    const seen = `${describeRead(copy)} when the primary had had ${output} for ${formatDuration(to - from)}`;
    const noise = noiseOf(history, { from, to }) + backoff;
    return [{ from, to, value: to - from, seen, noise, operations: [before.index, copy.index, after.index] }];
  });
}

/** For each read, the first of the reads in a row that returned its value, with no write in between. */
function firstReadsOfValues(ofEachKey: Iterable<readonly Operation[]>): Map<Operation, Operation> {
  const firsts = new Map<Operation, Operation>();
  for (const operations of ofEachKey) {
    let first: Operation | undefined;
    for (const operation of operations) {
      if (operation.action === 'write') first = undefined;
      else if (first?.completion.output !== operation.completion.output) first = operation;
      if (first !== undefined) firsts.set(operation, first);
    }
  }
  return firsts;
}
