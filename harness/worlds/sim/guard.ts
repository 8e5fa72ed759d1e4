/**
 * Makes real clocks, timers, randomness and `fetch` throw while node code runs. A node that used them would silently
 * become irreproducible.
 *
 * The globals are wrapped once, for as long as any world is open, and the wrappers check a single variable. Node code
 * runs between `enterNode` and `leaveNode`. Asynchronous continuations are not guarded, since node code is synchronous.
 */
import type { NodeId } from '../../core/model/types.ts';
import { useMicrotask } from './microtasks.ts';

/** The node whose code is running. */
let currentNode: NodeId | undefined;

/** Returns the value to pass to `leaveNode`. */
export function enterNode(node: NodeId): NodeId | undefined {
  const before = currentNode;
  currentNode = node;
  return before;
}

export function leaveNode(before: NodeId | undefined): void {
  currentNode = before;
}

export const isInNode = (): boolean => currentNode !== undefined;

/** Runs harness code, unguarded, from inside a node's handler. */
export function outside<T>(action: () => T): T {
  const before = currentNode;
  currentNode = undefined;
  try {
    return action();
  } finally {
    currentNode = before;
  }
}

let holders = 0;
let restore: (() => void) | undefined;

/** Guards the globals and returns a release function. They are restored when every caller has released them. */
export function guardGlobals(): () => void {
  if (holders++ === 0) restore = replaceGlobals();
  let held = true;
  return () => {
    if (!held) return;
    held = false;
    if (--holders === 0) {
      restore?.();
      restore = undefined;
    }
  };
}

function forbid(what: string, instead: string): void {
  if (currentNode !== undefined) {
    throw new Error(`node ${currentNode} used ${what}, which is not deterministic: use environment.${instead} instead`);
  }
}

const standardFunctionKeys: ReadonlySet<string | symbol> = new Set([
  'length',
  'name',
  'prototype',
  'arguments',
  'caller',
]);

function replaceGlobals(): () => void {
  const undo: (() => void)[] = [];

  /** Replaces a property. The undo step leaves it alone if other code has replaced it since. */
  const put = (owner: object, name: string, descriptor: PropertyDescriptor): void => {
    const original = Object.getOwnPropertyDescriptor(owner, name);
    Object.defineProperty(owner, name, { configurable: true, enumerable: original?.enumerable ?? true, ...descriptor });
    undo.push(() => {
      const current = Object.getOwnPropertyDescriptor(owner, name);
      if (current?.value !== descriptor.value || current?.get !== descriptor.get) return;
      if (original === undefined) Reflect.deleteProperty(owner, name);
      else Object.defineProperty(owner, name, original);
    });
  };

  const guardFunction = (owner: object, name: string, what: string, instead: string): void => {
    const original = Reflect.get(owner, name) as unknown;
    if (typeof original !== 'function') return;
    const value = function (this: unknown, ...parameters: unknown[]): unknown {
      forbid(what, instead);
      if (name === 'queueMicrotask') useMicrotask();
      return Reflect.apply(original, this, parameters);
    };
    // Keep extra properties, such as `setTimeout[promisify.custom]` and `hrtime.bigint`.
    for (const key of Reflect.ownKeys(original)) {
      const extra = Object.getOwnPropertyDescriptor(original, key);
      if (extra !== undefined && !standardFunctionKeys.has(key)) Object.defineProperty(value, key, extra);
    }
    put(owner, name, { value, writable: true });
  };

  // Accessed through globalThis, because the determinism lint rule bans these names here.
  const { Date: RealDate, performance: realPerformance, process: realProcess } = globalThis;
  put(globalThis, 'Date', {
    writable: true,
    value: new Proxy(RealDate, {
      construct(_, parameters, newTarget) {
        forbid('new Date()', 'clock.now()');
        return Reflect.construct(RealDate, parameters, newTarget) as object;
      },
      apply(_, self, parameters) {
        forbid('Date()', 'clock.now()');
        return Reflect.apply(RealDate, self, parameters) as string;
      },
    }),
  });
  guardFunction(RealDate, 'now', 'Date.now', 'clock.now()');
  guardFunction(Math, 'random', 'Math.random', 'random');
  guardFunction(realPerformance, 'now', 'performance.now', 'clock.monotonic()');
  guardFunction(realProcess, 'hrtime', 'process.hrtime', 'clock.monotonic()');
  guardFunction(realProcess.hrtime, 'bigint', 'process.hrtime.bigint', 'clock.monotonic()');
  for (const name of ['setTimeout', 'setInterval', 'setImmediate', 'queueMicrotask']) {
    guardFunction(globalThis, name, name, 'timers');
  }
  guardFunction(globalThis, 'fetch', 'fetch', 'network');

  // Wrap the getter instead of reading it: Node.js creates the object lazily, which is slow.
  const cryptography = Object.getOwnPropertyDescriptor(globalThis, 'crypto');
  if (cryptography?.get !== undefined) {
    put(globalThis, 'crypto', {
      get() {
        forbid('crypto', 'random');
        return Reflect.apply(cryptography.get as () => unknown, globalThis, []);
      },
      ...(cryptography.set === undefined ? {} : { set: cryptography.set }),
    });
  }
  return () => {
    for (const step of undo.reverse()) step();
  };
}
