/**
 * Pure generators, as in Jepsen. A generator returns the next operation, "not yet" or "done", together with the generator
 * that replaces it. The combinators are in `generators.ts` and `generators-by-thread.ts`.
 */

import type { Completion, Invocation, Nanos, NodeId } from '../model/types.ts';
import type { Random } from '../util/random.ts';
import type { Skew } from './skew.ts';

/** The state of the run at the moment when a generator is asked for an operation. */
export interface GeneratorContext {
  readonly now: Nanos;
  readonly random: Random;
  /** The idle threads, in ascending order. Never empty when `next` is called. */
  readonly free: readonly number[];
  /** The number of threads: the scenario's concurrency, plus any clients that a fault has added. */
  readonly threads: number;
  readonly nodes: readonly NodeId[];
  /** The key distribution that an active fault imposes, if any. */
  readonly skew?: Skew | undefined;
}

/**
 * A generator's answer. The `next` of a `wait` always replaces the generator. An `invoke` in the future is only a proposal:
 * if an operation completes first, it is discarded and the old generator is asked again. So a random value that must not be
 * drawn again, such as an arrival time, belongs in the `next` of a `wait`.
 */
export type Step =
  /** Invoke at `at` (default and earliest: now) on `thread` (default: any idle thread). */
  | {
      readonly kind: 'invoke';
      readonly invocation: Invocation;
      readonly at?: Nanos | undefined;
      readonly thread?: number | undefined;
      /** In an open loop, the arrival time. It is earlier than `at` if the operation had to wait for a client. */
      readonly due?: Nanos | undefined;
      readonly next: Generator;
    }
  /**
   * Ask again at `until`, or when an operation completes. With `open`, a client is added if none is idle at `until`.
   */
  | {
      readonly kind: 'wait';
      readonly until?: Nanos | undefined;
      readonly open?: boolean | undefined;
      readonly next: Generator;
    }
  | { readonly kind: 'done' };

/** An immutable source of operations. */
export interface Generator {
  next(context: GeneratorContext): Step;
  /** Called for each completion. Returns the generator to continue with. */
  update?(event: Completed): Generator;
}

/** A completed operation, with the thread that performed it. */
export interface Completed {
  readonly invocation: Invocation;
  readonly completion: Completion;
  readonly at: Nanos;
  readonly thread: number;
}
