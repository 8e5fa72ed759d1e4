/** `node:timers/promises`, on the process's simulated timers. */
import type { TimerOptions } from 'node:timers';
import type { Factory, Runtime } from '../process.ts';

interface Timer {
  unref(): unknown;
  [Symbol.dispose](): void;
}

class AbortError extends Error {
  readonly code = 'ABORT_ERR';
  override readonly name = 'AbortError';

  constructor(signal: AbortSignal | undefined) {
    super('The operation was aborted', { cause: signal?.reason });
  }
}

function wait<T>(start: (done: () => void) => Timer, value: T, { signal, ref = true }: TimerOptions = {}): Promise<T> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) throw new AbortError(signal);
    const abort = (): void => {
      timer[Symbol.dispose]();
      reject(new AbortError(signal));
    };
    const timer = start(() => {
      signal?.removeEventListener('abort', abort);
      resolve(value);
    });
    if (!ref) timer.unref();
    signal?.addEventListener('abort', abort, { once: true });
  });
}

export const createTimersPromises: Factory<Runtime> = (owner) => {
  const timers = owner.builtin<typeof import('node:timers')>('timers');
  const setTimeout = <T>(ms?: number, value?: T, options?: TimerOptions) =>
    wait((done) => timers.setTimeout(done, ms), value, options);
  const setImmediate = <T>(value?: T, options?: TimerOptions) =>
    wait((done) => timers.setImmediate(done), value, options);

  async function* setInterval<T>(ms?: number, value?: T, { signal, ref = true }: TimerOptions = {}) {
    let due = 0;
    let wake: (() => void) | undefined;
    const notify = (): void => wake?.();
    const timer = timers.setInterval(() => {
      due++;
      notify();
    }, ms);
    if (!ref) timer.unref();
    const abort = (): void => {
      timer.close();
      notify();
    };
    signal?.addEventListener('abort', abort);
    try {
      while (!signal?.aborted) {
        if (due === 0) {
          await new Promise<void>((resolve) => {
            wake = resolve;
          });
        }
        for (; due > 0; due--) yield value;
      }
      throw new AbortError(signal);
    } finally {
      timer.close();
      signal?.removeEventListener('abort', abort);
    }
  }

  const scheduler = {
    wait: (ms: number, options?: TimerOptions) => setTimeout(ms, undefined, options),
    yield: () => setImmediate(),
  };
  return { setTimeout, setImmediate, setInterval, scheduler };
};
