/**
 * Parses lines of the Maelstrom protocol: `{"src": "n1", "dest": "n2", "body": {…}}`. A node's output is untrusted, so its
 * length is limited, and an invalid line is reported with its number.
 *
 * The body's original text is kept and delivered unchanged, which preserves details such as `1.0` and the order of keys.
 *
 * Source: doc/protocol.md and src/maelstrom/{process,net}.clj of jepsen-io/maelstrom.
 */

import { parseExactly } from '../../core/history/exact-json.ts';
import { formatCount, truncate } from '../../core/measure/format.ts';
import type { JsonObject, NodeId } from '../../core/model/types.ts';
import { HarnessError } from '../../core/util/errors.ts';

/** The maximum length of a line, in characters. Maelstrom has no limit, but an endless line would exhaust memory. */
export const maxLineLength = 4_000_000;

export interface Envelope {
  /** Usually the node that printed it. A node that forwards a client's request may keep the client's name. */
  readonly src: string;
  readonly dest: string;
  readonly body: JsonObject;
  /** The body as it was written. */
  readonly text: string;
}

/**
 * Parses the messages on a line. There is usually one, but two threads that print at once may put both on the same line.
 *
 * @param isKnown whether a node, service or client has this name
 * @throws HarnessError that names the node, the line and the problem
 */
export function parseMessages(
  node: NodeId,
  line: string,
  number: number,
  isKnown: (name: string) => boolean,
): readonly Envelope[] {
  try {
    return [parseMessage(node, line, number, isKnown)];
  } catch (error) {
    const parts = objectsOf(line);
    if (parts.length < 2) throw error;
    return parts.map((part) => parseMessage(node, part, number, isKnown));
  }
}

/** Splits a line into consecutive JSON objects. Returns none if other text follows them. */
function objectsOf(line: string): readonly string[] {
  const parts: string[] = [];
  let depth = 0;
  let begin = 0;
  for (const { 0: token, index } of line.matchAll(stringOrBracket)) {
    if (token === '{' || token === '[') depth++;
    else if (token === '}' || token === ']') depth--;
    if (depth > 0 || token.startsWith('"')) continue;
    parts.push(line.slice(begin, index + 1));
    begin = index + 1;
  }
  return line.slice(begin).trim() === '' ? parts : [];
}

function parseMessage(node: NodeId, line: string, number: number, isKnown: (name: string) => boolean): Envelope {
  let value: unknown;
  try {
    // `trim` also removes the byte order mark that some runtimes print first.
    value = parseExactly(line.trim());
  } catch {
    throw invalidLine(node, line, number, 'is not JSON');
  }
  if (!isObject(value)) throw invalidLine(node, line, number, 'is not an object');
  const { src, dest, body } = value as { readonly src?: unknown; readonly dest?: unknown; readonly body?: unknown };
  if (typeof dest !== 'string') throw invalidLine(node, line, number, 'has no `dest`');
  if (!isObject(body)) throw invalidLine(node, line, number, 'has no `body` object');
  if (typeof src !== 'string' || !isKnown(src)) {
    const problem = src === undefined ? 'has no `src`' : `has the unknown \`src\` ${JSON.stringify(src)}`;
    throw invalidLine(
      node,
      line,
      number,
      problem,
      `Set \`src\` to the node's own ID, "${node}", which it receives in \`init\`.`,
    );
  }
  return { src, dest, body: body as JsonObject, text: textOfBody(line) };
}

export const tooLong = (node: NodeId, line: string, number: number): HarnessError =>
  invalidLine(node, line, number, `is longer than ${formatCount(maxLineLength)} characters`);

export const isObject = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

export const isClient = (name: string): boolean => /^c\d+$/.test(name);

/** @throws HarnessError if `in_reply_to` is a string. Clients use numeric IDs, so the response would never match. */
export function refuseTextId(node: NodeId, { in_reply_to: id }: JsonObject): void {
  if (typeof id !== 'string') return;
  throw new HarnessError({
    code: 'bad-input',
    message: `${node} responded to a client with the string ${JSON.stringify(id)} as \`in_reply_to\`, but message IDs are numbers.`,
    hint: "Copy the request's `msg_id` unchanged.",
  });
}

const stringOrBracket = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\]]/g;

/** Extracts the text of `body` from a line that has already been validated. */
function textOfBody(line: string): string {
  let depth = 0;
  let key = '';
  let begin = 0;
  let text = '';
  for (const { 0: token, index } of line.matchAll(stringOrBracket)) {
    if (token === '{' || token === '[') {
      if (depth === 1) begin = index;
      depth++;
    } else if (token === '}' || token === ']') {
      depth--;
      // At this depth, the last string before an opening bracket is the key of the bracketed value.
      if (depth === 1 && JSON.parse(key) === 'body') text = line.slice(begin, index + 1);
    } else if (depth === 1) key = token;
  }
  return text;
}

function invalidLine(
  node: NodeId,
  line: string,
  number: number,
  problem: string,
  hint = 'Print one JSON object per line, with `src`, `dest` and `body`. Write logs to standard error.',
): HarnessError {
  return new HarnessError({
    code: 'bad-input',
    message: `${node} printed an invalid message: line ${number} of its standard output ${problem}: \`${truncate(line, 120)}\`.`,
    hint,
  });
}
