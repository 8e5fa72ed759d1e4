import { precedes } from '#harness/core/history/precedes';
import { hasErrorKind } from '#harness/core/measure/outcomes';
import { seconds } from '#harness/core/model/define';
import type { History, Invocation, Json, Nanos, Operation } from '#harness/core/model/types';
import { groupBy } from '#harness/core/util/groups';
import { memoized } from '#harness/core/util/memoized';
import { countWhile, runningMax } from '#harness/core/util/sorted';
import { endOf, isOk, successesOf } from '../../parts/history.ts';
import { replacedAt, type Version, versionsIn } from '../../parts/latest-write.ts';
import type { Range } from '../options.ts';

export function matches({ input }: Invocation, value: Json | undefined): boolean {
  const { from, to } = typeof input === 'number' ? { from: input, to: input } : (input as Range);
  return typeof value === 'number' && from <= value && value <= to;
}

export const keysIn = ({ completion }: Operation): readonly string[] => completion.output as string[];

/** How long a write that has timed out may still be between the table and the index. */
export const lateWrites = seconds(10);

interface Mismatch {
  readonly kind: 'Missing' | 'Stale' | 'Duplicate' | 'Phantom';
  readonly key: string;
  readonly search: Operation;
  /** From this time on, the result cannot have been right. */
  readonly since: Nanos;
  readonly seen: string;
  readonly operations: readonly number[];
}

export function mismatchesOf(history: History, searches: readonly Operation[]): Mismatch[] {
  const versions = versionsIn(history);
  const reads = groupBy(successesOf(history, 'read'), ({ key }) => key);
  const keys = new Set([...history.operations.flatMap(({ key }) => key ?? []), ...searches.flatMap(keysIn)]);
  const rows = [...keys].map((key) => rowOf(key, versions(key), reads.get(key) ?? []));
  return searches.flatMap((search) => rows.flatMap((row) => mismatchOf(search, row) ?? []));
}

/** What is known about a row, from the writes that began before a search returned. */
interface Row {
  readonly key: string;
  lastWrite(search: Operation): Operation | undefined;
  /** Each value that it may have had, and until when at the latest. */
  values(search: Operation): { readonly value: Json; readonly until: Nanos }[];
  /** While an entry moves, it may be in neither place or in both. */
  movedUntil(search: Operation): Nanos;
  /** The first of the reads that returned one value from after the last write until after the search. */
  steadyRead(search: Operation): Operation | undefined;
}

function rowOf(key: string, versions: readonly Version[], reads: readonly Operation[]): Row {
  const writes = versions.flatMap(({ write }) => write ?? []);
  const byValue = [...groupBy(versions, ({ value }) => value)].map(([value, same]) => ({
    value,
    lastReplaced: runningMax(same, replacedAt),
  }));
  const byOutput = [...groupBy(reads, ({ completion }) => completion.output)].map(([output, same]) => ({
    output,
    lastEnd: runningMax(same, endOf),
  }));
  const lastMove = runningMax(writes, (write) => endOf(write) + (isOk(write) ? 0 : lateWrites));
  const lastEffect = runningMax(
    writes,
    (write) => endOf(write) + (hasErrorKind(write.completion, 'timeout') ? lateWrites : 0),
  );
  const firstOfSeries = memoized((last: Operation): Operation | undefined => {
    const otherValues = byOutput.filter(({ output }) => output !== last.completion.output);
    const quietFrom = Math.max(
      lastEffect((write) => !precedes(last, write)),
      ...otherValues.map(({ lastEnd }) => lastEnd(({ index }) => index < last.index)),
    );
    return reads[countWhile(reads, ({ calledAt }) => calledAt < quietFrom)];
  });
  return {
    key,
    lastWrite: (search) => writes[countWhile(writes, (write) => !precedes(search, write)) - 1],
    values(search) {
      const hasBegun = ({ write }: Version): boolean => write === undefined || !precedes(search, write);
      return byValue
        .map(({ value, lastReplaced }) => ({ value, until: lastReplaced(hasBegun) }))
        .filter(({ until }) => until >= 0);
    },
    movedUntil: (search) => lastMove((write) => !precedes(search, write)),
    steadyRead(search) {
      const after = reads[countWhile(reads, (read) => !precedes(search, read))];
      const first = after && firstOfSeries(after);
      return first && precedes(first, search) ? first : undefined;
    },
  };
}

function mismatchOf(search: Operation, row: Row): Mismatch | undefined {
  const { key } = row;
  const times = keysIn(search).filter((found) => found === key).length;
  const fits = (value: Json | undefined): boolean => times === Number(matches(search, value));
  const read = row.steadyRead(search);
  const fitsRead = read === undefined || fits(read.completion.output);
  // Nearly every row agrees with its last write, which saves a look at all its earlier values.
  if (fitsRead && fits(row.lastWrite(search)?.input)) return undefined;
  const versions = row.values(search);
  const fitting = versions.filter(({ value }) => fits(value));
  const byWrites = Math.max(0, ...fitting.map(({ until }) => until), times === 1 ? 0 : row.movedUntil(search));
  const since = fitsRead ? byWrites : Math.min(byWrites, endOf(read));
  if (since > search.calledAt) return undefined;
  const everMatched = versions.some(({ value }) => matches(search, value));
  const kind = kindOf(times, everMatched);
  const current = versions.filter(({ until }) => until > search.calledAt).map(({ value }) => value);
  const values = new Set(since < byWrites ? [read?.completion.output] : current);
  const state = [...values].map((value) => (value === null ? 'did not exist' : `had ${value}`)).join(' or ');
  const seen = `the search for ${describeSearch(search)} ${describeResult(key, times, state)}`;
  return {
    kind,
    key,
    search,
    since,
    seen,
    operations: [row.lastWrite(search), read, search].flatMap((one) => one?.index ?? []),
  };
}

/** @param times how often the search returned the row */
function kindOf(times: number, everMatched: boolean): Mismatch['kind'] {
  if (times === 0) return 'Missing';
  if (!everMatched) return 'Phantom';
  return times === 1 ? 'Stale' : 'Duplicate';
}

function describeSearch({ input }: Operation): string {
  if (typeof input === 'number') return String(input);
  const { from, to } = input as Range;
  return `${from} to ${to}`;
}

function describeResult(key: string, times: number, state: string): string {
  if (times === 0) return `did not return ${key}, which ${state}`;
  if (times === 1) return `returned ${key}, which ${state}`;
  return `returned ${key} ${times} times`;
}
