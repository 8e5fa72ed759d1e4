/** Helpers for replacing parts of Node.js with simulated or refusing ones. */
import { currentProcess, type NodeProcess, type Runtime } from './process.ts';

const { apply } = Reflect;

/** Replaces a property and returns an undo function, which does nothing if other code has replaced it since. */
export function replaceProperty(owner: object, name: PropertyKey, descriptor: PropertyDescriptor): () => void {
  const original = Object.getOwnPropertyDescriptor(owner, name);
  Object.defineProperty(owner, name, { configurable: true, enumerable: original?.enumerable ?? false, ...descriptor });
  return () => {
    const current = Object.getOwnPropertyDescriptor(owner, name);
    if (current?.value !== descriptor.value || current?.get !== descriptor.get) return;
    if (original === undefined) Reflect.deleteProperty(owner, name);
    else Object.defineProperty(owner, name, original);
  };
}

/** Replaces a method with what `wrap` makes of the original, and returns an undo function. */
export function replaceMethod<O extends object, K extends keyof O>(
  owner: O,
  name: K,
  wrap: (original: O[K]) => O[K],
): () => void {
  return replaceProperty(owner, name, { value: wrap(owner[name]), writable: true });
}

/** Replaces a method with `simulated` inside processes only, and returns an undo function. */
export function replaceInProcess<O extends object>(
  object: O,
  name: keyof O,
  simulated: (owner: NodeProcess, parameters: unknown[], self: unknown) => unknown,
): () => void {
  const original = object[name] as (...parameters: unknown[]) => unknown;
  function value(this: unknown, ...parameters: unknown[]): unknown {
    const owner = currentProcess();
    return owner === undefined ? apply(original, this, parameters) : simulated(owner, parameters, this);
  }
  return replaceProperty(object, name, { value, writable: true });
}

/** A copy of a module that one process can change freely, with some exports replaced. Lazy exports stay lazy. */
export function copyModule<M extends object>(real: M, replacements: object = {}): M {
  const copy = {};
  for (const key of Object.getOwnPropertyNames(real)) {
    const { value, get, enumerable = false } = Object.getOwnPropertyDescriptor(real, key) as PropertyDescriptor;
    const define = (to: unknown) =>
      Object.defineProperty(copy, key, { value: to, writable: true, enumerable, configurable: true });
    if (get === undefined) define(value);
    else
      Object.defineProperty(copy, key, {
        get: () => real[key as keyof M],
        set: define,
        enumerable,
        configurable: true,
      });
  }
  return Object.defineProperties(copy, Object.getOwnPropertyDescriptors(replacements)) as M;
}

/** An error like those of Node's own functions, which programs recognize by `code`. */
export const nodeError = (Class: new (message: string) => Error, code: string, message: string): Error =>
  Object.assign(new Class(message), { code });

/** Combines undo functions into one that runs them in reverse order. */
export const undoAll = (steps: readonly (() => void)[]) => (): void => {
  for (const step of steps.toReversed()) step();
};

/** A function that refuses `what` when it is called or constructed. A program can still import it and extend it. */
export function refusingFunction(owner: Runtime, what: string, advice: string): () => never {
  return function refused() {
    return owner.refuse(what, advice);
  };
}

/** A copy of the real module `name` with its constants, in which every function is refused when it is called. */
export function refusingModule(owner: Runtime, name: string, real: object, advice: string): Record<string, unknown> {
  const copy: Record<string, unknown> = {};
  for (const [key, { value }] of Object.entries(Object.getOwnPropertyDescriptors(real))) {
    if (key.startsWith('_') || value === undefined) continue;
    copy[key] = typeof value === 'function' ? refusingFunction(owner, `${name}.${key}`, advice) : value;
  }
  return copy;
}
