/** Shortens a result that is too long for its box in a timeline to the part that proves the anomaly. */
import { counted, truncate } from '../harness/core/measure/format.ts';
import type { Json, JsonObject, Operation } from '../harness/core/model/types.ts';
import type { Anomaly } from '../harness/core/model/verdict.ts';
import { jsonText, visible } from './text.ts';

/** Lists up to this length are shown in full. */
const shortList = 6;

/** The keys and values that an anomaly is about. */
export interface Focus {
  readonly keys: ReadonlySet<string>;
  readonly values: ReadonlySet<string>;
  /** For an invariant: the index of the read that violated it, and the part of its result that shows how. */
  readonly read?: { readonly index: number; readonly text: string | undefined };
}

/** Key 2 of a transaction and `Operation.key` `'2'` are the same key. */
export const idOf = (value: Json): string => (typeof value === 'string' ? value : JSON.stringify(value));

/**
 * If the anomaly does not list its keys or values, they are taken from the operations that prove it: their keys, the keys that
 * several of their transactions share, and their inputs.
 *
 * @param operations any operations of the history, including the anomaly's
 * @param checkers the names of the run's checkers. An invariant's reads have the name of its checker as their action.
 */
export function focusOf(
  anomaly: Anomaly | undefined,
  operations: readonly Operation[],
  checkers: readonly string[] = [],
): Focus {
  const indices = new Set(anomaly?.operations);
  const proof = operations.filter(({ index }) => indices.has(index));
  const stepKeys = proof.flatMap((operation) => [...new Set(stepsOf(operation).map(([, key]) => idOf(key)))]);
  const keys = anomaly?.keys ?? [
    ...proof.flatMap(({ key }) => key ?? []),
    ...stepKeys.filter((key, position) => stepKeys.indexOf(key) !== position),
  ];
  const values = anomaly?.values ?? proof.map(({ input }) => input).filter((input) => input !== null);
  const read = proof.findLast(({ action, input }) => input === null && checkers.includes(action));
  return {
    keys: new Set(keys.map(idOf)),
    values: new Set(values.map(idOf)),
    ...(read && anomaly && { read: { index: read.index, text: subjectText(read, anomaly) } }),
  };
}

/** `→ 57 values, with order-18 (2 times)` or `→ sku3=-1 (and 40 others)`. Undefined if the result is short or unrelated. */
function subjectText({ completion }: Operation, { name, values: [subject] = [] }: Anomaly): string | undefined {
  const { output } = completion;
  if (subject === undefined || output === null || typeof output !== 'object') return undefined;
  const [id, size] = [idOf(subject), Object.keys(output).length];
  if (size < 3) return undefined;
  if (!Array.isArray(output)) {
    const value = Object.hasOwn(output, id) ? (output as JsonObject)[id] : undefined;
    return value === undefined ? undefined : visible(`→ ${jsonText({ [id]: value }, 40)} (and ${size - 1} others)`);
  }
  const times = output.filter((entry: Json) => idOf(entry) === id).length;
  return times > 0 || name === 'lost-effect' ? countText(subject, times, size) : undefined;
}

/** How often a read contains the value of the write that it should reflect. Undefined unless `among` has exactly one such write. */
export function occurrences(read: Operation, among: readonly Operation[]) {
  const { action, completion } = read;
  const [write, ...others] = among.filter((operation) => shouldReflect(read, operation));
  if (write === undefined || others.length > 0 || typeof write.input === 'object') return undefined;
  if (completion.type !== 'ok' || !Array.isArray(completion.output)) return undefined;
  // An effect is `[key, value]`.
  const values = completion.output.map(
    (item: Json): Json => (action === 'effects' && Array.isArray(item) ? item[1] : item),
  );
  if (values.some((value) => value !== null && typeof value === 'object')) return undefined;
  return { value: write.input, times: values.filter((value) => value === write.input).length, of: values.length };
}

const shouldReflect = ({ action, key }: Operation, write: Operation): boolean =>
  action === 'effects'
    ? write.action === 'publish'
    : action === 'read' && write.key === key && ['add', 'append'].includes(write.action);

/** `→ 57 values, without 132`, if the anomaly is about that value. */
export function membershipText(read: Operation, among: readonly Operation[], focus: Focus): string | undefined {
  const found = occurrences(read, among);
  if (found === undefined || found.of <= shortList || !focus.values.has(idOf(found.value))) return undefined;
  return countText(found.value, found.times, found.of);
}

function countText(value: Json, times: number, of: number): string {
  const repeats = times > 1 ? ` (${times} times)` : '';
  return visible(`→ ${counted(of, 'value')}, ${times === 0 ? 'without' : 'with'} ${jsonText(value, 20)}${repeats}`);
}

type MicroOperation = readonly [verb: Json, key: Json, value: Json];

/** The steps of a committed transaction, with their results. */
function stepsOf({ action, completion }: Operation): MicroOperation[] {
  if (action !== 'txn' || completion.type !== 'ok' || !Array.isArray(completion.output)) return [];
  return completion.output.map((step: Json) => {
    const [verb = null, key = null, value = null]: readonly Json[] = Array.isArray(step) ? step : [];
    return [verb, key, value] as const;
  });
}

/** `txn read k2 […,10,11]; append k2 12`: the steps on the anomaly's keys. */
export function stepsText(operation: Operation, { keys }: Focus): string | undefined {
  const all = stepsOf(operation);
  const steps = all.filter(([, key]) => key !== null && keys.has(idOf(key))).map((step) => stepText(step, 2));
  if (steps.length === 0 || steps.length > shortList) return undefined;
  return visible(`txn ${steps.join('; ')}${steps.length < all.length ? ' (and others)' : ''}`);
}

/** All steps of a committed transaction. Undefined for any other operation. */
export function transactionText(operation: Operation): string | undefined {
  const steps = stepsOf(operation).map((step) => stepText(step, 4));
  return steps.length === 0 ? undefined : visible(truncate(`txn ${steps.join('; ')}`, 400));
}

/** Formats one step of a transaction. Of a long list it shows the end, because that is what appends change. */
function stepText([verb, key, value]: MicroOperation, elements: number): string {
  const isLong = Array.isArray(value) && value.length > elements;
  const end = isLong
    ? `[…,${jsonText(value.slice(-elements), 10 * elements).slice(1)}`
    : jsonText(value, 10 * elements);
  return `${verb === 'r' ? 'read' : jsonText(verb, 10)} ${jsonText(key, 20)} ${end}`;
}

/** The rows of a long result that best match the anomaly's keys and values. Undefined if no row matches. */
export function rowsText({ completion }: Pick<Operation, 'completion'>, { keys, values }: Focus): string | undefined {
  const rows: readonly Json[] = completion.type === 'ok' && Array.isArray(completion.output) ? completion.output : [];
  const matches = (cell: Json): boolean => keys.has(idOf(cell)) || values.has(idOf(cell));
  const scores = rows.map((row) => (Array.isArray(row) ? row.filter(matches).length : 0));
  const best = scores.reduce((highest, score) => Math.max(highest, score), 0);
  if (best === 0 || rows.length < 4) return undefined;
  const texts = rows.map((row, index) => (scores[index] === best ? JSON.stringify(row) : '…'));
  const list = `[${texts.filter((text, index) => text !== '…' || texts[index - 1] !== '…').join()}]`;
  return visible(`→ ${truncate(list, 60)}`);
}
