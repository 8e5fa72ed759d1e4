// The public types: histories, models, options and results.

/**
 * One operation of a client, from its call to its return.
 *
 * An operation without a `return` is *lost*: its outcome is unknown, and it may take effect at any time after its call,
 * or never. Omit operations that definitely failed.
 *
 * `call` and `return` are finite numbers on one clock, in any unit. A call and a return at the same time are treated as
 * concurrent, because assuming an order could report a false violation. If you know the order of events but not their
 * times, use `operationsFromEvents`.
 */
export interface Operation<I = unknown, O = unknown> {
  /** The client that made the call. The linearizability check uses it only in messages. */
  readonly process: number | string;
  /** The request, as passed to the model's `step`. */
  readonly input: I;
  /** The response. `undefined` if it was not observed or carries no information, like a write's acknowledgement. */
  readonly output?: O | undefined;
  /** The time of the invocation. */
  readonly call: number;
  /**
   * The time of the response. `undefined` if the outcome is unknown (`info` in Jepsen), in which case `output` is
   * ignored.
   */
  readonly return?: number | undefined;
}

/**
 * The sequential specification of an object, with state `S`, input `I` and output `O`. Only `name`, `init` and `step`
 * are required.
 *
 * `step` must be pure, because the checker memoizes it. States, inputs and outputs are compared by value and must be
 * JSON-like. For other states, provide `key`.
 */
export interface Model<S, I, O> {
  /** Identifies the model in error messages. */
  readonly name: string;
  /** The state before the first operation. */
  readonly init: S;
  /**
   * Returns the state after `input`, or `undefined` if `input` cannot return `output` in `state`. If `output` is
   * `undefined`, it was not observed: return the state that the object would move to. Must not mutate `state`.
   */
  step(state: S, input: I, output: O | undefined): S | undefined;
  /**
   * Whether the operation leaves every state unchanged, like a read or a failed compare-and-set. Such operations are
   * linearized as soon as they are legal, which is the most effective optimization. The checker throws if one changes
   * the state.
   */
  readOnly?(input: I, output: O | undefined): boolean;
  /** Returns a key that is equal exactly for equal states. Default: `canonicalKey`. */
  key?(state: S): string | number;
  /**
   * Whether the operation is legal in every state and always results in the same state, like a write. The search uses
   * the fact that such an operation can hide a concurrent one. The checker throws if the result depends on the state.
   */
  overwrites?(input: I, output: O | undefined): boolean;
  /**
   * An optimization: a cheap key for the operation, or `undefined` to compare its input and output as JSON. Two
   * read-only operations, or two other operations, may share a key only if the model treats them identically.
   */
  classKey?(input: I, output: O | undefined): string | number | undefined;
  /**
   * Returns the operation's partition. Partitions must be independent, and are checked separately. Default: one
   * partition.
   */
  partition?(input: I): string;
  /**
   * The output to assume for a lost operation if it took effect. For example, a lost compare-and-set either swapped or
   * had no effect, so assume `true`. Default: `undefined` (not observed).
   */
  supposeLost?(input: I): O | undefined;
  /**
   * An optimization. Receives all operations of a partition, and returns a predicate that may reject a step only if no
   * linearization of these operations contains it. Rejecting any other step causes wrong verdicts.
   */
  restrict?(
    operations: readonly Operation<I, O>[],
  ): ((state: S, input: I, output: O | undefined) => boolean) | undefined;
  /**
   * An optimization. Receives all operations of a partition, and returns a function that gives the `key` of the state
   * that an operation needs, if that state can occur during only one interval (such as a register value that is written
   * once). The search does not leave that state before the operation is called.
   */
  pin?(operations: readonly Operation<I, O>[]): (input: I, output: O | undefined) => string | number | undefined;
  /**
   * A specialized polynomial-time checker for one partition. It must be exact. Return `undefined` to fall back to the
   * search if its precondition (usually that values are unique) does not hold.
   */
  decide?(operations: readonly Operation<I, O>[]): Decision | undefined;
  /** An optimization for growing objects: lets the search drop states that cannot lead to a later read. */
  readonly growth?: Growth<S, I, O>;
  /**
   * An optimization for large states: the state after a legal sequence of inputs, starting from `init`. It must equal
   * the result of applying `step` to each. Counterexamples use it.
   */
  replay?(inputs: readonly I[]): S;
  /** Formats an operation for messages, such as `read() → 3`. Default: `describeOperation`. */
  describe?(input: I, output: O | undefined): string;
  /** Formats a state for messages. Default: JSON. */
  describeState?(state: S): string;
}

/** The result of `Model.decide`. Numbers are indices into the operations that it received. */
export type Decision =
  /** `order` is a linearization: it contains every completed operation and respects real-time order. */
  | { readonly verdict: 'valid'; readonly order: readonly number[] }
  /** `core` is a small set of operations that is not linearizable, whatever the other operations did. */
  | { readonly verdict: 'invalid'; readonly core: readonly number[] };

/** Describes a growing object; see `Model.growth`. For both functions, `true` is always a safe answer. */
export interface Growth<S, I, O> {
  /** Whether the read-only operation may become legal from `state` through operations that do not shrink. */
  leadsTo(state: S, input: I, output: O | undefined): boolean;
  /** Whether the operation may make `leadsTo` true again, like an overwrite, a removal or a negative increment. */
  shrinks(input: I): boolean;
  /**
   * A representative for all states that lead to none of the reads. Provide it only if these states are equivalent:
   * they allow the same operations, and only a complete overwrite leads out of them.
   */
  readonly outgrown?: S;
}

/** Options for `checkOperations` and the related checks. */
export interface CheckOptions {
  /** Resource limits. If one is reached, the verdict is `unknown`. */
  readonly budget?: Budget | undefined;
  /**
   * How much work to spend on the counterexample. `'core'` minimizes its core. `'brief'` skips the minimization, which
   * can take longer than the check: the core may be the whole partition, and `states` may list only one of many states.
   * Default: `'core'`.
   */
  readonly explain?: 'core' | 'brief' | undefined;
}

/** Resource limits for one check. If one is reached, the verdict is `unknown`. */
export interface Budget {
  /**
   * The maximum number of search configurations, over all partitions. Default: 4,000,000 (1,000,000 for
   * `checkSequential`, `smallestK` and `smallestDelta`).
   */
  readonly configurations?: number | undefined;
  /**
   * The maximum estimated memory for configurations, tables and states, in megabytes (10^6 bytes). The operations and
   * `Model.decide` are not counted. Default: 1,000.
   */
  readonly megabytes?: number | undefined;
  /** A wall-clock limit, which makes the verdict depend on the speed of the machine. Default: none. */
  readonly milliseconds?: number | undefined;
}

/** The result of a check. Its `configurations` is the number of search configurations visited. */
export type Result<S> = Valid | Invalid<S> | Unknown;

/** The history is linearizable. */
export interface Valid {
  readonly verdict: 'valid';
  /** One linearization per partition. `verifyLinearization` checks them independently. */
  readonly linearizations: readonly Linearization[];
  readonly configurations: number;
}

/** The history is not linearizable. */
export interface Invalid<S> {
  readonly verdict: 'invalid';
  /** Computed on first access, which may take longer than the check itself. */
  readonly counterexample: Counterexample<S>;
  readonly configurations: number;
}

/** The check reached a limit before it found a verdict. */
export interface Unknown {
  readonly verdict: 'unknown';
  /** Describes the limit that was reached. */
  readonly reason: string;
  readonly configurations: number;
}

/** A legal sequential order of one partition's operations. */
export interface Linearization {
  /** The partition's key, or `undefined` if the model has no partitions. */
  readonly partition: string | undefined;
  /** Indices into the history, in linearization order. Lost operations that had no effect are omitted. */
  readonly order: readonly number[];
}

/**
 * Explains why a partition is not linearizable. Operations are given as indices into the history.
 *
 * The operations that returned before `stuck` can be linearized, but `stuck` cannot take effect between its call and
 * its return in any of those linearizations.
 */
export interface Counterexample<S> {
  /** The partition's key, or `undefined` if the model has no partitions. */
  readonly partition: string | undefined;
  /** One of the longest partial linearizations, with the state after each operation. */
  readonly linearization: readonly { readonly operation: number; readonly state: S }[];
  /** The state after `linearization`. */
  readonly state: S;
  /** The first operation to return that cannot be linearized. */
  readonly stuck: number;
  /** `stuck`, followed by the other operations that were in flight when it returned and are not in `linearization`. */
  readonly blocked: readonly { readonly operation: number; readonly because: string }[];
  /** Up to 32 states that the object could have been in before `stuck` returned. None of them allows `stuck`. */
  readonly states: readonly S[];
  /** A one-sentence summary. */
  readonly message: string;
  /**
   * The operations that cause the violation, sorted by call. They are not linearizable even if all other operations are
   * forgotten, and forgetting any one of them as well removes the violation. `verifyCore` checks this independently.
   *
   * To *forget* an operation is to keep only its input: it may take effect at any time, even before its call, or never.
   * Deleting it instead would create false violations, such as a read of a value that was never written.
   */
  readonly core: readonly number[];
  /** False if `core` is a violation but was not proven minimal. */
  readonly minimal: boolean;
}
