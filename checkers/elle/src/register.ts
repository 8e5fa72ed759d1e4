// The rw-register workload: transactions write unique values to registers and read them. A read does not reveal its
// position in the version order, so fewer anomalies are found than with lists. Unless the options assert per-key
// guarantees, only the initial state is ordered and there are no ww edges.
import { addCycles, numberNodes } from './cycles.ts';
import type { Explainer } from './explain.ts';
import { registerAnomalies } from './register/anomalies.ts';
import { registerEdges, registerEvidence } from './register/graph.ts';
import { indexRegisters, type RegisterIndex } from './register/indexing.ts';
import { inferVersionOrder, type VersionOrder, type VersionSource } from './register/versions.ts';
import { findings, toResult, unknown } from './result.ts';
import type { CheckOptions, RegisterOp, Result, Transaction, Value } from './types.ts';

/**
 * Options for `checkRegister`. The three flags assert guarantees of the store, from which version orders are inferred.
 */
export interface RegisterOptions extends CheckOptions {
  /** Writes follow reads: a transaction's write follows the version that it read. Default: false, as in Elle. */
  readonly wfr?: boolean | undefined;
  /** Each key is sequentially consistent: a process observes its versions in order. Default: false. */
  readonly sequentialKeys?: boolean | undefined;
  /** Each key is linearizable: its versions follow real-time order. Default: false. */
  readonly linearizableKeys?: boolean | undefined;
  /** The value of a register before its first write. Default: null. */
  readonly initialValue?: Value | undefined;
}

/**
 * Checks a read/write register history for anomalies. If there are few cycles, time and memory are linear in the number
 * of micro-operations and, with `linearizableKeys`, in the concurrency per key.
 *
 * The verdict is `unknown` if a value is written to a key twice, if a micro-operation is neither a write nor a read, or
 * if no transaction is `ok`.
 *
 * @throws {RangeError} if `options.consistency` contains an unknown model.
 */
export function checkRegister(transactions: readonly Transaction<RegisterOp>[], options: RegisterOptions = {}): Result {
  const index = indexRegisters(transactions, options.initialValue ?? null);
  if (typeof index === 'string') return unknown(index, transactions.length);
  const order = inferVersionOrder(index, transactions, sources(options));
  const nodes = numberNodes(index.committed);
  const edges = registerEdges(index, order, nodes.nodeOf, nodes.transactionOf.length);
  const found = findings(options);
  const edgeCount = addCycles(edges, nodes, transactions, registerExplainer(index, order), index.writes, found);
  registerAnomalies(index, order, transactions, found);
  const counts = {
    transactions: transactions.length,
    committed: index.committedCount,
    microOperations: index.microOperations,
    edges: edgeCount,
  };
  return toResult(found.all(), options, counts, found.alsoTypes());
}

function sources({ wfr, sequentialKeys, linearizableKeys }: RegisterOptions): VersionSource[] {
  const chosen: VersionSource[] = [];
  if (wfr === true) chosen.push('wfr-keys');
  if (sequentialKeys === true) chosen.push('sequential-keys');
  if (linearizableKeys === true) chosen.push('linearizable-keys');
  return chosen;
}

function registerExplainer(index: RegisterIndex, order: VersionOrder): Explainer {
  return {
    evidence: registerEvidence(index, order),
    sentence(from, to, type, { key, value, next }) {
      const x = JSON.stringify(key);
      if (type === 'wr') return `T${to} read ${x} = ${show(next)}, which T${from} wrote`;
      if (type === 'ww') return `T${to} set ${x} to ${show(next)} after T${from} had set it to ${show(value)}`;
      const state = value === null ? `the initial state of ${x}` : `${x} = ${show(value)}`;
      return `T${from} read ${state}, which T${to} overwrote with ${show(next)}`;
    },
  };
}

const show = (value: unknown) => JSON.stringify(value);
