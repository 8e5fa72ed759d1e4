/**
 * Detects whether the microtask queue may have work. Most simulated events use no promises, and a trip through the real
 * event loop costs as much as several events.
 *
 * V8's promise hooks cover the whole process. An unrelated promise only causes one unnecessary drain.
 */
import { promiseHooks } from 'node:v8';

let used = 0;

/** Call this when queueing a microtask without a promise. */
export const useMicrotask = (): void => {
  used++;
};

/** A counter that increases whenever a microtask may have been queued, while `watchMicrotasks` is active. */
export const microtasksUsed = (): number => used;

/** Returns a function that stops watching. It may be called more than once. */
export function watchMicrotasks(): () => void {
  // Node.js removes a hook by identity, so with a shared function a second stop would end another world's watch.
  const hook = (): void => useMicrotask();
  return promiseHooks.createHook({ init: hook, settled: hook }) as () => void;
}

const pending = new Set<Promise<unknown>>();

/** Stops simulated time until work in the real thread pool has finished, which takes an arbitrary real time. */
export function holdTimeFor(work: Promise<unknown>): void {
  pending.add(work);
  void work.finally(() => pending.delete(work));
}

/** Undefined if nothing holds the time. */
export const timeHeldBy = (): Promise<unknown> | undefined => (pending.size === 0 ? undefined : Promise.all(pending));
