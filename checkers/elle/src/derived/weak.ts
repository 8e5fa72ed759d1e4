// Decides read committed, read atomic and causal consistency for register histories with unique writes, in polynomial
// time (Biswas & Enea, OOPSLA 2019; Møldrup & Pavlogiannis, PLDI 2025, "AWDIT").
//
// These papers define the levels more strictly than Elle. Session order counts at every level, and their read committed
// is closer to Adya's monotonic view than to PL-2: after reading from a transaction, a reader may not read an older
// version. `not` translates the result to Elle's lattice.
import { cyclic, stronglyConnected } from '../components.ts';
import { addEdge, collectEdges, process, toGraph, wr, ww } from '../graph.ts';
import type { Anomaly, RegisterOp, Transaction } from '../types.ts';
import { type DerivedResult, resultOf, undecidable } from './result.ts';
import { contradiction, cycleAnomaly, type Proof, shortCycle } from './weak-cycle.ts';
import { indexWeakHistory, initial, type WeakHistory, withoutSessions } from './weak-history.ts';
import { addVisible, type Infer, inferCausal, inferReadAtomic, inferReadCommitted } from './weak-orders.ts';

/** A level for `checkWeak`. `causal` includes session order, as in Biswas & Enea 2019. */
export type WeakLevel = 'read-committed' | 'read-atomic' | 'causal';

const levels: readonly WeakLevel[] = ['read-committed', 'read-atomic', 'causal'];

/** Above this many transactions, causality is not checked separately without sessions, which takes quadratic time. */
const MAX_WITHOUT_SESSIONS = 4096;

/**
 * Decides exactly whether a register history satisfies a weak level. Each process is a session, in call order. The
 * verdict is `unknown` if two possibly committed transactions wrote the same value to a key, or if none committed.
 *
 * At every level it reports `garbage-read`, `G1a`, `G1b`, `internal`, `future-read`, `G1c` and `G1c-process`. Depending
 * on the level, it also reports `non-monotonic-read`, `fractured-read` and `causality-violation`. Each is named for the
 * weakest level that it violates, with the suffix `-process` if it involves session order, so the names determine which
 * of Elle's levels are ruled out. With more than 4,096 transactions, a `causality-violation-process` may mask a
 * `causality-violation`.
 */
export function checkWeak(
  transactions: readonly Transaction<RegisterOp>[],
  level: WeakLevel,
  { most: limit = 8 }: { readonly most?: number | undefined } = {},
): DerivedResult {
  const history = indexWeakHistory(transactions);
  if (typeof history === 'string') return undecidable(history);
  return resultOf([...history.anomalies, ...violationsUpTo(history, level, limit)], history.size, limit);
}

/**
 * Only one short cycle is reported per component, and it may mask a cycle that violates a weaker level. So if there is
 * a violation, the levels are checked from the weakest up, first without sessions and then with them.
 */
function violationsUpTo(history: WeakHistory, level: WeakLevel, limit: number): Anomaly[] {
  const strongest = violationsAt(history, level, limit);
  if (strongest.length === 0) return [];
  const requested = levels.slice(0, levels.indexOf(level) + 1);
  const found: Anomaly[] = [];
  const search = (variant: WeakHistory, at: readonly WeakLevel[]): void => {
    for (const current of at) {
      const anomalies = current === level && variant === history ? strongest : violationsAt(variant, current, limit);
      found.push(...anomalies);
      if (anomalies.length > 0) return;
    }
  };
  const isSmall = history.size <= MAX_WITHOUT_SESSIONS;
  search(withoutSessions(history), isSmall ? requested : requested.filter((current) => current !== 'causal'));
  search(history, requested);
  const types = new Set(found.map(({ type }) => type));
  return [...found, ...strongest.filter(({ type }) => !types.has(type))];
}

function violationsAt(history: WeakHistory, level: WeakLevel, limit: number): Anomaly[] {
  const edges = collectEdges(history.size, history.size + history.readKey.length);
  addVisible(history, edges);
  const visible = toGraph(edges, history.size);
  const components = stronglyConnected(visible, process | wr);
  const loops = cyclic(components);
  if (loops.length > 0) {
    return loops.slice(0, limit).map((nodes) => cycleAnomaly(history, visible, shortCycle(visible, nodes), []));
  }

  const infer = (found: Infer): void => {
    if (level === 'read-committed') inferReadCommitted(history, found);
    else if (level === 'read-atomic') inferReadAtomic(history, found);
    // Components are numbered in reverse topological order.
    else inferCausal(history, components.nodes.toReversed(), found);
  };
  const contradictions: Proof[] = [];
  infer((earlier, later, reader, key) => {
    if (later !== initial) addEdge(edges, earlier, later, ww);
    else if (contradictions.length < limit) contradictions.push({ earlier, later, reader, key });
  });
  const graph = toGraph(edges, history.size);
  const cycles = cyclic(stronglyConnected(graph, process | wr | ww))
    .slice(0, limit)
    .map((nodes) => shortCycle(graph, nodes));
  // Storing a proof for every edge would be expensive, so infer them again for the few reported edges.
  const proofs: Proof[] = [];
  const reported = new Set(
    cycles.flatMap((cycle) => cycle.map((from, i) => pair(history, from, cycle[i + 1] ?? cycle[0]))),
  );
  if (cycles.length > 0) {
    infer((earlier, later, reader, key) => {
      if (reported.has(pair(history, earlier, later))) proofs.push({ earlier, later, reader, key });
    });
  }
  return [
    ...contradictions.map((proof) => contradiction(history, visible, proof)),
    ...cycles.map((cycle) => cycleAnomaly(history, visible, cycle, proofs)),
  ];
}

const pair = ({ size }: WeakHistory, from: number, to = 0): number => from * size + to;
