/**
 * A line of the Maelstrom protocol: `{"src": "n1", "dest": "n2", "body": {…}}`. What a node prints is a stranger's input:
 * it is bounded, and what is no message is told with its line.
 *
 * The text of the body is kept. Another node gets it as it was written, so that `1.0`, the order of keys
 * and the like arrive as they were meant.
 *
 * Source: doc/protocol.md and src/maelstrom/{process,net}.clj of jepsen-io/maelstrom.
 */

import { parseExactly } from '../core/history/exact-json.ts';
import type { JsonObject, NodeId } from '../core/model/types.ts';
import { HarnessError } from '../core/util/errors.ts';

/** Longest line that a node may print, in characters. Maelstrom has no limit; an endless line would take all memory. */
export const longestLine = 4_000_000;

export interface Letter {
  /** Mostly the node that printed it. A node that hands on a client's request may leave the client's name there. */
  readonly src: string;
  readonly dest: string;
  readonly body: JsonObject;
  /** Of the body, as it was written. */
  readonly text: string;
}

/**
 * Mostly one. Two threads that print at once may put both their messages on a line, and both their line ends behind them.
 *
 * @param isKnown whether there is anybody of this name
 * @throws HarnessError `bad-input` that names the node, the line and what is wrong with it.
 */
export function readLetters(
  node: NodeId,
  line: string,
  number: number,
  isKnown: (name: string) => boolean,
): readonly Letter[] {
  try {
    return [readLetter(node, line, number, isKnown)];
  } catch (error) {
    const parts = objectsOf(line);
    if (parts.length < 2) throw error;
    return parts.map((part) => readLetter(node, part, number, isKnown));
  }
}

/** The objects that follow each other in a text; none where there is anything else between them. */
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

function readLetter(node: NodeId, line: string, number: number, isKnown: (name: string) => boolean): Letter {
  let value: unknown;
  try {
    // Not only blanks and a carriage return go with `trim`, but also the byte order mark that some runtimes begin with.
    value = parseExactly(line.trim());
  } catch {
    throw garbage(node, line, number, 'is not JSON');
  }
  if (!isObject(value)) throw garbage(node, line, number, 'is not an object');
  const { src, dest, body } = value as { readonly src?: unknown; readonly dest?: unknown; readonly body?: unknown };
  if (typeof dest !== 'string') throw garbage(node, line, number, 'has no `dest`');
  if (!isObject(body)) throw garbage(node, line, number, 'has no object `body`');
  if (typeof src !== 'string' || !isKnown(src)) {
    const what = src === undefined ? 'has no `src`' : `has the \`src\` ${JSON.stringify(src)}, which is nobody's name`;
    throw garbage(node, line, number, what, `Its \`src\` must be the node's own id, "${node}": \`init\` tells it.`);
  }
  return { src, dest, body: body as JsonObject, text: textOfBody(line) };
}

export const tooLong = (node: NodeId, line: string, number: number): HarnessError =>
  garbage(node, line, number, `is longer than ${longestLine} characters`);

export const isObject = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

export const isClient = (name: string): boolean => /^c\d+$/.test(name);

/** The message id, or undefined where there is none that could be answered. */
export const messageId = (body: JsonObject, field: 'msg_id' | 'in_reply_to'): number | undefined => {
  const id = body[field];
  return typeof id === 'number' ? id : undefined;
};

/** The ids of clients' requests are numbers, and to what is none nobody would ever find the request. @throws HarnessError `bad-input` */
export function refuseTextId(node: NodeId, { in_reply_to: id }: JsonObject): void {
  if (typeof id !== 'string') return;
  throw new HarnessError({
    code: 'bad-input',
    message: `${node} answered a client with the text ${JSON.stringify(id)} as its \`in_reply_to\`, and ids are numbers.`,
    hint: 'Give back the `msg_id` of the request as it came.',
  });
}

const stringOrBracket = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\]]/g;

/** Of a line that is known to be an object with an object `body`. */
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
      // The last string before a bracket on this level is the key of what the brackets hold.
      if (depth === 1 && JSON.parse(key) === 'body') text = line.slice(begin, index + 1);
    } else if (depth === 1) key = token;
  }
  return text;
}

function garbage(
  node: NodeId,
  line: string,
  number: number,
  what: string,
  hint = 'Print one JSON object a line with `src`, `dest` and `body`, and what is for people to standard error.',
): HarnessError {
  const shown = line.length > 120 ? `${line.slice(0, 120)}…` : line;
  return new HarnessError({
    code: 'bad-input',
    message: `${node} printed a line that is no message: line ${number} of its standard output ${what}: \`${shown}\`.`,
    hint,
  });
}
