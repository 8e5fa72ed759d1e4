/**
 * A simulated Node.js process, as the simulated built-in modules see it.
 *
 * All processes share one thread and one realm. An event runs, then its ticks and microtasks, then the next event, so
 * all code between two events belongs to one process. Whatever is shared, such as `Date`, asks `currentProcess`.
 */
import { AsyncResource } from 'node:async_hooks';
import type { Nanos } from '#harness/core/model/types';
import type { HarnessError } from '#harness/core/util/errors';
import type { Cancel, Child, Machine } from '../programs/machine.ts';
import type { ProcessClock } from './clock.ts';
import type { Tree } from './fs/tree.ts';
import type { LoadProblems } from './loader/problems.ts';
import type { Launch } from './options.ts';

export interface NodeProcess {
  readonly machine: Machine;
  /** The simulated `process` object. It has `env`, `cwd()`, `nextTick` and `emitWarning`. */
  readonly process: NodeJS.Process;
  readonly clock: ProcessClock;
  /** The process's own global variables. They hide those of the real `globalThis`. */
  readonly globals: Record<PropertyKey, unknown>;
  readonly launch: Launch;
  /** The main thread of the process. A worker thread is a `NodeProcess` of its own. */
  readonly main: NodeProcess;
  /** The node's files. */
  readonly tree: Tree;
  readonly problems: LoadProblems;
  /** True after an exit or a kill. Code can still run then, because a program can catch what `process.exit` throws. */
  readonly hasEnded: boolean;
  /** Creates an inactive handle. `type` is its name in `process.getActiveResourcesInfo()`. */
  createHandle(type: string): Handle;
  /** Makes `callback` run in the `AsyncLocalStorage` context that is current now. */
  bind<A extends unknown[], R>(callback: (...parameters: A) => R): (...parameters: A) => R;
  /** Runs `action` as an event after `delay`, in the current async context, and keeps the process alive until then. */
  defer(delay: Nanos, action: () => void): Cancel;
  /** Registers a clean-up that runs once the process has ended. It must not run the program's code. */
  onDispose(cleanUp: () => void): Cancel;
  /**
   * Ends the run with the message `<node> used <what>, which cannot be simulated.`, the caller and the advice, and throws.
   *
   * @example owner.refuse('cluster.fork', 'Give the service replicas.')
   */
  refuse(what: string, advice: string): never;
  /** The error of `refuse`, for a caller that decides later whether to end the run. */
  refusal(what: string, advice: string): HarnessError;
  /** The package, or else the line of the application, whose code is running. */
  caller(): string | undefined;
  /** Starts a worker thread. `exited` runs in this one. */
  startThread(launch: Launch, exited: Machine['exit']): Child;
  /** The process's instance of a built-in module. `name` has no `node:` prefix. */
  builtin<T>(name: string): T;
  /** Loads one of pitchpole's own dependencies, such as `undici`, inside the process, on the simulated modules. */
  requireDependency<T>(name: string): T;
}

/** The part of a process that timers, clocks and randomness need. `loadLibrary` provides it for the node of a mechanism. */
export interface Runtime
  extends Pick<NodeProcess, 'process' | 'createHandle' | 'bind' | 'defer' | 'refuse' | 'builtin'> {
  readonly machine: Pick<Machine, 'after' | 'waitFor' | 'random' | 'workWatch'>;
  readonly clock: Pick<ProcessClock, 'startedAtMs' | 'nowMs' | 'monotonic' | 'uptime'>;
}

/** Keeps its process alive while it is both active and referenced, like a libuv handle. It starts out referenced. */
export interface Handle {
  setActive(isActive: boolean): void;
  ref(): void;
  unref(): void;
  hasRef(): boolean;
}

/** Creates a process's instance of a built-in module, or its value of a global, on first use. */
export type Factory<Owner = NodeProcess> = (owner: Owner) => unknown;

/**
 * Changes an object that all processes share with the harness, and returns a function that undoes the change. Patches
 * are in place while any process exists, and must behave like the original if there is no current process.
 */
export type Patch = () => () => void;

let current: NodeProcess | undefined;

/** The process whose code is running. It is undefined in harness code. */
export const currentProcess = (): NodeProcess | undefined => current;

export function setCurrentProcess(owner: NodeProcess | undefined): void {
  current = owner;
}

/** Runs harness code with the real globals from inside a process. Only the synchronous part of `action` is covered. */
export function outsideProcess<T>(action: () => T): T {
  const before = current;
  current = undefined;
  try {
    return action();
  } finally {
    current = before;
  }
}

/** See `NodeProcess.bind`. */
export function bindToContext<A extends unknown[], R>(callback: (...parameters: A) => R): (...parameters: A) => R {
  const context = new AsyncResource('SimulatedCallback');
  return function (this: unknown, ...parameters) {
    return context.runInAsyncScope(callback as (...parameters: unknown[]) => R, this, ...parameters);
  };
}
