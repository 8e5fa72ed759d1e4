/**
 * A cache answers a read with a value of that key, from its store or from memory. The promises limit how old that value is, how many
 * loads one miss causes, and what a scan evicts.
 *
 * With `invalidatesWithin: '0s'`, this history is `too-stale`:
 *
 *     write k = a
 *     write k = b
 *     read k  → a
 */

import { precedes } from '../../../harness/core/history/precedes.ts';
import { formatDuration } from '../../../harness/core/measure/format.ts';
import type { StubExchange } from '../../../harness/core/measure/stub-traffic.ts';
import { seconds } from '../../../harness/core/model/define.ts';
import type { History, Nanos, Operation } from '../../../harness/core/model/types.ts';
import { abstained, type Checker, invalid, valid } from '../../../harness/core/model/verdict.ts';
import { groupBy, groupsOf } from '../../../harness/core/util/groups.ts';
import type { Given } from '../parts/definition.ts';
import { requestsTo } from '../parts/dependency.ts';
import { requestsByKey } from '../parts/forwarding.ts';
import { isOk } from '../parts/history.ts';
import { keysOf } from '../parts/keys.ts';
import { limit, type Measurement, transitMargin } from '../parts/limits.ts';
import type { Promises } from './options.ts';
import { loadsOf, valueRead } from './reads.ts';
import { resistsScans } from './scans.ts';

export const model = ({ promises }: Given<Promises>): readonly Checker[] => [
  ownValues,
  sharesLoads(promises),
  ...invalidates(promises),
  expires(promises),
  resistsScans(promises),
];

const never = Number.POSITIVE_INFINITY;

export const ownValues: Checker = {
  name: 'values',
  check({ operations }) {
    const writes = new Map(operations.filter(({ action }) => action === 'write').map((write) => [write.input, write]));
    if (writes.size === 0) return abstained('values', 'nothing was written');
    for (const read of operations) {
      const write = writes.get(valueRead(read) ?? null);
      if (write === undefined || write.key === read.key) continue;
      const because = `Wrong value: a read of ${read.key} returned ${write.input}, which was written to ${write.key}.`;
      return invalid(
        'values',
        [{ name: 'wrong-value', because, operations: [write.index, read.index], at: read.calledAt }],
        because,
      );
    }
    return valid(
      'values',
      `${operations.filter((read) => writes.has(valueRead(read) ?? null)).length} reads returned a value that was written to their key`,
    );
  },
};

export const sharesLoads = (promises: Promises): Checker =>
  limit({
    promise: 'loadsPerMiss',
    atMost: promises.loadsPerMiss,
    unit: 'at once',
    anomaly: 'cache-stampede',
    measure(history) {
      const loads = loadsOf(history, promises).filter((load) => keysOf(load).length > 0);
      const writes = writesByKey(history);
      // A write makes an open load useless, so it may start another.
      const wasOvertaken = (load: StubExchange, at: Nanos): boolean =>
        keysOf(load).some((key) =>
          writes.get(key)?.some((write) => write.calledAt <= at && appliedBy(write) > load.startedAt),
        );
      // One miss may need several different requests.
      return groupsOf(loads, (load) => `${load.method} ${load.path.split('?')[0]} ${keysOf(load)}`).flatMap((same) =>
        same.map(({ startedAt: to }, position) => {
          // A retry may arrive before the stub sees that the earlier attempt was given up.
          const open = same
            .slice(0, position + 1)
            .filter(
              ({ endedAt = never, outcome }, other) =>
                other === position || endedAt > to + (outcome === 'abandoned' ? transitMargin : 0),
            )
            .filter((load) => load === same[position] || !wasOvertaken(load, to));
          const from = open[0]?.startedAt ?? to;
          const seen =
            open.length === 1
              ? 'each key had 1 load at a time'
              : `${open.length} loads of ${keysOf(same[0])} ran at once`;
          return {
            from,
            to,
            seen,
            value: open.length,
            noise: open.filter(({ startedAt }) => startedAt > from + seconds(1)).length,
          };
        }),
      );
    },
  });

export const expires = (promises: Promises): Checker =>
  limit({
    promise: 'ttl',
    atMost: promises.ttl,
    margin: transitMargin,
    unit: 'time',
    anomaly: 'too-stale',
    measure: (history) => [...ages(history, promises), ...readsAfterWrites(history, promises)],
  });

/** One checker for the writes that overtook a load, and one for the others. */
export const invalidates = (promises: Promises): Checker[] =>
  [false, true].map((overtook) =>
    limit({
      promise: overtook ? 'refusesLateFills' : 'invalidatesWithin',
      atMost: overtook && !promises.refusesLateFills ? undefined : promises.invalidatesWithin,
      unit: 'time',
      anomaly: 'too-stale',
      measure: (history) =>
        readsAfterWrites(history, promises)
          .filter((read) => read.overtook === overtook)
          // "At once" is a matter of order, which a busy host does not change.
          .map((read) => (promises.invalidatesWithin === 0 ? { ...read, noise: 0 } : read)),
    }),
  );

/** How long before each read the cache can last have been filled. This needs no values. */
function ages(history: History, { dependency }: Promises): Measurement[] {
  const requestsWith = requestsByKey(requestsTo(history, dependency));
  const allWrites = writesByKey(history);
  return history.operations.flatMap((read) => {
    const { action, key, index, calledAt: to, returnedAt = never } = read;
    const earlier = requestsWith(key).filter(({ startedAt }) => startedAt <= returnedAt);
    const hasFailed = valueRead(read) === undefined;
    if (action !== 'read' || earlier.length === 0 || (hasFailed && earlier.at(-1)?.outcome !== 503)) return [];
    const writes = (allWrites.get(key) ?? []).filter((write) => !precedes(read, write));
    const from = Math.max(...earlier.map(({ endedAt = never }) => endedAt), ...writes.map(appliedBy));
    if (from >= to) return [];
    const seen = `a read of ${key} ${hasFailed ? 'still failed' : 'was answered'} ${formatDuration(to - from)} after the store was last asked for it`;
    return [{ from, to, value: to - from, seen, operations: [index] }];
  });
}

const writesByKey = ({ operations }: History): Map<string | undefined, Operation[]> =>
  groupBy(
    operations.filter(({ action }) => action === 'write'),
    ({ key }) => key,
  );

const appliedBy = ({ completion, returnedAt = never }: Operation): Nanos =>
  completion.type === 'ok' ? returnedAt : never;

/** How stale each read was. A read may join a load that is still open, so the time counts from the end of those. */
function readsAfterWrites(history: History, promises: Promises): (Measurement & { readonly overtook: boolean })[] {
  const loadsWith = requestsByKey(loadsOf(history, promises));
  return groupsOf(history.operations, ({ key = '' }) => key).flatMap((operations) => {
    const [{ key }] = operations;
    const reads = operations.filter(({ action }) => action === 'read');
    const writes = operations.filter(({ action }) => action === 'write');
    return writes.filter(isOk).flatMap((write) => {
      const overtaken = [
        ...reads.filter((read) => !precedes(write, read)).map(({ returnedAt = never }) => returnedAt),
        ...loadsWith(key)
          .filter(({ startedAt }) => startedAt < write.calledAt)
          .map(({ endedAt = never }) => endedAt),
      ].filter((end) => end > write.calledAt);
      const overtook = overtaken.length > 0;
      const from = Math.max(appliedBy(write), ...overtaken);
      const replaced = writes.filter((other) => isOk(other) && precedes(other, write)).map(({ input }) => input);
      const later = reads.filter(
        (read) => precedes(write, read) && read.calledAt >= from && valueRead(read) !== undefined,
      );
      // "Not found" looks like a fallback, so it counts only if it could have been cached, and until a value is read.
      const wasMissing = write === writes[0] && reads.some(({ calledAt }) => calledAt < write.calledAt);
      const isStillMissing = ({ node, index }: Operation): boolean =>
        wasMissing && later.every((other) => other.node !== node || other.index > index || valueRead(other) === null);
      const what = overtook ? 'a write that overtook a load' : 'a write';
      return later.map((read) => {
        const to = read.calledAt;
        if (!replaced.includes(valueRead(read) ?? null) && !isStillMissing(read))
          return { from, to, overtook, value: 0, seen: `no read was stale after ${what}` };
        const seen = `${read.node} returned ${valueRead(read) ?? 'no value'} for ${key} ${formatDuration(to - from)} after ${what} had set ${write.input}`;
        // A read that follows in the same nanosecond is later too.
        return { from, to, overtook, value: Math.max(1, to - from), seen, operations: [write.index, read.index] };
      });
    });
  });
}
