/** Compares each search with the table, which is known from its writes and from the reads before and after the search. */
import { formatCount, formatDuration } from '../../../harness/core/measure/format.ts';
import { hasErrorKind } from '../../../harness/core/measure/outcomes.ts';
import { seconds } from '../../../harness/core/model/define.ts';
import type { History, Invocation, Json, Nanos, Operation } from '../../../harness/core/model/types.ts';
import { type Checker, invalid, unknown, valid } from '../../../harness/core/model/verdict.ts';
import { groupBy } from '../../../harness/core/util/groups.ts';
import { endOf, injected, isOk } from '../parts/history.ts';
import { callsOf, hasSucceeded } from '../parts/hooks.ts';
import { replacedAt, type Version, versionsIn } from '../parts/latest-write.ts';
import { limit, transitMargin } from '../parts/limits.ts';
import type { Promises, Range } from './options.ts';

export function matches({ input }: Invocation, value: Json | undefined): boolean {
  const { from, to } = typeof input === 'number' ? { from: input, to: input } : (input as Range);
  return typeof value === 'number' && from <= value && value <= to;
}

export const keysIn = ({ completion }: Operation): readonly string[] => completion.output as string[];

/** How long a write that has timed out may still be between the table and the index. */
export const lateWrites = seconds(10);

const name = 'entries';

export const entries = (promises: Promises): Checker => ({
  name,
  check(history) {
    const searches = searchesOf(history, promises);
    if (searches.length === 0) return unknown(name, 'no search succeeded');
    const anomalies = mismatchesOf(history, searches)
      .filter(({ kind }) => promises.lag === 0 || kind === 'Phantom')
      .slice(0, 5)
      .map(({ kind, seen, key, search, operations }) => ({
        name: `${kind.toLowerCase()}-entry`,
        because: `${kind} entry: ${seen}.`,
        keys: [key],
        operations,
        at: endOf(search),
      }));
    if (anomalies[0] !== undefined) return invalid(name, anomalies, anomalies[0].because);
    const outcome = promises.lag === 0 ? 'agreed with the table' : 'returned only rows that had matched at some time';
    return valid(name, `every search ${outcome} (${formatCount(searches.length)} in all)`);
  },
});

/** @param recovery the time to catch up after a crash */
export const indexLag = (promises: Promises, recovery: Nanos): Checker =>
  limit({
    promise: 'lag',
    atMost: promises.lag,
    margin: transitMargin,
    unit: 'time',
    anomaly: 'stale-index',
    measure(history) {
      const crashes = injected(history, 'kill', 'power', 'disk-slow');
      const rebuilds = promises.searchableDuringRebuild ? [] : callsOf(history, 'rebuild');
      const pauses = [...rebuilds, ...crashes.map(({ from, until }) => ({ from, until: until + recovery }))];
      const lags = mismatchesOf(history, searchesOf(history, promises)).map(({ since, search, seen, operations }) => {
        const from = Math.max(
          since,
          ...pauses.filter((pause) => pause.from <= endOf(search)).map(({ until }) => until),
        );
        const to = search.calledAt;
        return { value: to - from, from, to, operations, seen: `after ${formatDuration(to - since)}, ${seen}` };
      });
      return [
        { value: 0, from: 0, to: 0, seen: 'no search was behind the table, apart from crashes and rebuilds' },
        ...lags,
      ];
    },
  });

/** An interrupted rebuild lasts until the next one succeeds. */
function searchesOf(history: History, { searchableDuringRebuild }: Promises): Operation[] {
  const rebuilds = searchableDuringRebuild ? [] : callsOf(history, 'rebuild');
  return history.operations.filter((one) => {
    if (!['find', 'range'].includes(one.action) || !isOk(one)) return false;
    const last = rebuilds.findLast(({ from }) => from < endOf(one));
    return last === undefined || (hasSucceeded(last) && last.until <= one.calledAt);
  });
}

interface Mismatch {
  readonly kind: 'Missing' | 'Stale' | 'Duplicate' | 'Phantom';
  readonly key: string;
  readonly search: Operation;
  /** From this time on, the result cannot have been right. */
  readonly since: Nanos;
  readonly seen: string;
  readonly operations: readonly number[];
}

function mismatchesOf(history: History, searches: readonly Operation[]): Mismatch[] {
  const versions = versionsIn(history);
  const reads = groupBy(
    history.operations.filter((one) => one.action === 'read' && isOk(one)),
    ({ key }) => key,
  );
  const keys = new Set([...history.operations.flatMap(({ key }) => key ?? []), ...searches.flatMap(keysIn)]);
  return searches.flatMap((search) =>
    [...keys].flatMap((key) => mismatchOf(search, key, versions(key), reads.get(key) ?? []) ?? []),
  );
}

function mismatchOf(
  search: Operation,
  key: string,
  all: readonly Version[],
  reads: readonly Operation[],
): Mismatch | undefined {
  const versions = all.filter(({ from }) => from < endOf(search));
  const times = keysIn(search).filter((found) => found === key).length;
  const fits = (value: Json | undefined): boolean => times === Number(matches(search, value));
  const writes = versions.flatMap(({ write }) => write ?? []);
  // While an entry moves, it may be in neither place or in both.
  const movedUntil = times === 1 ? [] : writes.map((write) => (isOk(write) ? endOf(write) : Number.POSITIVE_INFINITY));
  const byWrites = Math.max(0, ...versions.filter(({ value }) => fits(value)).map(replacedAt), ...movedUntil);
  const read = steadyRead(search, all, reads);
  const since = Math.min(byWrites, read === undefined || fits(read.completion.output) ? byWrites : endOf(read));
  if (since > search.calledAt) return undefined;
  const isPhantom = times > 0 && !versions.some(({ value }) => matches(search, value));
  const kind = isPhantom ? 'Phantom' : ((['Missing', 'Stale'] as const)[times] ?? 'Duplicate');
  const current = versions.filter((version) => replacedAt(version) > search.calledAt).map(({ value }) => value);
  const values = new Set(since < byWrites ? [read?.completion.output] : current);
  const state = [...values].map((value) => (value === null ? 'did not exist' : `had ${value}`)).join(' or ');
  const { input } = search;
  const wanted = typeof input === 'number' ? input : `${(input as Range).from} to ${(input as Range).to}`;
  const seen = `the search for ${wanted} ${times === 0 ? 'did not return' : 'returned'} ${key}${times > 1 ? ` ${times} times` : `, which ${state}`}`;
  return {
    kind,
    key,
    search,
    since,
    seen,
    operations: [writes.at(-1), read, search].flatMap((one) => one?.index ?? []),
  };
}

/** The first of the reads that returned one value from after the last write until after the search. */
function steadyRead(
  search: Operation,
  versions: readonly Version[],
  reads: readonly Operation[],
): Operation | undefined {
  const after = reads.find(({ calledAt }) => calledAt >= endOf(search));
  if (after === undefined) return undefined;
  const writes = versions.flatMap(({ write, from }) => (write !== undefined && from < endOf(after) ? write : []));
  const quietFrom = Math.max(
    ...writes.map((write) => endOf(write) + (hasErrorKind(write.completion, 'timeout') ? lateWrites : 0)),
    ...reads
      .filter(({ index, completion }) => index < after.index && completion.output !== after.completion.output)
      .map(endOf),
  );
  return reads.find((read) => read.calledAt >= quietFrom && endOf(read) <= search.calledAt);
}
