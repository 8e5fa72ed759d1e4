/** `node:timers` on the machine's monotonic clock. */
import { promisify } from 'node:util';
import type { Nanos } from '#harness/core/model/types';
import type { Cancel } from '../../programs/machine.ts';
import type { Factory, Handle, Runtime } from '../process.ts';
import { nodeError } from '../replace.ts';

type Callback = (...parameters: unknown[]) => void;

/** One turn of the event loop. If it took no time, a loop of immediates would stop the clock. */
const immediateDelay: Nanos = 10_000;

const maxDelayMs = 2 ** 31 - 1;

/** What `Timeout` and `Immediate` have in common. */
class Timer {
  readonly #owner: Runtime;
  readonly #handle: Handle;
  readonly #delay: Nanos;
  readonly #repeats: boolean;
  readonly #countFiring: (() => void) | undefined;
  /** Undefined once the timer is cleared. */
  #action: (() => void) | undefined;
  #cancel: Cancel | undefined;

  constructor(owner: Runtime, type: string, callback: Callback, parameters: unknown[], delay: Nanos, repeats: boolean) {
    if (typeof callback !== 'function') {
      throw nodeError(TypeError, 'ERR_INVALID_ARG_TYPE', 'The "callback" argument must be of type function.');
    }
    this.#owner = owner;
    this.#handle = owner.createHandle(type);
    this.#delay = delay;
    this.#repeats = repeats;
    this.#countFiring = owner.machine.workWatch?.timer(repeats);
    this.#action = owner.bind(() => callback.apply(this, parameters));
    this.refresh();
  }

  /** Libraries read this property of Node's timers. */
  get _destroyed(): boolean {
    return this.#cancel === undefined;
  }

  refresh(): this {
    if (this.#action === undefined) return this;
    this.#cancel?.();
    this.#handle.setActive(true);
    const cancel = this.#owner.machine.after(this.#delay, () => {
      this.#countFiring?.();
      try {
        this.#action?.();
      } finally {
        // The callback may have refreshed or cleared the timer.
        if (this.#cancel === cancel) this.#fired();
      }
    });
    this.#cancel = cancel;
    return this;
  }

  close(): this {
    this.#action = undefined;
    this.#stop();
    return this;
  }

  ref(): this {
    this.#handle.ref();
    return this;
  }

  unref(): this {
    this.#handle.unref();
    return this;
  }

  hasRef(): boolean {
    return this.#handle.hasRef();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  #fired(): void {
    if (this.#repeats) this.refresh();
    else this.#stop();
  }

  #stop(): void {
    this.#cancel?.();
    this.#cancel = undefined;
    this.#handle.setActive(false);
  }
}

class Immediate extends Timer {}

class Timeout extends Timer {
  readonly _idleTimeout: number;
  /** The process's timers that have been converted to numbers. A timer's number is its index plus 1. */
  readonly #numbered: Timeout[];
  #number: number | undefined;

  constructor(
    owner: Runtime,
    numbered: Timeout[],
    callback: Callback,
    ms: unknown,
    parameters: unknown[],
    repeats: boolean,
  ) {
    const given = Number(ms);
    const length = given >= 1 && given <= maxDelayMs ? given : 1;
    super(owner, 'Timeout', callback, parameters, Math.trunc(length) * 1e6, repeats);
    this._idleTimeout = length;
    this.#numbered = numbered;
    if (given > maxDelayMs) {
      const message = `${given} does not fit into a 32-bit signed integer.\nTimeout duration was set to 1.`;
      owner.process.emitWarning(message, 'TimeoutOverflowWarning');
    }
  }

  [Symbol.toPrimitive](): number {
    this.#number ??= this.#numbered.push(this);
    return this.#number;
  }
}

export const createTimers: Factory<Runtime> = (owner) => {
  const numbered: Timeout[] = [];
  const promises = () => owner.builtin<Record<string, unknown>>('timers/promises');
  const clearTimeout = (given: unknown): void => {
    const timer = typeof given === 'number' || typeof given === 'string' ? numbered[Number(given) - 1] : given;
    if (timer instanceof Timeout) timer.close();
  };
  const timers = {
    setTimeout: (callback: Callback, ms?: number, ...parameters: unknown[]) =>
      new Timeout(owner, numbered, callback, ms, parameters, false),
    setInterval: (callback: Callback, ms?: number, ...parameters: unknown[]) =>
      new Timeout(owner, numbered, callback, ms, parameters, true),
    setImmediate: (callback: Callback, ...parameters: unknown[]) =>
      new Immediate(owner, 'Immediate', callback, parameters, immediateDelay, false),
    clearTimeout,
    clearInterval: clearTimeout,
    clearImmediate(timer: unknown): void {
      if (timer instanceof Immediate) timer.close();
    },
    get promises() {
      return promises();
    },
  };
  for (const name of ['setTimeout', 'setImmediate'] as const) {
    Object.defineProperty(timers[name], promisify.custom, { get: () => promises()[name] });
  }
  return timers;
};

/** `AbortSignal.timeout`. */
export function timeoutSignal(owner: Runtime, ms: number): AbortSignal {
  const controller = new AbortController();
  const abort = (): void =>
    controller.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError'));
  owner.builtin<typeof import('node:timers')>('timers').setTimeout(abort, ms).unref();
  return controller.signal;
}
