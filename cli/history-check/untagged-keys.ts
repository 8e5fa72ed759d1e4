/**
 * Detects independent keys that the file does not tag. Jepsen prints `(independent/tuple 3 nil)` as a plain `[3 nil]`, and some
 * tests write a compare-and-set as `[key from to]`.
 *
 * A read invoked with `[3 nil]`, or a compare-and-set with a key, shows that the pairs are keyed. Without either, pairs are
 * treated as plain values.
 */
import type { Completion, History, Json, Operation } from '../../harness/core/model/types.ts';

/** Actions whose argument is a value, which may itself be nil. */
const writes: ReadonlySet<string> = new Set(['write', 'put', 'add', 'append', 'enqueue', 'push', 'insert', 'send']);

/** Returns the history with keys split from values, or undefined if its values are not `[key value]` pairs. */
export function withKeys(history: History): History | undefined {
  const operations: Operation[] = [];
  const keys = new Map<Json, string>();
  let isKeyed = false;
  for (const operation of history.operations) {
    if (operation.key !== undefined) return undefined;
    const { action, input, completion } = operation;
    const invoked = pairOf(action, input);
    if (invoked === undefined) return undefined;
    const [name, value] = invoked;
    isKeyed ||= action === 'cas' ? isKeyedCas(input) : value === null && !writes.has(action);
    const key = keys.get(name) ?? (typeof name === 'string' ? name : JSON.stringify(name));
    keys.set(name, key);
    if (completion.type !== 'ok' || completion.output === null) {
      operations.push(withKey(operation, key, value, completion));
      continue;
    }
    const returned = pairOf(action, completion.output);
    if (returned === undefined || returned[0] !== name) return undefined;
    operations.push(withKey(operation, key, value, { type: 'ok', output: returned[1] }));
  }
  return isKeyed ? { ...history, operations } : undefined;
}

function withKey(operation: Operation, key: string, input: Json, completion: Completion): Operation {
  const { index, process, action, calledAt, returnedAt, node, phase, dueAt } = operation;
  // Adding a field with a spread takes several times the time and memory of a literal.
  return returnedAt === undefined || phase !== undefined || dueAt !== undefined
    ? { ...operation, key, input, completion }
    : { index, process, action, input, calledAt, completion, node, key, returnedAt };
}

function pairOf(action: string, value: Json): readonly [Json, Json] | undefined {
  if (!Array.isArray(value)) return undefined;
  const { 0: key, 1: first, 2: second } = value as readonly Json[];
  if (key === undefined || first === undefined || typeof key === 'object') return undefined;
  if (value.length === 2) return action === 'cas' && !isKeyedCas(value) ? undefined : [key, first];
  return value.length === 3 && action === 'cas' ? [key, [first, second ?? null]] : undefined;
}

/** True for `[key from to]` and `[key [from to]]`, false for `[from to]`. */
function isKeyedCas(value: Json): boolean {
  if (!Array.isArray(value)) return false;
  const [, second] = value as readonly Json[];
  return value.length === 3 || (Array.isArray(second) && second.length === 2);
}
