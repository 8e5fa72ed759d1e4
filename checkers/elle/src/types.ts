// The public types: transactions of micro-operations in Jepsen's format, options, and results.

/** A key. 1 and "1" are different keys. */
export type Key = number | string;
/** A written value. It must be unique for its key. */
export type Value = number | string;

/**
 * A micro-operation on a list. `['append', key, value]` appends, and `['r', key, values]` reads the whole list. As in
 * Jepsen, a read of `null` means the empty list in an `ok` transaction, and an unknown result in any other.
 */
export type AppendOp = readonly ['append', Key, Value] | readonly ['r', Key, readonly Value[] | null];

/**
 * A micro-operation on a register. `['w', key, value]` writes, and `['r', key, value]` reads. A read of `null` means
 * the initial value in an `ok` transaction, and an unknown result in any other.
 */
export type RegisterOp = readonly ['w', Key, Value] | readonly ['r', Key, Value | null];

/** A transaction and its outcome. */
export interface Transaction<Op> {
  /** The session that ran it. A session runs one transaction at a time. */
  readonly process: number | string;
  /**
   * `ok`: committed. `fail`: definitely aborted. `info`: unknown. An `info` transaction counts as committed only if one
   * of its writes was read, and its own reads are ignored (Kingsbury & Alvaro 2020, §4.2).
   */
  readonly type: 'ok' | 'fail' | 'info';
  /** The micro-operations in order, with the results of reads if `type` is `ok`. */
  readonly ops: readonly Op[];
  /** When it began. `call` and `return` are finite numbers on one clock. Equal times are concurrent. */
  readonly call: number;
  /** When it completed, or `undefined` if it never did. */
  readonly return?: number | undefined;
}

/** The type of an edge: one of Adya's dependencies, process order or real-time order. */
export type EdgeType = 'ww' | 'wr' | 'rw' | 'process' | 'realtime';

/** One edge of a cycle, with its evidence. */
export interface Step {
  /** `from` and `to` are indices into the history. */
  readonly from: number;
  readonly to: number;
  readonly type: EdgeType;
  /** The key of a `ww`, `wr` or `rw` edge. */
  readonly key?: Key | undefined;
  /** The value that `from` wrote (`ww`, `wr`) or last observed (`rw`). `null` is the initial state. */
  readonly value?: Value | null | undefined;
  /** The value that `to` wrote (`ww`, `rw`) or read (`wr`). */
  readonly next?: Value | null | undefined;
  /** Why `from` precedes `to`, such as `T1 appended 3 to "x" after T0 appended 2`. */
  readonly because: string;
}

/** An anomaly, with the transactions that prove it. */
export interface Anomaly {
  /** Its name in Elle, such as `G1a`, `G-single-item-realtime` or `lost-update`. See `anomalyNames`. */
  readonly type: string;
  /** The transactions involved, as indices into the history. For a cycle they are in cycle order, each listed once. */
  readonly transactions: readonly number[];
  /** The steps, if the anomaly is a cycle. The last one leads back to the first transaction. */
  readonly cycle?: readonly Step[] | undefined;
  /** The key, if the anomaly concerns a single one. */
  readonly key?: Key | undefined;
  /**
   * The textbook name of the cycle's shape, if any. `write-skew`: two transactions each missed the other's write to a
   * different key. `long-fork`: two readers observed two writes in opposite orders.
   */
  readonly pattern?: 'write-skew' | 'long-fork' | undefined;
  /**
   * Other definitions that the anomaly meets. Elle does not report them, so they are not in `anomalyTypes`. `G-update`
   * is a cycle with anti-dependencies and at most one read-only transaction (Adya 1999, §4.3.3).
   */
  readonly also?: readonly string[] | undefined;
  /** An explanation that includes the values. */
  readonly message: string;
}

/** Options for `checkListAppend`, `checkRegister` and `checkClosedPredicate`. */
export interface CheckOptions {
  /** The consistency models that must hold, e.g. `['serializable']`. Default: `['strict-serializable']`. */
  readonly consistency?: readonly string[] | undefined;
  /** The maximum number of anomalies to report per type. `anomalyTypes` is always complete. Default: 8. */
  readonly most?: number | undefined;
}

/** The result of a check. */
export interface Result {
  /** `invalid` if an anomaly violates a requested model. `unknown` if the history cannot be checked; see `reason`. */
  readonly verdict: 'valid' | 'invalid' | 'unknown';
  /** Why the verdict is `unknown`. */
  readonly reason?: string | undefined;
  /**
   * The anomalies found. Those that violate the requested models come first, followed by those that the models allow.
   */
  readonly anomalies: readonly Anomaly[];
  /** The names of all anomalies found, sorted. */
  readonly anomalyTypes: readonly string[];
  /** The weakest models that the anomalies rule out, by their common names (`serializable`, not `PL-3`). */
  readonly not: readonly string[];
  /** The other models that are ruled out: stronger ones, and those that forbid a type in `Anomaly.also`. */
  readonly alsoNot: readonly string[];
  /** The strongest models that are not ruled out. */
  readonly strongest: readonly string[];
  readonly counts: {
    readonly transactions: number;
    readonly committed: number;
    readonly microOperations: number;
    /** The number of edges in the dependency graph. */
    readonly edges: number;
  };
}
