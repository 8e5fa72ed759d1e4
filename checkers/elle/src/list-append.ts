// The list-append workload: transactions append unique values to lists and read whole lists. Each read reveals the
// version order, so this workload allows the most inferences (Kingsbury & Alvaro 2020, §4).

import { appendAnomalies } from './append/anomalies.ts';
import { appendEdges, appendEvidence } from './append/graph.ts';
import { type AppendIndex, indexAppends } from './append/indexing.ts';
import { addCycles, numberNodes } from './cycles.ts';
import type { Explainer } from './explain.ts';
import { findings, toResult, unknown } from './result.ts';
import type { AppendOp, CheckOptions, Result, Transaction } from './types.ts';
import { orderVersions, type Versions } from './versions.ts';

/**
 * Checks a list-append history for anomalies. If there are few cycles, time and memory are linear in the number of
 * micro-operations plus the total length of the lists read.
 *
 * The verdict is `unknown` if a value is appended to a key twice (Elle's `duplicate-appends`), if a micro-operation is
 * neither an append nor a read, or if no transaction is `ok`.
 *
 * @throws {RangeError} if `options.consistency` contains an unknown model.
 * @example
 * const history = [
 *   { process: 0, type: 'ok', call: 0, return: 2, ops: [['r', 'x', []], ['append', 'y', 1]] },
 *   { process: 1, type: 'ok', call: 1, return: 3, ops: [['r', 'y', []], ['append', 'x', 1]] },
 * ] as const;
 * checkListAppend(history, { consistency: ['serializable'] }).anomalyTypes; // ['G2-item']
 */
export function checkListAppend(transactions: readonly Transaction<AppendOp>[], options: CheckOptions = {}): Result {
  const index = indexAppends(transactions);
  if (typeof index === 'string') return unknown(index, transactions.length);
  const versions = orderVersions(index);
  const nodes = numberNodes(versions.committed);
  const edges = appendEdges(index, versions, nodes.nodeOf, nodes.transactionOf.length);
  const found = findings(options);
  const edgeCount = addCycles(edges, nodes, transactions, appendExplainer(index, versions), index.writes, found);
  appendAnomalies(index, versions, transactions, found);

  const counts = {
    transactions: transactions.length,
    committed: index.committed,
    microOperations: index.microOperations,
    edges: edgeCount,
  };
  return toResult(found.all(), options, counts, found.alsoTypes());
}

function appendExplainer(index: AppendIndex, versions: Versions): Explainer {
  return {
    evidence: appendEvidence(index, versions),
    sentence(from, to, type, { key, value, next }) {
      const x = JSON.stringify(key);
      if (type === 'ww') return `T${to} appended ${show(next)} to ${x} after T${from} appended ${show(value)}`;
      if (type === 'wr') return `T${to} saw T${from}'s append of ${show(next)} to ${x}`;
      const state = value === null ? `the initial state of ${x}` : `${x} up to ${show(value)}`;
      return `T${from} saw ${state}, without T${to}'s append of ${show(next)}`;
    },
  };
}

const show = (value: unknown) => JSON.stringify(value);
