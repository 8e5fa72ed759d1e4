/**
 * One process of a client program. Operations go in and completions come out as JSON lines, matched by `id`.
 *
 * Any other output, or an early exit, is a bug in the program. It says nothing about the target, so it aborts the run.
 */

import { parseResponse, responseHint } from '../../core/client-program/response.ts';
import { truncate } from '../../core/measure/format.ts';
import type { Completion, JsonObject } from '../../core/model/types.ts';
import { HarnessError } from '../../core/util/errors.ts';
import { lastOutput } from './last-output.ts';
import { startProgram } from './program.ts';
import { markVariable, type Watchdog } from './watchdog.ts';

export interface ClientProcess {
  send(message: JsonObject): void;
  /** Sends an operation. Exactly one of the callbacks is called, unless the returned function abandons the operation first. */
  invoke(
    operation: JsonObject,
    done: (completion: Completion) => void,
    failed: (error: HarnessError) => void,
  ): () => void;
  /** Whether it has sent a response, which shows that it has started. */
  hasResponded(): boolean;
  /** Whether another client may use it: it has not failed, and no response is outstanding. */
  isReusable(): boolean;
  /** Asks it to exit. */
  finish(): void;
  kill(): void;
  readonly ended: Promise<unknown>;
}

export interface ClientProcessOptions {
  readonly command: readonly [program: string, ...args: string[]];
  readonly folder: string;
  /** The destination of its standard error. */
  readonly log: { readonly file: string; readonly descriptor: number };
  readonly mark: string;
  readonly watchdog: Watchdog;
}

interface Pending {
  done(completion: Completion): void;
  failed(error: HarnessError): void;
}

export function startClientProcess({ command, folder, log, mark, watchdog }: ClientProcessOptions): ClientProcess {
  const name = `The client program \`${command.join(' ')}\``;
  /** Open operations by ID. An abandoned one maps to undefined, because its response may still arrive. */
  const open = new Map<number, Pending | undefined>();
  let lastId = 0;
  let failure: HarnessError | undefined;
  let finished = false;
  let hasResponded = false;

  const fail = (error: HarnessError): void => {
    if (finished) return;
    failure ??= error;
    const all = [...open.values()];
    open.clear();
    for (const pending of all) pending?.failed(failure);
  };
  const invalidLine = (text: string, problem: string): HarnessError =>
    new HarnessError({
      code: 'broken',
      message: `${name} printed a line that ${problem}: \`${truncate(text, 200)}\`.`,
      hint: responseHint,
    });
  const receive = (text: string): void => {
    const response = parseResponse(text);
    if (response.kind === 'invalid') throw invalidLine(text, response.problem);
    if (response.kind === 'events') throw invalidLine(text, 'has events, which only a watch can have');
    const { id, completion } = response;
    if (!open.has(id)) throw invalidLine(text, `has the \`id\` ${id}, which matches no open operation`);
    const pending = open.get(id);
    open.delete(id);
    hasResponded = true;
    pending?.done(completion);
  };

  const program = startProgram({
    command,
    folder,
    log: log.descriptor,
    environment: { ...process.env, [markVariable]: mark },
    onLine(text, _number, complete) {
      if (failure !== undefined || finished) return;
      try {
        if (!complete) throw invalidLine(text, 'is too long');
        receive(text);
      } catch (error) {
        if (!(error instanceof HarnessError)) throw error;
        fail(error);
      }
    },
  });
  watchdog.guard(program.id);
  void program.ended.then((exit) => {
    watchdog.release(program.id);
    const { spawned } = program;
    fail(
      new HarnessError({
        code: spawned ? 'broken' : 'missing',
        message: `${name} ${spawned ? `${exit} during the run. Its last output: ${lastOutput(log.file)}` : exit}.`,
        hint: spawned
          ? 'Respond with `fail` or `info` if an operation fails, and exit only when standard input closes.'
          : 'Use an executable that exists, or put its interpreter first.',
      }),
    );
  });

  // A broken pipe means that the program has exited, which is reported above.
  const send = (message: JsonObject): void => void program.send(JSON.stringify(message));
  return {
    send,
    invoke(operation, done, failed) {
      if (failure !== undefined) {
        failed(failure);
        return () => {};
      }
      const id = ++lastId;
      open.set(id, { done, failed });
      send({ type: 'invoke', id, ...operation });
      return () => {
        if (open.has(id)) open.set(id, undefined);
      };
    },
    hasResponded: () => hasResponded,
    isReusable: () => failure === undefined && open.size === 0,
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
