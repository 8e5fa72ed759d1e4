/** Finds the incident that has lost a write, or made a read stale, if only one can have. */

import { isOk } from '../measure/outcomes.ts';
import type { History, Nanos, Operation } from '../model/types.ts';
import type { Anomaly, Checker, Verdict } from '../model/verdict.ts';
import { groupBy } from '../util/groups.ts';
import { countWhile } from '../util/sorted.ts';
import type { Incident } from './incidents.ts';
import type { CostView, Miss, Misses } from './model.ts';

/** `none` if no fault can have, and `unknown` if several can. */
export type Culprit = Incident | 'none' | 'unknown';

const losses = ['lost-write', 'lost-element', 'lost-event'];

/** Each write is lost once, and each read is stale once, however many checkers say so. A read that misses a lost write is not stale. */
export function missesIn(
  history: History,
  checkers: readonly Checker[],
  verdicts: readonly Verdict[],
  view: CostView,
): Required<Misses> {
  const all = verdicts.map(
    (verdict) =>
      checkers.find(({ name }) => name === verdict.checker)?.misses?.(history, verdict) ??
      missesOfAnomalies(verdict.anomalies, history, view),
  );
  const lost = new Map(all.flatMap((one) => one.lost ?? []).map((miss) => [miss.write.index, miss]));
  const stale = all.flatMap((one) => one.stale ?? []).filter(({ write }) => !lost.has(write.index));
  return { lost: [...lost.values()], stale: [...new Map(stale.map((miss) => [miss.read.index, miss])).values()] };
}

function missesOfAnomalies(anomalies: readonly Anomaly[], { operations }: History, { accessOf }: CostView): Misses {
  const missesOf = (names: readonly string[]): Miss[] =>
    anomalies
      .filter(({ name }) => names.includes(name))
      .flatMap(({ operations: indices = [], values = [] }) => {
        const cited = indices.flatMap((index) => operations[index] ?? []).filter(isOk);
        const writes = cited.filter((operation) => accessOf(operation) === 'write');
        const write = writes.find(({ input }) => values.includes(input)) ?? writes[0];
        const read = cited.findLast((operation) => accessOf(operation) !== 'write') ?? operations.at(-1);
        return write === undefined || read === undefined ? [] : { write, read };
      });
  return { lost: missesOf(losses), stale: missesOf(['stale-read']) };
}

/** A read is stale because of the last incident, unless the write came only after its end. */
export function culpritOfStaleRead({ write, read }: Miss, incidents: readonly Incident[]): Culprit {
  const last = incidents[countWhile(incidents, ({ from }) => from <= (read.returnedAt ?? read.calledAt)) - 1];
  return last === undefined || write.calledAt > last.recoveredAt ? 'none' : last;
}

/**
 * @param reads the successful ones
 * @param writes all of them
 */
export function culpritsOfLosses(
  lost: readonly Miss[],
  { reads, writes }: Readonly<Record<'reads' | 'writes', readonly Operation[]>>,
  incidents: readonly Incident[],
): Culprit[] {
  if (lost.length === 0) return [];
  const byKey = groupBy(reads, ({ key }) => key);
  const writesByKey = groupBy(writes, ({ key }) => key);
  const origins = new Map(reads.map((read) => [read, originOf(read, writesByKey.get(read.key) ?? [])]));
  // A write that a later one has replaced was not lost at that time.
  const keeps = (read: Operation, write: Operation): boolean =>
    shows(read, write) || (origins.get(read)?.index ?? -1) > write.index;
  return lost.map(({ write, read }) => {
    const later = (byKey.get(write.key) ?? []).filter(({ index }) => index > write.index && index <= read.index);
    const lastSeen = later.findLast((one) => keeps(one, write));
    const since = (lastSeen ?? write).calledAt;
    const [first, second] = incidents.filter(({ from, recoveredAt }) => recoveredAt >= since && from <= endOf(read));
    // A service that takes writes again may still lose them, as when a former primary has not yet been demoted.
    if (first === undefined) return incidents.findLast(({ from }) => from <= since) ?? 'none';
    if (second === undefined) return first;
    const wasGoneBetween = later.some(({ calledAt }) => calledAt >= first.recoveredAt && calledAt < second.from);
    // A transaction has no key, so nothing shows whether it has looked for the write.
    return wasGoneBetween && write.action !== 'txn' ? first : 'unknown';
  });
}

const endOf = ({ calledAt, returnedAt = calledAt }: Operation): Nanos => returnedAt;

/** The write whose value a read of a register has returned. */
function originOf(read: Operation, writes: readonly Operation[]): Operation | undefined {
  if (Array.isArray(read.completion.output)) return undefined;
  return writes.findLast((write) => write.calledAt <= endOf(read) && shows(read, write));
}

function shows({ completion: { output = null } }: Operation, { action, input }: Operation): boolean {
  const value = action === 'cas' && Array.isArray(input) ? input[1] : input;
  return Array.isArray(output) ? output.includes(value) : output === value;
}
