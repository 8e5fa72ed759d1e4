/**
 * One process of a client program: operations go in as JSON lines, and what came of them comes out.
 *
 * An answer belongs to its operation by `id`. Whatever else the program prints is a mistake in it, of which
 * no verdict can come, and so is its end: both are told with what it said last.
 */

import { parseExactly, withPlainDigits } from '../core/history/exact-json.ts';
import type { Completion, Json, JsonObject } from '../core/model/types.ts';
import { HarnessError } from '../core/util/errors.ts';
import { lastOutput } from './last-output.ts';
import { isObject } from './message.ts';
import { startProgram } from './program.ts';
import { markVariable, type Watchdog } from './watchdog.ts';

export interface ClientProcess {
  tell(message: JsonObject): void;
  /** Hands it an operation. One of the two is called once, unless the operation is given up. */
  carry(operation: JsonObject, done: (completion: Completion) => void, failed: (error: HarnessError) => void): Carried;
  /** It has answered something, and so has come up. */
  answered(): boolean;
  /** It can be given another client: nothing went wrong, and it owes no answer. */
  usable(): boolean;
  /** Asks it to end. */
  finish(): void;
  kill(): void;
  readonly ended: Promise<unknown>;
}

export interface Carried {
  /** Nobody waits for the answer any more. */
  giveUp(): void;
}

export interface ClientProcessOptions {
  readonly command: readonly [program: string, ...words: string[]];
  readonly folder: string;
  /** Its standard error goes there. */
  readonly log: { readonly file: string; readonly descriptor: number };
  readonly mark: string;
  readonly watchdog: Watchdog;
}

interface Waiting {
  done(completion: Completion): void;
  failed(error: HarnessError): void;
}

export function startClientProcess({ command, folder, log, mark, watchdog }: ClientProcessOptions): ClientProcess {
  const name = `The client program \`${command.join(' ')}\``;
  /** By id; undefined for what was given up, whose answer may still come. */
  const open = new Map<number, Waiting | undefined>();
  let last = 0;
  let failure: HarnessError | undefined;
  let finished = false;
  let answered = false;

  const fail = (error: HarnessError): void => {
    if (finished) return;
    failure ??= error;
    const waiting = [...open.values()];
    open.clear();
    for (const one of waiting) one?.failed(failure);
  };
  const wrong = (text: string, what: string): HarnessError =>
    new HarnessError({
      code: 'broken',
      message: `${name} printed a line that ${what}: \`${text.length > 200 ? `${text.slice(0, 200)}…` : text}\`.`,
      hint: 'Print `{"id": …, "type": "ok", "output": …}` once for each operation, and what is for people to standard error.',
    });
  const hear = (text: string): void => {
    const answer = readAnswer(text, (what) => wrong(text, what));
    if (!open.has(answer.id)) throw wrong(text, `has the id ${answer.id}, for which no answer is awaited`);
    const waiting = open.get(answer.id);
    open.delete(answer.id);
    answered = true;
    waiting?.done(answer.completion);
  };

  const program = startProgram({
    ...{ command, folder, log: log.descriptor },
    environment: { ...process.env, [markVariable]: mark },
    line(text, _number, whole) {
      if (failure !== undefined || finished) return;
      try {
        if (!whole) throw wrong(text, 'is too long');
        hear(text);
      } catch (error) {
        if (!(error instanceof HarnessError)) throw error;
        fail(error);
      }
    },
  });
  watchdog.guard(program.id);
  void program.ended.then((how) => {
    watchdog.release(program.id);
    const missing = how.startsWith('could not be started');
    fail(
      new HarnessError({
        code: missing ? 'missing' : 'broken',
        message: `${name} ${missing ? how : `${how} while the run went on. It said last: ${lastOutput(log.file)}`}.`,
        hint: missing
          ? 'Give a program that is there and may be executed, or put its interpreter before it.'
          : 'Let it answer `fail` or `info` where an operation fails, and end when its standard input does.',
      }),
    );
  });

  const tell = (message: JsonObject): void => {
    // Where the pipe is broken the program has ended, which is told by itself.
    program.send(JSON.stringify(message));
  };
  return {
    tell,
    carry(operation, done, failed) {
      if (failure !== undefined) {
        failed(failure);
        return { giveUp() {} };
      }
      const id = ++last;
      open.set(id, { done, failed });
      tell({ type: 'invoke', id, ...operation });
      return {
        giveUp() {
          if (open.has(id)) open.set(id, undefined);
        },
      };
    },
    answered: () => answered,
    usable: () => failure === undefined && open.size === 0,
    finish() {
      finished = true;
      program.finish();
    },
    kill() {
      finished = true;
      program.signal('SIGKILL');
    },
    ended: program.ended,
  };
}

const fields = ['id', 'type', 'output', 'error'];

/** Strict: a mistyped `output` would pass for an empty register. */
function readAnswer(
  text: string,
  wrong: (what: string) => HarnessError,
): { readonly id: number; readonly completion: Completion } {
  let value: unknown;
  try {
    value = parseExactly(text);
  } catch {
    throw wrong('is not JSON');
  }
  if (!isObject(value)) throw wrong('is no object');
  const { id, type, output = null, error } = value as { readonly [Field in string]?: Json };
  const unknown = Object.keys(value).find((field) => !fields.includes(field));
  if (unknown !== undefined) throw wrong(`has a field \`${unknown}\`, which means nothing`);
  if (typeof id !== 'number') throw wrong('has no number `id`');
  if (type === 'ok') return { id, completion: { type, output: withPlainDigits(output) } };
  if (type !== 'fail' && type !== 'info') throw wrong('has no `type` that is ok, fail or info');
  if (typeof error !== 'string') throw wrong(`says \`${type}\` without an \`error\` that tells why`);
  return { id, completion: { type, error } };
}
