/** Reads one line of a client program's standard output. */
import { parseExactly, withPlainDigits } from '../history/exact-json.ts';
import { errorKinds } from '../measure/outcomes.ts';
import type { Completion, Json } from '../model/types.ts';

export type Response =
  | { readonly kind: 'completion'; readonly id: number; readonly completion: Completion }
  /** What a watch has received. Its request stays open. */
  | { readonly kind: 'events'; readonly id: number; readonly events: Json }
  /** `problem` completes "a line that …". */
  | { readonly kind: 'invalid'; readonly problem: string };

export const responseHint =
  'Print `{"id": …, "type": "ok", "output": …}` once for each operation. Write logs to standard error.';

const fields = ['id', 'type', 'output', 'error', 'kind'];

const invalid = (problem: string): Response => ({ kind: 'invalid', problem });

/** Rejects unknown fields, because a misspelled `output` would look like a read of an empty register. */
export function parseResponse(text: string): Response {
  let value: unknown;
  try {
    value = parseExactly(text);
  } catch {
    return invalid('is not JSON');
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return invalid('is not an object');
  const { id, type, output = null, error, kind } = value as { readonly [Field in string]?: Json };
  const unknown = Object.keys(value).find((field) => !fields.includes(field));
  if (unknown !== undefined) return invalid(`has the unknown field \`${unknown}\``);
  if (typeof id !== 'number') return invalid('has no numeric `id`');
  if (type === 'events') return { kind: 'events', id, events: withPlainDigits(output) };
  if (type === 'ok') return { kind: 'completion', id, completion: { type, output: withPlainDigits(output) } };
  if (type !== 'fail' && type !== 'info') return invalid('has a `type` other than ok, fail or info');
  if (typeof error !== 'string') return invalid(`has the type \`${type}\` but no \`error\` string`);
  if (kind === undefined) return { kind: 'completion', id, completion: { type, error } };
  const known = errorKinds.find((candidate) => candidate === kind);
  if (known === undefined) return invalid(`has a \`kind\` other than ${errorKinds.join(', ')}`);
  return { kind: 'completion', id, completion: { type, error, kind: known } };
}
