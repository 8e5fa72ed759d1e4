/** The Node.js timer API, implemented on a simulated node's timers for libraries under test. */
import type { Environment } from '../../core/model/node.ts';
import { useMicrotask } from '../microtasks.ts';

type Action = (...args: unknown[]) => void;

/** The number of library timers that each process has created. Used to give them unique names. */
const counts = new WeakMap<Environment, number>();

/** `util.promisify(setTimeout)` looks for this. */
const promisified = Symbol.for('nodejs.util.promisify.custom');

export function libraryTimers(environment: Environment) {
  const { timers } = environment;
  const nameOf = (id: number): string => `library ${id}`;

  const arm = (action: () => void, ms: number | undefined, repeats: boolean, immediate = false) => {
    const id = (counts.get(environment) ?? 0) + 1;
    counts.set(environment, id);
    // As in Node.js, a delay below 1 ms, above about 24 days or not a number becomes 1 ms.
    const length = Number(ms);
    const after = immediate ? 0 : (length >= 1 && length < 2 ** 31 ? Math.trunc(length) : 1) * 1e6;
    const set = (): void =>
      timers.set(nameOf(id), after, () => {
        if (repeats) set();
        action();
      });
    set();
    const handle = {
      ref: () => handle,
      unref: () => handle,
      hasRef: () => true,
      refresh() {
        set();
        return handle;
      },
      close: () => clear(id),
      [Symbol.toPrimitive]: () => id,
    };
    return handle;
  };
  const clear = (handle: unknown): void => {
    if (handle !== undefined && handle !== null) timers.cancel(nameOf(Number(handle)));
  };
  const wait = <T>(ms?: number, value?: T): Promise<T | undefined> =>
    new Promise((resolve) => {
      arm(() => resolve(value), ms, false);
    });

  const setTimeout = (action: Action, ms?: number, ...args: unknown[]) => arm(() => action(...args), ms, false);
  const setInterval = (action: Action, ms?: number, ...args: unknown[]) => arm(() => action(...args), ms, true);
  const setImmediate = (action: Action, ...args: unknown[]) => arm(() => action(...args), 0, false, true);
  const nextTurn = <T>(value?: T): Promise<T | undefined> =>
    new Promise((resolve) => {
      arm(() => resolve(value), 0, false, true);
    });
  Object.assign(setTimeout, { [promisified]: wait });
  Object.assign(setImmediate, { [promisified]: nextTurn });
  return {
    globals: {
      setTimeout,
      setInterval,
      setImmediate,
      clearTimeout: clear,
      clearInterval: clear,
      clearImmediate: clear,
    },
    promises: { setTimeout: wait, setImmediate: nextTurn, scheduler: { wait, yield: nextTurn } },
  };
}

// Captured before any world guards it.
const { queueMicrotask: enqueue } = globalThis;

/** Queues a microtask that the event loop drains before time advances. */
export function microtask(action: () => void): void {
  useMicrotask();
  enqueue(action);
}
