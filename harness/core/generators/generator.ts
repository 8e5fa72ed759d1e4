/**
 * The pure generator of Jepsen: asked for the next operation, it answers with one, with "not yet" or with "no more",
 * and with the generator that stands in its place afterwards. The combinators are in `generators.ts`.
 */

import type { Completion, Invocation, Nanos, NodeId } from '../model/types.ts';
import type { Random } from '../util/random.ts';
import type { Skew } from './skew.ts';

export interface GeneratorContext {
  readonly now: Nanos;
  readonly random: Random;
  /** Threads without an operation under way, ascending. Never empty when `next` is called. */
  readonly free: readonly number[];
  /** One more than the highest thread: the scenario's concurrency, and more while a fault brings more clients. */
  readonly threads: number;
  readonly nodes: readonly NodeId[];
  /** How keys are to be drawn while a fault says so; else it is the workload's own business. */
  readonly skew?: Skew | undefined;
}

/**
 * What a generator proposes. A `wait` is kept: its `next` stands in the old one's place from then on. An `invoke` in the
 * future is dropped when an operation completes before its time, and the old generator is asked again: what is drawn from
 * the seed and must not be drawn anew (a time of arrival) therefore belongs into the `next` of a `wait`.
 */
export type Step =
  /** Invoke at `at` (now where absent; never earlier than now), on `thread` (any free one where absent). */
  | {
      readonly kind: 'invoke';
      readonly invocation: Invocation;
      readonly at?: Nanos | undefined;
      readonly thread?: number | undefined;
      /** When it was to be asked for, where that does not depend on earlier operations: it may have waited for a client. */
      readonly due?: Nanos | undefined;
      readonly next: Generator;
    }
  /**
   * Nothing now: ask again at `until`, or when an operation completes. `open`: what comes at `until` does not wait for a client to be
   * free, so one more is added where there is none.
   */
  | {
      readonly kind: 'wait';
      readonly until?: Nanos | undefined;
      readonly open?: boolean | undefined;
      readonly next: Generator;
    }
  | { readonly kind: 'done' };

export interface Generator {
  next(context: GeneratorContext): Step;
  /** Told of each completion; returns the generator to go on with. */
  update?(event: Completed): Generator;
}

/** An operation that came back: what was asked, what became of it, and which thread carried it. */
export interface Completed {
  readonly invocation: Invocation;
  readonly completion: Completion;
  readonly at: Nanos;
  readonly thread: number;
}
