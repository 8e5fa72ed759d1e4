/**
 * Rows that are found by the value of a column: does the index say what the table held? Every search is held against all that may
 * have been written to each row by then, so a search that runs beside a write may see either, and a lost answer counts as both.
 *
 * It reads the actions of the workload `rows`. `missing-entry`: the index does not know a row that the table has;
 * `stale-entry`: it leads to a value that the row no longer had; `phantom-entry`: to one that was never written.
 */
import type { History, Json, Operation } from '../../harness/core/model/types.ts';
import { type Anomaly, type Checker, invalid, unknown, type Verdict, valid } from '../../harness/core/model/verdict.ts';

const name = 'rows';

/** What a row held: null where it was not there. */
type Value = number | null;

interface Write {
  readonly value: Value;
  readonly calledAt: number;
  /** Never, where nobody knows whether it was done. */
  readonly returnedAt: number;
}

/** What a row may have held at some moment between `from` and `to`: whatever was not certainly replaced before. */
export function possibleValues(writes: readonly Write[], from: number, to: number): readonly Value[] {
  const over = writes.filter(({ returnedAt }) => returnedAt < from);
  const candidates = [{ value: null, returnedAt: Number.NEGATIVE_INFINITY }, ...writes.filter((w) => w.calledAt <= to)];
  return candidates
    .filter(({ returnedAt }) => !over.some(({ calledAt }) => calledAt > returnedAt))
    .map(({ value }) => value);
}

export const rows = (): Checker => ({
  name,
  check({ operations }: History): Verdict {
    const searches = operations.filter(({ action, completion }) => action === 'find' && completion.type === 'ok');
    if (searches.length === 0) return unknown(name, 'no search was answered');
    const writes = writesByRow(operations);
    const anomalies = searches.flatMap((search) => judge(search, writes));
    const text = `${searches.length} searches by the index over ${writes.size} rows, ${anomalies.length} wrong entries`;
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

function judge(search: Operation, writes: ReadonlyMap<string, readonly Write[]>): Anomaly[] {
  const { completion, input, index, node, calledAt, returnedAt = Number.POSITIVE_INFINITY } = search;
  const [from, to] = input as readonly [number, number];
  const found = entriesIn(completion.type === 'ok' ? completion.output : null);
  const anomaly = (kind: string, what: string): Anomaly => ({
    name: kind,
    because: `The search for ${from} to ${to} at ${node} (operation ${index}) ${what}.`,
    operations: [index],
    ...(Number.isFinite(returnedAt) ? { at: returnedAt } : {}),
  });
  const anomalies: Anomaly[] = [];
  const seen = new Set<string>();
  let last = Number.NEGATIVE_INFINITY;
  for (const [value, row] of found) {
    const written = writes.get(row) ?? [];
    if (value < last) anomalies.push(anomaly('out-of-order', `has ${value} of ${row} behind ${last}`));
    last = value;
    if (seen.has(row)) anomalies.push(anomaly('duplicate-entry', `has two entries for ${row}`));
    seen.add(row);
    if (value < from || value > to || !written.some((write) => write.value === value && write.calledAt <= returnedAt)) {
      anomalies.push(anomaly('phantom-entry', `found ${row} with ${value}, which it never had`));
    } else if (!possibleValues(written, calledAt, returnedAt).includes(value)) {
      anomalies.push(anomaly('stale-entry', `found ${row} with ${value}, which it no longer had`));
    }
  }
  for (const [row, written] of writes) {
    if (seen.has(row)) continue;
    const possible = possibleValues(written, calledAt, returnedAt);
    if (possible.some((value) => value === null || value < from || value > to)) continue;
    anomalies.push(anomaly('missing-entry', `did not find ${row}, which had ${possible.join(' or ')}`));
  }
  return anomalies;
}

const entriesIn = (output: Json): readonly (readonly [value: number, row: string])[] =>
  Array.isArray(output) ? (output as unknown as readonly (readonly [number, string])[]) : [];
