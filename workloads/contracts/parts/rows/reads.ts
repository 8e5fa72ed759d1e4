/** Which acknowledged writes a read has missed. Staleness and loss are both measured by that. */
import { breaches } from '../../../../checkers/lib/breaches.ts';
import { formatDuration } from '../../../../harness/core/measure/format.ts';
import type { History, Nanos, Operation } from '../../../../harness/core/model/types.ts';
import type { Checker } from '../../../../harness/core/model/verdict.ts';
import { groupBy } from '../../../../harness/core/util/groups.ts';
import { successesOf } from '../history.ts';
import { limit } from '../limits.ts';

export interface Read extends Operation {
  /** The writes that were acknowledged before the read, and are certainly newer than its value. Earliest first. */
  readonly missed: readonly Operation[];
  /** Whether any write can have stored its value. */
  readonly isExplained: boolean;
}

/** Infinite for an unknown outcome, which may take effect at any later time. */
export const acknowledgedAt = ({ completion, returnedAt }: Operation): Nanos =>
  completion.type === 'ok' && returnedAt !== undefined ? returnedAt : Number.POSITIVE_INFINITY;

/** The writes that may have taken effect. */
export const writesByKey = ({ operations }: History): ReadonlyMap<string, readonly Operation[]> =>
  groupBy(
    operations.filter(({ action, completion }) => ['write', 'delete'].includes(action) && completion.type !== 'fail'),
    ({ key = '' }) => key,
  );

export function readsOf(history: History, actions: readonly string[] = ['read', 'readCopy']): Read[] {
  const writes = writesByKey(history);
  return successesOf(history, ...actions).map((read) => {
    const { output } = read.completion;
    const earlier = (writes.get(read.key ?? '') ?? []).filter(({ calledAt }) => calledAt <= acknowledgedAt(read));
    const sources = earlier.filter(({ input }) => input === output);
    const storedBy = Math.max(...sources.map(acknowledgedAt));
    const isExplained = output === null || sources.length > 0;
    const missed = earlier
      .filter((write) => isExplained && write.calledAt > storedBy && acknowledgedAt(write) < read.calledAt)
      .sort((a, b) => acknowledgedAt(a) - acknowledgedAt(b));
    return { ...read, missed, isExplained };
  });
}

/** The last `read` of each key. */
export const lastReadsOf = (history: History): Read[] => [
  ...new Map(readsOf(history, ['read']).map((read) => [read.key, read])).values(),
];

export const describeRead = ({ node, key, completion }: Operation): string =>
  `${node} returned ${key} = ${completion.output}`;

export const describeMiss = (read: Operation, write: Operation): string =>
  `${describeRead(read)}, ${formatDuration(read.calledAt - acknowledgedAt(write))} after ${write.node} had acknowledged ${write.input === null ? 'its deletion' : `the value ${write.input}`}`;

/** When a fault or a hook last began or ended before this time. */
export const lastFaultChange = ({ faults }: History, before: Nanos): Nanos =>
  Math.max(0, ...faults.flatMap(({ from, until = from }) => [from, until]).filter((at) => at <= before));

export const writtenValues = breaches({
  name: 'values',
  anomaly: 'unexpected-value',
  what: 'reads',
  cases: (history) =>
    readsOf(history).map((read) => ({
      at: read.calledAt,
      operations: [read.index],
      breach: read.isExplained
        ? undefined
        : `Unexpected value: ${describeRead(read)}, which was never written to that key, or was refused.`,
    })),
});

/** A write that the last read misses too is lost, which has another limit. */
export const staleReads = (atMost: Nanos | undefined): Checker =>
  limit({
    promise: 'maxStaleness',
    atMost,
    unit: 'time',
    anomaly: 'stale-read',
    measure(history) {
      const lost = new Set(lastReadsOf(history).flatMap(({ missed }) => missed));
      return readsOf(history).map((read) => {
        const [write, to] = [read.missed.find((one) => !lost.has(one)), read.calledAt];
        if (write === undefined) return { from: to, to, value: 0, seen: 'no read was stale' };
        const [from, operations] = [acknowledgedAt(write), [write.index, read.index]];
        // A busy host can delay a timer, but cannot change the order of a write and a read.
        return {
          from,
          to,
          value: to - from,
          seen: describeMiss(read, write),
          operations,
          ...(atMost === 0 && { noise: 0 }),
        };
      });
    },
  });

/** For a store that promises neither staleness nor loss. */
export const freshReads = breaches({
  name: 'reads',
  anomaly: 'stale-read',
  what: 'reads',
  cases: (history) =>
    readsOf(history, ['read']).map((read) => {
      const [write] = read.missed;
      return {
        at: read.calledAt,
        operations: [write?.index ?? [], read.index].flat(),
        breach: write && `Stale read: ${describeMiss(read, write)}.`,
      };
    }),
});
