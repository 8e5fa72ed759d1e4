/** Rows that are lost, stale or doubled. */

import { breaches } from '#checkers/lib/breaches';
import type { History, Nanos, NodeId, Operation } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import { groupBy } from '#harness/core/util/groups';
import { countWhile } from '#harness/core/util/sorted';
import { endOf, successesOf } from '../../parts/history.ts';
import { countingLostKeys } from '../../parts/rows/losses.ts';
import { lossesIn } from '../../parts/rows/lost-writes.ts';
import {
  ageAt,
  describeMiss,
  explainerOf,
  lastReadsOf,
  type Read,
  staleReads,
  writesByKey,
  writtenValues,
} from '../../parts/rows/reads.ts';
import { faultsOf, hooksOf, overlaps } from '../../parts/rows/timeline.ts';
import type { Promises } from '../options.ts';

export function dataCheckers(promises: Promises): Checker[] {
  const { maxStaleness } = promises;
  const ofKeptKeys = ({ name, check }: Checker): Checker => ({
    name,
    check(history) {
      const mayBeGone = legalLossesIn(history, promises);
      const operations = history.operations.filter((one) => one.action !== 'read' || !mayBeGone(one.key ?? '', one));
      return check({ ...history, operations });
    },
  });
  return [
    writtenValues,
    ofKeptKeys(countingLostKeys(lostWrites(maxStaleness))),
    ofKeptKeys(staleReads(maxStaleness)),
    scans(promises),
  ];
}

/** Returns a function that gives the owner of a key at a time, if that was asked since the last move. */
export function ownersIn(history: History): (key: string, at: Nanos) => NodeId | undefined {
  const byKey = groupBy(successesOf(history, 'owner'), ({ key }) => key);
  const moves = hooksOf(history);
  return (key, at) => {
    const answers: readonly Operation[] = byKey.get(key) ?? [];
    const last = answers[countWhile(answers, (answer) => endOf(answer) <= at) - 1];
    if (last === undefined || moves.some((move) => overlaps(move, { from: last.calledAt, to: at }))) return undefined;
    return String(last.completion.output);
  };
}

/** A store whose data survives nothing may give the keys of a failed shard to another, without their values. */
function legalLossesIn(history: History, { survives }: Promises): (key: string, read: Operation) => boolean {
  if (survives !== 'nothing') return () => false;
  const ownerAt = ownersIn(history);
  const failures = faultsOf(history).filter(({ nemesis }) => nemesis !== 'slow');
  return (key, read) =>
    failures.some(({ from, nodes }) => {
      const owner = ownerAt(key, from);
      return from < endOf(read) && (owner === undefined || nodes.includes(owner));
    });
}

const lostWrites = (staleness: Nanos): Checker =>
  breaches({
    name: 'lost-writes',
    anomaly: 'lost-write',
    what: 'keys',
    cases: (history) =>
      readsThatShowLosses(history).map((read) => {
        const write = read.missed.find((one) => ageAt(read, one) > staleness);
        const operations = write ? [write.index, read.index] : [];
        return { at: read.calledAt, operations, breach: write && `Lost write: ${describeMiss(read, write)}.` };
      }),
  });

/** The last read of each key, and those of a loss that a later write has covered up. */
function readsThatShowLosses(history: History): Read[] {
  const reads = [...lastReadsOf(history), ...lossesIn(history).map(({ read }) => read)];
  return [...new Map(reads.map((read) => [read.index, read])).values()];
}

/** A scan is a read of every key that shows only whether it has a value. */
const scans = (promises: Promises): Checker =>
  breaches({
    name: 'scans',
    anomaly: 'wrong-scan',
    what: 'scans',
    cases(history) {
      const mayBeGone = legalLossesIn(history, promises);
      const keys = [...writesByKey(history)].map(([key, writes]) => ({
        key,
        explain: explainerOf(writes.map((write) => ({ ...write, input: write.input === null ? null : true }))),
      }));
      function problemOf(scan: Operation): string | undefined {
        const listed = groupBy(scan.completion.output as readonly string[], (key) => key);
        for (const { key, explain } of keys) {
          if (mayBeGone(key, scan)) continue;
          const times = listed.get(key)?.length ?? 0;
          if (times > 1) return `listed the key ${key} ${times} times`;
          const { missed } = explain(scan, times === 0 ? null : true);
          if (!missed.some((write) => ageAt(scan, write) > promises.maxStaleness)) continue;
          return times === 0
            ? `left out the key ${key}, and reported no error`
            : `listed the key ${key}, which had been deleted`;
        }
        return undefined;
      }
      return successesOf(history, 'scan').map((scan) => {
        const problem = problemOf(scan);
        return {
          at: scan.calledAt,
          operations: [scan.index],
          breach: problem && `Wrong scan: ${scan.node} ${problem}.`,
        };
      });
    },
  });
