/**
 * Finds circular information flow (Adya's G1c) among Kafka transactions. A transaction depends on the senders of the messages
 * that it polled and, for G1c-realtime, on every operation that succeeded before it was called.
 */
import type { Operation } from '../../harness/core/model/types.ts';
import type { Anomaly, CycleStep } from '../../harness/core/model/verdict.ts';
import { prefixLength } from '../models/collections.ts';
import { type Analysis, eachMessage } from './jepsen-kafka-logs.ts';

/** Returns at most one cycle, and prefers one that does not need real-time order. */
export function checkCycles({ transactions, logs }: Analysis): Anomaly[] {
  const operations = transactions.map(({ operation }) => operation);
  const nodeOf = new Map(operations.map((operation, node) => [operation, node]));
  const polledFrom = transactions.map(({ operation, polls }) => {
    const senders = new Map<number, readonly [key: string, id: string]>();
    for (const [key, { id }] of eachMessage(polls)) {
      const sender = logs.get(key)?.senders.get(id);
      if (sender !== undefined && sender !== operation) senders.set(nodeOf.get(sender) as number, [key, id]);
    }
    return senders;
  });
  const writeRead = polledFrom.map((senders) => [...senders.keys()]);
  const nodes = findCycle(writeRead) ?? findCycle(withRealTime(writeRead, operations));
  if (nodes === undefined) return [];
  const members = nodes.filter((node) => node < operations.length).reverse();
  const cycle = members.map((node, position): CycleStep => {
    const next = members[(position + 1) % members.length] as number;
    const [from, to] = [(operations[node] as Operation).index, (operations[next] as Operation).index];
    const [key, id] = polledFrom[next]?.get(node) ?? [];
    return id === undefined
      ? { from, to, type: 'realtime', because: `T${from} completed before T${to} began` }
      : { from, to, type: 'wr', because: `T${to} polled ${id}, which T${from} sent to log ${key}` };
  });
  const name = cycle.every(({ type }) => type === 'wr') ? 'G1c' : 'G1c-realtime';
  const steps = cycle.slice(0, 6).map(({ because }) => because);
  const because = `Circular information flow (${name}): ${steps.join('; ')}${cycle.length > 6 ? '; …' : ''}.`;
  return [{ name, because, operations: cycle.map(({ from }) => from), cycle }];
}

/** Adds one node per successful return, chained in time, so that real-time order needs only a linear number of edges. */
function withRealTime(dependencies: readonly (readonly number[])[], operations: readonly Operation[]): number[][] {
  const returns = operations
    .flatMap(({ completion, returnedAt: at }, node) =>
      completion.type === 'ok' && at !== undefined ? [{ at, node }] : [],
    )
    .sort((a, b) => a.at - b.at);
  const lastOf = (count: number): number[] => (count === 0 ? [] : [operations.length + count - 1]);
  return [
    ...operations.map(({ calledAt }, node) => [
      ...(dependencies[node] ?? []),
      ...lastOf(prefixLength(returns, ({ at }) => at < calledAt)),
    ]),
    ...returns.map(({ node }, position) => [node, ...lastOf(position)]),
  ];
}

/** Depth-first search with an explicit stack, because paths can be as long as the history. */
function findCycle(edges: readonly (readonly number[])[]): number[] | undefined {
  const [unvisited, onPath, finished] = [0, 1, 2];
  const state = new Uint8Array(edges.length);
  const nextEdge = new Uint32Array(edges.length);
  for (let start = 0; start < edges.length; start++) {
    const path = state[start] === unvisited ? [start] : [];
    for (let node = path.at(-1); node !== undefined; node = path.at(-1)) {
      const edge = nextEdge[node] as number;
      const next = edges[node]?.[edge];
      nextEdge[node] = edge + 1;
      state[node] = next === undefined ? finished : onPath;
      if (next === undefined) path.pop();
      else if (state[next] === onPath) return path.slice(path.indexOf(next));
      else if (state[next] === unvisited) path.push(next);
    }
  }
  return undefined;
}
