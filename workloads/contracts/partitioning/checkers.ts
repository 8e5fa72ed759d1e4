/** Rows that are lost, stale or doubled. */
import { breaches } from '../../../checkers/lib/breaches.ts';
import type { History, Nanos, Operation } from '../../../harness/core/model/types.ts';
import type { Checker } from '../../../harness/core/model/verdict.ts';
import { successesOf } from '../parts/history.ts';
import {
  acknowledgedAt,
  describeMiss,
  lastReadsOf,
  staleReads,
  writesByKey,
  writtenValues,
} from '../parts/rows/reads.ts';
import type { Promises } from './options.ts';

export function dataCheckers({ maxStaleness, survives }: Promises): Checker[] {
  const checkers = [writtenValues, lostWrites(maxStaleness), staleReads(maxStaleness), scans(maxStaleness)];
  if (survives !== 'nothing') return checkers;
  return checkers.map(({ name, check }) => ({ name, check: (history) => check(ofHealthyShards(history)) }));
}

/** Leaves out the keys of a shard that was paused or crashed, and then also those whose owner is not known. */
export function ofHealthyShards(history: History): History {
  const failed = history.faults.flatMap(({ nemesis, nodes }) =>
    ['pause', 'kill', 'power'].includes(nemesis) ? nodes : [],
  );
  if (failed.length === 0) return history;
  const owners = successesOf(history, 'owner').filter(({ completion }) => !failed.includes(String(completion.output)));
  const keys = new Set(owners.map(({ key }) => key));
  return { ...history, operations: history.operations.filter(({ key }) => !key || keys.has(key)) };
}

const lostWrites = (staleness: Nanos): Checker =>
  breaches({
    name: 'lost-writes',
    anomaly: 'lost-write',
    what: 'keys',
    cases: (history) =>
      lastReadsOf(history).map((read) => {
        const write = read.missed.find((one) => read.calledAt - acknowledgedAt(one) > staleness);
        const operations = write ? [write.index, read.index] : [];
        return { at: read.calledAt, operations, breach: write && `Lost write: ${describeMiss(read, write)}.` };
      }),
  });

const scans = (staleness: Nanos): Checker =>
  breaches({
    name: 'scans',
    anomaly: 'wrong-scan',
    what: 'scans',
    cases(history) {
      const writes = [...writesByKey(history)];
      return successesOf(history, 'scan').map((scan) => {
        const [problem] = writes.flatMap(([key, all]) => problemOf(scan, key, all, staleness) ?? []);
        return {
          at: scan.calledAt,
          operations: [scan.index],
          breach: problem && `Wrong scan: ${scan.node} ${problem}.`,
        };
      });
    },
  });

function problemOf(scan: Operation, key: string, writes: readonly Operation[], staleness: Nanos): string | undefined {
  const times = (scan.completion.output as readonly string[]).filter((listed) => listed === key).length;
  if (times > 1) return `listed the key ${key} ${times} times`;
  const last = writes.findLast((write) => acknowledgedAt(write) + staleness < scan.calledAt);
  if (last === undefined) return undefined;
  const visible = writes.filter(
    (write) => acknowledgedAt(write) >= last.calledAt && write.calledAt <= acknowledgedAt(scan),
  );
  if (visible.some(({ input }) => (input === null) === (times === 0))) return undefined;
  return times === 0
    ? `left out the key ${key}, and reported no error`
    : `listed the key ${key}, which had been deleted`;
}
