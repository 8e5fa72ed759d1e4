/** Node's timers, in milliseconds and with handles, upon a node's own: what a library under test waits with. */
import type { Environment } from '../../core/model/node.ts';
import { useMicrotask } from '../microtasks.ts';

type Action = (...given: unknown[]) => void;

/** For each process, how many timers its libraries have set: no two may have one name. */
const counts = new WeakMap<Environment, number>();

/** `util.promisify(setTimeout)` looks for this. */
const promisified = Symbol.for('nodejs.util.promisify.custom');

export function libraryTimers(environment: Environment) {
  const { timers } = environment;
  const nameOf = (id: number): string => `library ${id}`;

  const arm = (action: () => void, ms: number | undefined, repeats: boolean, immediate = false) => {
    const id = (counts.get(environment) ?? 0) + 1;
    counts.set(environment, id);
    // As Node has it: what is shorter than a millisecond, longer than 24 days or no number takes one.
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

  const setTimeout = (action: Action, ms?: number, ...given: unknown[]) => arm(() => action(...given), ms, false);
  const setInterval = (action: Action, ms?: number, ...given: unknown[]) => arm(() => action(...given), ms, true);
  const setImmediate = (action: Action, ...given: unknown[]) => arm(() => action(...given), 0, false, true);
  const soon = <T>(value?: T): Promise<T | undefined> =>
    new Promise((resolve) => {
      arm(() => resolve(value), 0, false, true);
    });
  Object.assign(setTimeout, { [promisified]: wait });
  Object.assign(setImmediate, { [promisified]: soon });
  return {
    globals: {
      ...{ setTimeout, setInterval, setImmediate },
      ...{ clearTimeout: clear, clearInterval: clear, clearImmediate: clear },
    },
    promises: { setTimeout: wait, setImmediate: soon, scheduler: { wait, yield: soon } },
  };
}

// By way of globalThis, and before any world guards it.
const { queueMicrotask: enqueue } = globalThis;

/** The world waits for it, although it is no promise. */
export function microtask(action: () => void): void {
  useMicrotask();
  enqueue(action);
}
