/** The ways in which a Node.js process ends: by `process.exit`, an uncaught error, a signal, or for lack of work. */
import type { EventEmitter } from 'node:events';
import { constants } from 'node:os';
import { inspect, types } from 'node:util';
import { seconds } from '#harness/core/model/define';
import type { Nanos } from '#harness/core/model/types';
import type { NodeProcess } from './process.ts';

export type Origin = 'uncaughtException' | 'unhandledRejection';

/** Signals that do not end a Node.js process that has no listener for them. */
const ignoredSignals = new Set(['SIGCHLD', 'SIGCONT', 'SIGPIPE', 'SIGURG', 'SIGUSR1', 'SIGWINCH']);

/** Node's own exit codes. */
const failedHandlerCode = 7;
const unsettledAwaitCode = 13;

/** How long a handler of uncaught errors may take to shut the process down. */
const shutdownTime = seconds(5);

export class Termination {
  hasEnded = false;
  /** True while the entry module waits in a top-level `await`. */
  isEntryPending = false;
  readonly #owner: NodeProcess;
  #state: 'running' | 'idle' | 'exiting' = 'running';
  /** The last error that nothing but such a handler has caught. */
  #handled: { readonly error: unknown; readonly at: Nanos } | undefined;

  constructor(owner: NodeProcess) {
    this.#owner = owner;
  }

  /** Called after each event. A process without work emits `beforeExit`, and exits unless a listener gives it more. */
  exitIfIdle(isIdle: () => boolean): void {
    if (!isIdle() || this.#state !== 'running' || this.#owner.launch.entry === undefined) return;
    const { machine, process } = this.#owner;
    const ifStillIdle = (action: () => void): void => {
      machine.after(0, () => {
        if (isIdle()) action();
        else this.#state = 'running';
      });
    };
    this.#state = 'idle';
    ifStillIdle(() => {
      ifStillIdle(() => {
        if (this.isEntryPending) process.exitCode ??= unsettledAwaitCode;
        this.exit();
      });
      this.#emit('beforeExit', process.exitCode ?? 0);
    });
  }

  /** Emits `exit` and ends the process with `process.exitCode`. */
  exit(error?: unknown): void {
    const { process } = this.#owner;
    if (this.#owner.launch.entry === undefined)
      this.#owner.refuse('process.exit in a client', 'Throw an error instead.');
    if (this.#state !== 'exiting') {
      this.#state = 'exiting';
      try {
        this.#emit('exit', Number(process.exitCode ?? 0));
      } catch (thrown) {
        // A logger that waits here for its thread would have finished in a real process.
        if (this.#owner.problems.explain(thrown) === undefined) {
          this.#report(thrown);
          process.exitCode ||= 1;
        }
      }
    }
    this.#end(Number(process.exitCode ?? 0) & 0xff, error ?? this.#recentError());
  }

  #recentError(): unknown {
    // The parent of a thread would get it as an event, although the thread has handled it.
    if (this.#owner.launch.thread !== undefined) return undefined;
    const { error, at = 0 } = this.#handled ?? {};
    return this.#owner.machine.clock.monotonic() - at <= shutdownTime ? error : undefined;
  }

  /** Returns whether the program has a handler for it. */
  #handle(event: Origin, error: unknown, detail: unknown): boolean {
    this.#handled = { error, at: this.#owner.machine.clock.monotonic() };
    return this.#emit(event, error, detail);
  }

  signal(name: string): void {
    const isHandled = name !== 'SIGKILL' && this.#emit(name, name, constants.signals[name as NodeJS.Signals]);
    if (!isHandled && !ignoredSignals.has(name)) this.#end(name);
  }

  uncaught(thrown: unknown, origin: Origin): void {
    // In the clients' process, it is an error of the harness or of the config file.
    if (this.#owner.launch.entry === undefined) {
      this.#owner.machine.escaped(thrown);
      return;
    }
    if (this.hasEnded || (origin === 'unhandledRejection' && this.#absorbsRejection(thrown))) return;
    const error = origin === 'unhandledRejection' ? asError(thrown) : thrown;
    this.#refuseBrokenSetup(error);
    try {
      this.#emit('uncaughtExceptionMonitor', error, origin);
      if (this.#handle('uncaughtException', error, origin)) return;
    } catch (second) {
      this.#report(second);
      this.#end(failedHandlerCode, second);
      return;
    }
    this.#report(error);
    this.#owner.process.exitCode = 1;
    this.exit(error);
  }

  /** Applies `--unhandled-rejections`. Returns false if the rejection counts as an uncaught exception. */
  #absorbsRejection(reason: unknown): boolean {
    const { process } = this.#owner;
    const mode = this.#owner.launch.flags.unhandledRejections;
    if (mode === 'strict') return false;
    try {
      // The real promise is not known here.
      if (this.#handle('unhandledRejection', reason, new Promise(() => {}))) return true;
    } catch (error) {
      this.uncaught(error, 'uncaughtException');
      return true;
    }
    if (mode === 'throw') return false;
    if (mode !== 'none') process.emitWarning(inspect(reason), 'UnhandledPromiseRejectionWarning');
    if (mode === 'warn-with-error-code') process.exitCode = 1;
    return true;
  }

  #end(status: number | string, error?: unknown): void {
    if (this.hasEnded) return;
    if (status !== 0) this.#refuseBrokenSetup(error);
    this.hasEnded = true;
    this.#owner.machine.exit(status, error);
  }

  #refuseBrokenSetup(error: unknown): void {
    const problem = this.#owner.problems.explain(error);
    if (problem !== undefined) this.#owner.machine.refuse(problem);
  }

  #emit(event: string, ...parameters: unknown[]): boolean {
    return (this.#owner.process as EventEmitter).emit(event, ...parameters);
  }

  #report(error: unknown): void {
    // The parent of a thread gets it as an event.
    if (this.#owner.launch.thread !== undefined) return;
    this.#owner.machine.print('stderr', `${typeof error === 'string' ? error : inspect(error)}\n`);
  }
}

function asError(reason: unknown): unknown {
  if (types.isNativeError(reason)) return reason;
  const message = `A promise was rejected with the reason ${inspect(reason)}, and nothing handled the rejection.`;
  return Object.assign(new Error(message), { name: 'UnhandledPromiseRejection', code: 'ERR_UNHANDLED_REJECTION' });
}
