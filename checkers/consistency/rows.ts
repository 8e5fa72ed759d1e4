/**
 * Checks that a secondary index agrees with its table, for the `rows` workload. Each search is compared with every value that
 * each row may have had at the time, so a concurrent write, or one with an unknown outcome, may or may not be visible.
 *
 * `missing-entry`: the index lacks a row of the table. `stale-entry`: it returns a value that the row no longer had.
 * `phantom-entry`: it returns a value that was never written.
 */

import type { History, Json, Operation } from '../../harness/core/model/types.ts';
import { type Anomaly, type Checker, invalid, unknown, type Verdict, valid } from '../../harness/core/model/verdict.ts';
import { groupBy } from '../../harness/core/util/groups.ts';
import { hasOutcome, indicesOf } from '../lib/proof.ts';

const name = 'rows';

/** The value of a row, or null if the row does not exist. */
type Value = number | null;

interface Write {
  readonly value: Value;
  readonly calledAt: number;
  /** Infinity if the outcome is unknown. */
  readonly returnedAt: number;
}

/** The values that a row may have had between `from` and `to`: all that had not certainly been overwritten. */
export function possibleValues(writes: readonly Write[], from: number, to: number): readonly Value[] {
  const completed = writes.filter(({ returnedAt }) => returnedAt < from);
  const candidates = [{ value: null, returnedAt: Number.NEGATIVE_INFINITY }, ...writes.filter((w) => w.calledAt <= to)];
  return candidates
    .filter(({ returnedAt }) => !completed.some(({ calledAt }) => calledAt > returnedAt))
    .map(({ value }) => value);
}

export const rows = (): Checker => ({
  name,
  check({ operations }: History): Verdict {
    const searches = operations.filter(({ action, completion }) => action === 'find' && completion.type === 'ok');
    if (searches.length === 0) return unknown(name, 'no search succeeded');
    const writes = writesByRow(operations);
    const attempts = groupBy(
      operations.filter((one) => one.action === 'write' && hasOutcome(one)),
      ({ key = '' }) => key,
    );
    const anomalies = searches.flatMap((search) => checkSearch(search, writes, attempts));
    const text = `${searches.length} index searches over ${writes.size} rows, ${anomalies.length} wrong entries`;
    return anomalies.length > 0 ? invalid(name, anomalies, `${text}. ${anomalies[0]?.because}`) : valid(name, text);
  },
});

function writesByRow(operations: readonly Operation[]): ReadonlyMap<string, readonly Write[]> {
  const writes = new Map<string, Write[]>();
  for (const { action, key = '', input, calledAt, returnedAt, completion } of operations) {
    if (action !== 'write' || completion.type === 'fail') continue;
    const row = writes.get(key) ?? [];
    writes.set(key, row);
    const known = completion.type === 'ok' ? returnedAt : undefined;
    row.push({ value: input as Value, calledAt, returnedAt: known ?? Number.POSITIVE_INFINITY });
  }
  return writes;
}

type Explains = (value: Value) => boolean;

/** The row's last acknowledged write, and those that would explain the search if they could have taken effect later. */
function evidenceOf(
  { calledAt, returnedAt = Infinity }: Operation,
  attempts: readonly Operation[],
  explains: Explains,
): number[] {
  const latest = attempts.findLast((write) => write.completion.type === 'ok' && Number(write.returnedAt) < calledAt);
  const ruledOut = attempts.filter((write) => write.calledAt <= returnedAt && explains(write.input as Value));
  return indicesOf([latest ?? [], ruledOut.reverse()].flat());
}

/** @param attempts by row, the writes that succeeded or failed */
function checkSearch(
  search: Operation,
  writes: ReadonlyMap<string, readonly Write[]>,
  attempts: ReadonlyMap<string, readonly Operation[]>,
): Anomaly[] {
  const { completion, input, index, node, calledAt, returnedAt = Number.POSITIVE_INFINITY } = search;
  const [from, to] = input as readonly [number, number];
  const found = entriesIn(completion.type === 'ok' ? completion.output : null);
  const anomaly = (kind: keyof typeof titles, row: string, problem: string, explains?: Explains): Anomaly => ({
    name: kind,
    because: `${titles[kind]}: the search for ${from} to ${to} at ${node} (operation ${index}) ${problem}.`,
    operations: [index, ...(explains ? evidenceOf(search, attempts.get(row) ?? [], explains) : [])],
    keys: [row],
    values: [row],
    ...(Number.isFinite(returnedAt) ? { at: returnedAt } : {}),
  });
  const isOutside: Explains = (value) => value === null || value < from || value > to;
  const anomalies: Anomaly[] = [];
  const seen = new Set<string>();
  let last = Number.NEGATIVE_INFINITY;
  for (const [value, row] of found) {
    const written = writes.get(row) ?? [];
    const isFound: Explains = (other) => other === value && !isOutside(value);
    if (value < last) anomalies.push(anomaly('out-of-order', row, `returned ${row} with ${value} after ${last}`));
    last = value;
    if (seen.has(row)) anomalies.push(anomaly('duplicate-entry', row, `returned ${row} twice`));
    seen.add(row);
    if (value < from || value > to || !written.some((write) => write.value === value && write.calledAt <= returnedAt)) {
      anomalies.push(anomaly('phantom-entry', row, `found ${row} with ${value}, which it never had`, isFound));
    } else if (!possibleValues(written, calledAt, returnedAt).includes(value)) {
      anomalies.push(anomaly('stale-entry', row, `found ${row} with ${value}, which it no longer had`, isFound));
    }
  }
  for (const [row, written] of writes) {
    if (seen.has(row)) continue;
    const possible = possibleValues(written, calledAt, returnedAt);
    if (possible.some(isOutside)) continue;
    anomalies.push(anomaly('missing-entry', row, `did not find ${row}, which had ${possible.join(' or ')}`, isOutside));
  }
  return anomalies;
}

const titles = {
  'out-of-order': 'Out of order',
  'duplicate-entry': 'Duplicate entry',
  'phantom-entry': 'Phantom entry',
  'stale-entry': 'Stale entry',
  'missing-entry': 'Missing entry',
} as const;

const entriesIn = (output: Json): readonly (readonly [value: number, row: string])[] =>
  Array.isArray(output) ? (output as unknown as readonly (readonly [number, string])[]) : [];
