/** Checks that all appends and polls agree on one sequence of records. Its offsets may have gaps. */

import { withLossCount } from '#checkers/lib/losses';
import { precedes } from '#harness/core/history/precedes';
import { counted, formatCount } from '#harness/core/measure/format';
import type { History, Json, Operation } from '#harness/core/model/types';
import { type Anomaly, abstained, type Checker, invalid, valid } from '#harness/core/model/verdict';
import { itemAt } from '#harness/core/util/asserted';
import { groupBy } from '#harness/core/util/groups';
import { countWhile, runningMax } from '#harness/core/util/sorted';
import { endOf, type Injected, injected, isOk } from '../../parts/history.ts';
import { toleratedDamage, withoutToleratedDamage } from '../../parts/minority.ts';
import type { Promises } from '../options.ts';
import {
  appendsOf,
  entriesOf,
  isAcknowledgedBefore,
  isExpired,
  missesOf,
  type Placed,
  pollsOf,
  recordsOf,
  retentionOf,
} from './records.ts';

const name = 'records';
const maxReported = 5;

export const oneSequence = (promises: Promises): Checker => ({
  name,
  check(history) {
    const run = runOf(history, promises);
    const anomalies = [unwritten, missing, conflicting, duplicated, disorderedPages, disorderedAppends].flatMap(
      (find) => find(run).slice(0, maxReported),
    );
    if (anomalies[0] !== undefined) return invalid(name, anomalies, anomalies[0].because);
    const read = new Set(
      pollsOf(history)
        .flatMap(entriesOf)
        .map(({ value }) => value),
    );
    if (read.size === 0) return abstained(name, 'no poll returned a record');
    return valid(name, `${formatCount(read.size)} records were read, each at its offset`);
  },
});

interface Run {
  readonly history: History;
  readonly promises: Promises;
  readonly records: readonly Placed[];
  /** The appends of each value. */
  readonly attempts: ReadonlyMap<Json, readonly Operation[]>;
  spansCrash(a: Operation, b: Operation): boolean;
  spansDamage(a: Operation, b: Operation): boolean;
}

/** Lists the damage after which the log may lack records. */
const damageIn = (history: History, promises: Promises): Injected[] =>
  injected(withoutToleratedDamage(history, promises), 'bit-flip', 'cut-short');

const crashesIn = (history: History, promises: Promises): Injected[] =>
  [...injected(history, 'kill', 'stop', 'power', 'torn-write'), ...toleratedDamage(history, promises)].sort(
    (a, b) => a.from - b.from,
  );

const runOf = (history: History, promises: Promises): Run => ({
  history,
  promises,
  records: recordsOf(history),
  attempts: groupBy(appendsOf(history), ({ input }) => input),
  spansCrash: spanning(crashesIn(history, promises)),
  spansDamage: spanning(damageIn(history, promises)),
});

function spanning(faults: readonly Injected[]): (a: Operation, b: Operation) => boolean {
  const lastEnd = runningMax(faults, ({ until }) => until);
  return (a, b) => lastEnd(({ from }) => from <= Math.max(endOf(a), endOf(b))) >= Math.min(a.calledAt, b.calledAt);
}

/** A record may be visible before it is durable, so a crash may remove one that was never acknowledged. */
const isRolledBack = (run: Run, a: Operation, b: Operation): boolean =>
  (a.index <= b.index ? a : b).action === 'poll' && run.spansCrash(a, b);

const textOf = ({ value }: Placed): string => JSON.stringify(value);

const anomaly = (name: string, because: string, { value, by }: Placed, other: Operation = by): Anomaly => ({
  name,
  because,
  operations: [...new Set([by.index, other.index])],
  values: [value],
  at: Math.max(endOf(by), endOf(other)),
});

/** Each record with the next one that has the same offset, or the same value. */
const pairsOf = ({ records }: Run, field: 'offset' | 'value'): (readonly [Placed, Placed])[] =>
  [
    ...groupBy(
      records.toSorted((a, b) => a.by.index - b.by.index),
      (record) => record[field],
    ).values(),
  ].flatMap((same) => same.slice(1).map((next, position) => [itemAt(same, position), next] as const));

function unwritten({ records, attempts }: Run): Anomaly[] {
  return records.flatMap((record) => {
    const own = attempts.get(record.value);
    const seen = `a poll returned ${textOf(record)} at offset ${record.offset}`;
    if (own === undefined) return anomaly('phantom-read', `Phantom read: ${seen}, which nobody had appended.`, record);
    if (own.some(({ completion }) => completion.type !== 'fail')) return [];
    return anomaly('aborted-read', `Aborted read: ${seen}, although its append was refused.`, record, own[0]);
  });
}

function missing(run: Run): Anomaly[] {
  const { history, promises, records } = run;
  const keptFrom = retentionOf(history, promises);
  const anomalies = missesOf(history, records).flatMap(({ record, poll }) => {
    const { offset, by } = record;
    if (run.spansDamage(by, poll) || (!promises.durableReads && isRolledBack(run, by, poll))) return [];
    const isRemovable = offset < keptFrom(endOf(poll));
    if (isRemovable && (isExpired(poll) || !promises.reportsExpiry)) return [];
    if (isRemovable || !isAcknowledgedBefore(record, poll)) {
      const because = `Poll skip: a poll from offset ${poll.input} passed over ${textOf(record)} at offset ${offset} without an error.`;
      return anomaly('poll-skip', because, record, poll);
    }
    const outcome = isExpired(poll) ? 'reported it as expired too early' : 'went on without it';
    return anomaly(
      'lost-write',
      `Lost write: ${textOf(record)} was acknowledged at offset ${offset}, but a later poll ${outcome}.`,
      record,
      poll,
    );
  });
  // Several polls may miss the same record.
  const lost = new Set(anomalies.filter(({ name }) => name === 'lost-write').flatMap(({ values = [] }) => values)).size;
  return withLossCount(anomalies, {
    anomaly: 'lost-write',
    lost,
    of: acknowledgedIn(run).length,
    noun: 'acknowledged record',
  });
}

const acknowledgedIn = ({ records }: Run): Placed[] => records.filter(({ by }) => by.action === 'append');

/** A log that appends at an offset that it has used seems to have lost its tail. The run may end before a poll can show that. */
function lostTailText(run: Run, reuse: Placed): string {
  if (reuse.by.action !== 'append') return '';
  const laterPolls = pollsOf(run.history).filter((poll) => precedes(reuse.by, poll));
  const readAgain = new Set(laterPolls.flatMap(entriesOf).map(({ value }) => value));
  const before = acknowledgedIn(run).filter(({ by }) => precedes(by, reuse.by));
  const lost = before.filter(({ offset, value }) => offset >= reuse.offset && !readAgain.has(value)).length;
  if (lost === 0) return '';
  return ` The log seems to have lost ${formatCount(lost)} of ${counted(before.length, 'acknowledged record')}, from that offset on.`;
}

const conflicting = (run: Run): Anomaly[] =>
  pairsOf(run, 'offset')
    .filter(([a, b]) => !isRolledBack(run, a.by, b.by) && (run.promises.keepsOffsets || !run.spansDamage(a.by, b.by)))
    .slice(0, maxReported)
    .map(([a, b]) =>
      anomaly(
        'inconsistent-offsets',
        `Inconsistent offsets: offset ${a.offset} held ${textOf(a)}, and then ${textOf(b)}.${lostTailText(run, b)}`,
        a,
        b.by,
      ),
    );

function duplicated(run: Run): Anomaly[] {
  const { keepsOffsets } = run.promises;
  return pairsOf(run, 'value').flatMap(([a, b]) => {
    if (isRolledBack(run, a.by, b.by) || (!keepsOffsets && run.spansDamage(a.by, b.by))) return [];
    const attempts = run.attempts.get(a.value) ?? [];
    // A value that nobody appended has only the poll that returned it.
    const first = attempts[0] ?? a.by;
    if (mayBeStoredTwice(run, first, attempts.at(-1) ?? first)) return [];
    const because = `Duplicate write: ${textOf(a)} was at offsets ${a.offset} and ${b.offset}.`;
    return anomaly('duplicate-write', because, a, b.by);
  });
}

/** Takes the first and the last attempt to append a value. */
function mayBeStoredTwice({ promises, spansCrash }: Run, first: Operation, last: Operation): boolean {
  // The service may itself repeat an append that a crash interrupted.
  if (spansCrash(first, last)) return promises.deduplicates !== 'across-restarts';
  const succeededAtOnce = first === last && isOk(first);
  return promises.deduplicates === undefined && !succeededAtOnce;
}

function disorderedPages({ history }: Run): Anomaly[] {
  return pollsOf(history).flatMap((by) =>
    entriesOf(by).flatMap((entry, position, page) => {
      const previous = page[position - 1];
      if (previous === undefined || previous.offset < entry.offset) return [];
      return anomaly(
        'nonmonotonic-poll',
        `Nonmonotonic poll: a page had offset ${entry.offset} after ${previous.offset}.`,
        { ...entry, by },
      );
    }),
  );
}

function disorderedAppends({ history, promises, records, attempts, spansDamage }: Run): Anomaly[] {
  const sent = records.filter(({ value, by }) => attempts.get(value)?.[0] === by && !spansDamage(by, by));
  // After damage, a log may continue at a lower offset.
  const damaged = damageIn(history, promises);
  const periods = groupBy(sent, ({ by }) => countWhile(damaged, ({ from }) => from <= by.calledAt));
  return [...periods.values()].flatMap((period) => {
    const highestOffset = runningMax(
      period.toSorted((a, b) => endOf(a.by) - endOf(b.by)),
      ({ offset }) => offset,
    );
    const byOffset = groupBy(period, ({ offset }) => offset);
    return period.flatMap((late) => {
      const early = byOffset.get(highestOffset(({ by }) => precedes(by, late.by)))?.[0];
      if (early === undefined || early.offset <= late.offset) return [];
      const because = `Nonmonotonic send: an append got offset ${late.offset} after ${early.offset} had been acknowledged.`;
      return anomaly('nonmonotonic-send', because, late, early.by);
    });
  });
}
