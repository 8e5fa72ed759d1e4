/** Checks that all appends and polls agree on one sequence of records. Its offsets may have gaps. */
import { formatCount } from '../../../harness/core/measure/format.ts';
import type { History, Operation } from '../../../harness/core/model/types.ts';
import { type Anomaly, type Checker, invalid, unknown, valid } from '../../../harness/core/model/verdict.ts';
import { groupBy } from '../../../harness/core/util/groups.ts';
import { endOf, isOk } from '../parts/history.ts';
import { limit } from '../parts/limits.ts';
import type { Promises } from './options.ts';
import {
  appendsOf,
  entriesOf,
  isExpired,
  mayHaveExpired,
  missesOf,
  type Placed,
  pollsOf,
  recordsOf,
} from './records.ts';

const name = 'records';

export const oneSequence = (promises: Promises): Checker => ({
  name,
  check(history) {
    const anomalies = [unwritten, missing, conflicting, duplicated, reordered].flatMap((find) =>
      find(history, promises).slice(0, 5),
    );
    if (anomalies[0] !== undefined) return invalid(name, anomalies, anomalies[0].because);
    const read = new Set(
      pollsOf(history)
        .flatMap(entriesOf)
        .map(({ value }) => value),
    );
    if (read.size === 0) return unknown(name, 'no poll returned a record');
    return valid(name, `${formatCount(read.size)} records were read, each at its offset`);
  },
});

export const lossPerBitFlip = (promises: Promises): Checker =>
  limit({
    promise: 'lossPerBitFlip',
    atMost: promises.lossPerBitFlip,
    unit: 'records',
    anomaly: 'lost-write',
    measure(history) {
      const flips = history.faults.filter(({ nemesis, skipped }) => nemesis === 'bit-flip' && skipped === undefined);
      const losses = lossesOf(history, promises);
      // Damage may show only after a later flip, so both counts start with the run.
      let bits = 0;
      return flips.map(({ from, options, nodes }, position) => {
        bits += Number(options.bits ?? 1) * nodes.length;
        const to = flips[position + 1]?.from ?? history.endedAt;
        const shown = losses.filter(({ poll }) => endOf(poll) <= to);
        const lost = new Set(shown.map(({ record }) => record.by.index));
        const seen = `the log dropped ${formatCount(lost.size)} of its records after ${bits === 1 ? '1 bit flip' : `${formatCount(bits)} bit flips`}`;
        return {
          value: lost.size / bits,
          from,
          to,
          seen,
          operations: [...lost, ...new Set(shown.map(({ poll }) => poll.index))],
        };
      });
    },
  });

/** The acknowledged records that a later poll should have returned. */
export const lossesOf = (history: History, promises: Promises): ReturnType<typeof missesOf> =>
  missesOf(history).filter(
    ({ record, poll }) =>
      isAcknowledgedBefore(record, poll) && !mayHaveExpired(history, promises, record.offset, endOf(poll)),
  );

const isAcknowledgedBefore = ({ by }: Placed, { calledAt }: Operation): boolean =>
  by.action === 'append' && endOf(by) <= calledAt;

const damage = ['bit-flip', 'cut-short'];
const crashes = ['kill', 'power', 'torn-write'];

const isBetween = ({ faults, endedAt }: History, nemeses: readonly string[], a: Operation, b: Operation): boolean =>
  faults.some(
    ({ nemesis, from, until = endedAt }) =>
      nemeses.includes(nemesis) && from <= Math.max(endOf(a), endOf(b)) && until >= Math.min(a.calledAt, b.calledAt),
  );

/** A record may be visible before it is durable, so a crash may remove one that was never acknowledged. */
const isRolledBack = (history: History, a: Operation, b: Operation): boolean =>
  (a.calledAt <= b.calledAt ? a : b).action === 'poll' && isBetween(history, crashes, a, b);

const textOf = ({ value }: Placed): string => JSON.stringify(value);

const anomaly = (name: string, because: string, { value, by }: Placed, other: Operation = by): Anomaly => ({
  name,
  because,
  operations: [...new Set([by.index, other.index])],
  values: [value],
  at: Math.max(endOf(by), endOf(other)),
});

/** Each record with the next one that has the same offset, or the same value. */
const pairsOf = (history: History, field: 'offset' | 'value'): (readonly [Placed, Placed])[] =>
  [
    ...groupBy(
      recordsOf(history).toSorted((a, b) => a.by.index - b.by.index),
      (record) => record[field],
    ).values(),
  ].flatMap((same) => same.slice(1).map((next, position) => [same[position] as Placed, next] as const));

function unwritten(history: History): Anomaly[] {
  const attempts = groupBy(appendsOf(history), ({ input }) => input);
  return recordsOf(history).flatMap((record) => {
    const own = attempts.get(record.value);
    const seen = `a poll returned ${textOf(record)} at offset ${record.offset}`;
    if (own === undefined) return anomaly('phantom-read', `Phantom read: ${seen}, which nobody had appended.`, record);
    if (own.some(({ completion }) => completion.type !== 'fail')) return [];
    return anomaly('aborted-read', `Aborted read: ${seen}, although its append was refused.`, record, own[0]);
  });
}

function missing(history: History, promises: Promises): Anomaly[] {
  return missesOf(history).flatMap(({ record, poll }) => {
    const { offset, by } = record;
    if (isBetween(history, damage, by, poll) || (!promises.durableReads && isRolledBack(history, by, poll))) return [];
    const isRemovable = mayHaveExpired(history, promises, offset, endOf(poll));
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
}

const conflicting = (history: History, { keepsOffsets }: Promises): Anomaly[] =>
  pairsOf(history, 'offset')
    .filter(([a, b]) => !isRolledBack(history, a.by, b.by) && (keepsOffsets || !isBetween(history, damage, a.by, b.by)))
    .map(([a, b]) =>
      anomaly(
        'inconsistent-offsets',
        `Inconsistent offsets: offset ${a.offset} held ${textOf(a)}, and then ${textOf(b)}.`,
        a,
        b.by,
      ),
    );

function duplicated(history: History, { deduplicates, keepsOffsets }: Promises): Anomaly[] {
  return pairsOf(history, 'value').flatMap(([a, b]) => {
    if (isRolledBack(history, a.by, b.by) || (!keepsOffsets && isBetween(history, damage, a.by, b.by))) return [];
    const attempts = appendsOf(history).filter(({ input }) => input === a.value);
    const [first = a.by, last = first] = [attempts[0], attempts.at(-1)];
    // The service may itself repeat an append that a crash interrupted.
    const isLegal = isBetween(history, crashes, first, last)
      ? deduplicates !== 'across-restarts'
      : deduplicates === undefined && (first !== last || !isOk(first));
    return isLegal
      ? []
      : anomaly(
          'duplicate-write',
          `Duplicate write: ${textOf(a)} was at offsets ${a.offset} and ${b.offset}.`,
          a,
          b.by,
        );
  });
}

function reordered(history: History): Anomaly[] {
  const inPolls = pollsOf(history).flatMap((by) =>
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
  const attempts = groupBy(appendsOf(history), ({ input }) => input);
  const records = recordsOf(history).filter(({ value, by }) => attempts.get(value)?.[0] === by);
  const inAppends = records.flatMap((late) => {
    const early = records.find(
      ({ offset, by }) =>
        offset > late.offset && endOf(by) < late.by.calledAt && !isBetween(history, damage, by, late.by),
    );
    if (early === undefined) return [];
    return anomaly(
      'nonmonotonic-send',
      `Nonmonotonic send: an append got offset ${late.offset} after ${early.offset} had been acknowledged.`,
      late,
      early.by,
    );
  });
  return [...inPolls, ...inAppends];
}
