/**
 * Independent keys that nothing marks: Jepsen prints `(independent/tuple 3 nil)` as a plain `[3 nil]`, and others write a
 * compare-and-set as `[key from to]`.
 *
 * Reads give them away: nobody asks a single object to read `[3 nil]`. Without such a read, or a compare-and-set
 * that names a key, pairs are taken for values.
 */
import type { History, Json, Operation } from '../../harness/core/model/types.ts';

/** What brings a value along, which may be nil by itself. */
const gives: ReadonlySet<string> = new Set(['write', 'put', 'add', 'append', 'enqueue', 'push', 'insert', 'send']);

/** The same history with its keys, or undefined if the values are no pairs of a key and a value. */
export function withKeys(history: History): History | undefined {
  const operations: Operation[] = [];
  let isKeyed = false;
  for (const operation of history.operations) {
    if (operation.key !== undefined) return undefined;
    const { action, input, completion } = operation;
    const asked = pairOf(action, input);
    if (asked === undefined) return undefined;
    const [name, value] = asked;
    isKeyed ||= action === 'cas' ? isCasOfKey(input) : value === null && !gives.has(action);
    const key = typeof name === 'string' ? name : JSON.stringify(name);
    if (completion.type !== 'ok' || completion.output === null) {
      operations.push({ ...operation, key, input: value });
      continue;
    }
    const told = pairOf(action, completion.output);
    if (told === undefined || JSON.stringify(told[0]) !== JSON.stringify(name)) return undefined;
    operations.push({ ...operation, key, input: value, completion: { type: 'ok', output: told[1] } });
  }
  return isKeyed ? { ...history, operations } : undefined;
}

function pairOf(action: string, value: Json): readonly [Json, Json] | undefined {
  if (!Array.isArray(value)) return undefined;
  const [key, first, second] = value as readonly Json[];
  if (key === undefined || first === undefined || typeof key === 'object') return undefined;
  if (value.length === 2) return action === 'cas' && !isCasOfKey(value) ? undefined : [key, first];
  return value.length === 3 && action === 'cas' ? [key, [first, second ?? null]] : undefined;
}

/** `[key from to]` or `[key [from to]]`, and not `[from to]`. */
function isCasOfKey(value: Json): boolean {
  if (!Array.isArray(value)) return false;
  const [, second] = value as readonly Json[];
  return value.length === 3 || (Array.isArray(second) && second.length === 2);
}
