/** Which acknowledged writes a read has missed. Staleness and loss are both measured by that. */

import { breaches } from '#checkers/lib/breaches';
import type { Miss } from '#harness/core/costs/model';
import { precedes } from '#harness/core/history/precedes';
import { formatDuration } from '#harness/core/measure/format';
import type { History, Json, Nanos, Operation } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import { groupBy } from '#harness/core/util/groups';
import { countWhile } from '#harness/core/util/sorted';
import { isOk, successesOf } from '../history.ts';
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
  const byKey = new Map([...writesByKey(history)].map(([key, writes]) => [key, explainerOf(writes)]));
  const unwritten = explainerOf([]);
  return successesOf(history, ...actions).map((read) => {
    const explain = byKey.get(read.key ?? '') ?? unwritten;
    const { missed, isExplained } = explain(read, read.completion.output ?? null);
    return { ...read, missed: isExplained ? missed : [], isExplained };
  });
}

type Explainer = (read: Operation, value: Json) => Pick<Read, 'missed' | 'isExplained'>;

/** Indexes the writes to one key, so that a read costs two binary searches. */
export function explainerOf(writes: readonly Operation[]): Explainer {
  const acknowledged = writes.filter(isOk);
  const byValue = groupBy(writes, ({ input }) => input);
  /** Of a write and the earlier ones of its value, the one that can have taken effect last. */
  const latestUpTo = new Map<Operation | undefined, Operation>();
  for (const sameValue of byValue.values()) {
    let [latest] = sameValue;
    for (const write of sameValue) {
      if (acknowledgedAt(write) >= acknowledgedAt(latest)) latest = write;
      latestUpTo.set(write, latest);
    }
  }
  return (read, value) => {
    const sources: readonly Operation[] = byValue.get(value) ?? [];
    const source = latestUpTo.get(sources[countWhile(sources, (write) => !precedes(read, write)) - 1]);
    if (source !== undefined && !isOk(source)) return { missed: [], isExplained: true };
    const start = source === undefined ? 0 : countWhile(acknowledged, (write) => !precedes(source, write));
    const end = countWhile(acknowledged, ({ index }) => index < read.index);
    const missed = acknowledged
      .slice(start, end)
      .filter((write) => precedes(write, read))
      .sort((a, b) => acknowledgedAt(a) - acknowledgedAt(b));
    return { missed, isExplained: value === null || source !== undefined };
  };
}

/** How long before the read the write was acknowledged. Never 0, so that it exceeds a limit of none even if the times tie. */
export const ageAt = (read: Operation, write: Operation): Nanos => Math.max(1, read.calledAt - acknowledgedAt(write));

/** The last `read` of each key. */
export const lastReadsOf = (history: History): Read[] => [
  ...new Map(readsOf(history, ['read']).map((read) => [read.key, read])).values(),
];

export const describeRead = ({ node, key, completion }: Operation): string =>
  `${node} returned ${key} = ${completion.output}`;

export function describeMiss(read: Operation, write: Operation): string {
  const delay = formatDuration(read.calledAt - acknowledgedAt(write));
  const change = write.input === null ? 'its deletion' : `the value ${write.input}`;
  return `${describeRead(read)}, ${delay} after ${write.node} had acknowledged ${change}`;
}

/** When a fault or a hook last began or ended before this time. */
export function lastFaultChange({ faults }: Pick<History, 'faults'>, before: Nanos): Nanos {
  let last = 0;
  for (const { from, until = from } of faults) {
    if (from <= before) last = Math.max(last, until <= before ? until : from);
  }
  return last;
}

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

const missedAtEnd = (history: History): Operation[] => lastReadsOf(history).flatMap(({ missed }) => missed);

/**
 * @param lostIn gives the writes that count as lost, which has another limit
 * @param readsIn gives the reads to which the limit applies
 */
export const staleReads = (atMost: Nanos | undefined, lostIn = missedAtEnd, readsIn = readsOf): Checker => ({
  misses: (history) => ({ stale: missesOf(readsOf(history)) }),
  ...limit({
    promise: 'maxStaleness',
    atMost,
    unit: 'time',
    anomaly: 'stale-read',
    measure(history) {
      const lost = new Set(lostIn(history));
      return readsIn(history).map((read) => {
        const [write, to] = [read.missed.find((one) => !lost.has(one)), read.calledAt];
        if (write === undefined) return { from: to, to, value: 0, seen: 'no read was stale' };
        const [from, operations] = [acknowledgedAt(write), [write.index, read.index]];
        // A busy host can delay a timer, but cannot change the order of a write and a read.
        return {
          from,
          to,
          value: ageAt(read, write),
          seen: describeMiss(read, write),
          operations,
          ...(atMost === 0 && { noise: 0 }),
        };
      });
    },
  }),
});

/** Each read with the newest write that it has missed. */
export const missesOf = (reads: readonly Read[]): Miss[] =>
  reads.flatMap((read) => read.missed.slice(-1).map((write) => ({ write, read })));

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
