// Explains a violation of a weak level as a short cycle with a reason for each step. Each inferred edge is re-examined
// to find the weakest level that implies it, and whether it depends on session order.
import { type Graph, process, subgraph, wr } from '../graph.ts';
import type { Anomaly, Step } from '../types.ts';
import { initial, type WeakHistory } from './weak-history.ts';

/** `reader` read `key` from `later`, and had observed `earlier`, which also wrote it. */
export interface Proof {
  readonly earlier: number;
  readonly later: number;
  readonly reader: number;
  readonly key: number;
}

/** The reader read a key's initial state, although it had observed a writer of that key. */
export function contradiction(history: WeakHistory, visible: Graph, proof: Proof): Anomaly {
  const { transaction, keys, finalValue } = history;
  const { earlier, reader, key } = proof;
  const [t, writer, name, value] = [transaction[reader]!, transaction[earlier]!, keys[key]!, finalValue(earlier, key)];
  const { rank, path } = seenBy(history, visible, proof);
  const back = path.slice(1).map((to, i) => visibleStep(history, path[i]!, to));
  const missed: Step = {
    from: t,
    to: writer,
    type: 'rw',
    key: name,
    value: null,
    next: value,
    because: `T${t} read the initial state of ${name} before T${writer} wrote ${value}`,
  };
  return {
    type: typeOf(rank, back),
    transactions: [t, ...back.map(({ from }) => from)],
    cycle: [missed, ...back],
    key: name,
    message: `T${t} read the initial state of ${name}, although T${writer}, which wrote ${value}, was visible to it`,
  };
}

/** `proofs` must cover every step that is not an edge of `visible`. */
export function cycleAnomaly(
  history: WeakHistory,
  visible: Graph,
  cycle: readonly number[],
  proofs: readonly Proof[],
): Anomaly {
  let rank = none;
  let withSession = false;
  const steps = cycle.map((from, i): Step => {
    const to = cycle[(i + 1) % cycle.length]!;
    if (hasEdge(visible, from, to, process | wr)) return visibleStep(history, from, to);
    const proof = proofs.find(({ earlier, later }) => earlier === from && later === to)!;
    const seen = seenBy(history, visible, proof);
    rank = Math.max(rank, seen.rank);
    withSession ||= seen.rank > 0 && seen.path.slice(1).some((node, at) => !readsFrom(history, node, seen.path[at]!));
    return inferredStep(history, proof, seen.path);
  });
  return {
    type: typeOf(rank, steps, withSession),
    transactions: steps.map(({ from }) => from),
    cycle: steps,
    message: steps.map(({ because }) => because).join('; '),
  };
}

const none = -1;
const byRank = ['non-monotonic-read', 'fractured-read', 'causality-violation'] as const;

/** `rank` is the weakest level that implies all steps, or `none` if no step is inferred. */
function typeOf(rank: number, steps: readonly Step[], withSession = false): string {
  const sessions = withSession || steps.some(({ type }) => type === 'process');
  return `${byRank[rank] ?? 'G1c'}${sessions ? '-process' : ''}`;
}

/**
 * How the reader observed the earlier writer: the weakest level at which that counts, and a path, preferably without
 * session edges.
 */
function seenBy(history: WeakHistory, visible: Graph, proof: Proof): { rank: number; path: readonly number[] } {
  const { readStart, readKey, readFrom, chain, place } = history;
  const { earlier, later, reader, key } = proof;
  let since = Number.POSITIVE_INFINITY;
  let latest = none;
  for (let r = readStart[reader]!; r < readStart[reader + 1]!; r++) {
    if (readFrom[r] === earlier) since = Math.min(since, r);
    if (readFrom[r] === later && readKey[r] === key) latest = r;
  }
  if (since < latest) return { rank: 0, path: [earlier, reader] };
  if (since !== Number.POSITIVE_INFINITY) return { rank: 1, path: [earlier, reader] };
  if (chain[earlier] === chain[reader] && place[earlier]! < place[reader]!) return { rank: 1, path: [earlier, reader] };
  return {
    rank: 2,
    path: shortestPath(visible, earlier, reader, wr) ?? shortestPath(visible, earlier, reader, wr | process) ?? [],
  };
}

/** A directly observable step: a read, or session order. */
function visibleStep(history: WeakHistory, from: number, to: number): Step {
  const { transaction, keys, readStart, readKey, readFrom, finalValue } = history;
  const [a, b] = [transaction[from]!, transaction[to]!];
  for (let r = readStart[to]!; r < readStart[to + 1]!; r++) {
    if (readFrom[r] !== from) continue;
    const [key, value] = [keys[readKey[r]!]!, finalValue(from, readKey[r]!)];
    return {
      from: a,
      to: b,
      type: 'wr',
      key,
      value,
      next: value,
      because: `T${b} read ${key} from T${a}, which wrote ${value}`,
    };
  }
  return { from: a, to: b, type: 'process', because: `T${a} came before T${b} in their session` };
}

function inferredStep(history: WeakHistory, { earlier, later, reader, key }: Proof, path: readonly number[]): Step {
  const { transaction, keys, finalValue } = history;
  const [first, second, third] = [transaction[earlier]!, transaction[later]!, transaction[reader]!];
  const through = path.slice(1, -1).map((node) => `T${transaction[node]}`);
  const via = through.length === 0 ? '' : ` through ${through.join(', ')}`;
  const name = keys[key]!;
  return {
    from: first,
    to: second,
    type: 'ww',
    key: name,
    value: finalValue(earlier, key),
    next: finalValue(later, key),
    because: `T${third} read ${name} from T${second} and had seen T${first}${via}, which wrote ${name} too, so T${first} wrote it before T${second}`,
  };
}

function readsFrom({ readStart, readFrom }: WeakHistory, node: number, source: number): boolean {
  for (let r = readStart[node]!; r < readStart[node + 1]!; r++) if (readFrom[r] === source) return true;
  return false;
}

function hasEdge({ start, to, type }: Graph, from: number, target: number, mask: number): boolean {
  for (let e = start[from]!; e < start[from + 1]!; e++) if (to[e] === target && (type[e]! & mask) !== 0) return true;
  return false;
}

/** The number of edges to visit while looking for a shorter cycle. At least one start node is always tried. */
const budget = 4_000_000;

/** A short cycle within the strongly connected `nodes` of `graph`. */
export function shortCycle(graph: Graph, nodes: Int32Array): number[] {
  const part = subgraph(graph, nodes, ~0, new Int32Array(graph.size).fill(none));
  let best: number[] | undefined;
  const starts = Math.min(nodes.length, 1 + Math.floor(budget / part.to.length));
  for (let node = 0; node < starts; node++) {
    const found = shortestPath(part, node, node, ~0);
    if (found && (best === undefined || found.length < best.length)) best = found;
  }
  return (best ?? []).slice(0, -1).map((node) => nodes[node]!);
}

/** The nodes of a shortest path with at least one edge, including both ends. */
function shortestPath(
  { size, start, to, type }: Graph,
  from: number,
  target: number,
  mask: number,
): number[] | undefined {
  const parent = new Int32Array(size).fill(initial);
  const queue = [from];
  for (const node of queue) {
    for (let e = start[node]!; e < start[node + 1]!; e++) {
      const next = to[e]!;
      if ((type[e]! & mask) === 0) continue;
      if (next === target) {
        const back = [target, node];
        for (let at = node; at !== from; at = parent[at]!) back.push(parent[at]!);
        return back.reverse();
      }
      if (parent[next] !== initial || next === from) continue;
      parent[next] = node;
      queue.push(next);
    }
  }
  return undefined;
}
