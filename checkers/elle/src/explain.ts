// Turns a cycle of nodes into an anomaly that a reader can verify: each step gets its values and a sentence. Evidence
// is looked up only for the few cycles that are reported.
import { cycleName } from './classify.ts';
import { process, realtime, rw, wr, ww } from './graph.ts';
import type { FoundCycle } from './search.ts';
import type { Anomaly, EdgeType, Key, Step, Transaction, Value } from './types.ts';

export interface Evidence {
  readonly key: Key;
  readonly value: Value | null;
  readonly next: Value | null;
}

export interface Explainer {
  /** The values behind an edge between two transactions, given by index. */
  evidence(from: number, to: number, type: EdgeType): Evidence | undefined;
  /** Explains the edge in one sentence. */
  sentence(from: number, to: number, type: EdgeType, evidence: Evidence): string;
}

const names = new Map<number, EdgeType>([
  [ww, 'ww'],
  [wr, 'wr'],
  [rw, 'rw'],
  [process, 'process'],
  [realtime, 'realtime'],
]);

export function explainCycle(
  { nodes, types, type }: FoundCycle,
  transactionOf: Int32Array,
  transactions: readonly Transaction<unknown>[],
  explainer: Explainer,
  also: readonly string[] = [],
): Anomaly {
  const members = nodes.map((node) => transactionOf[node]!);
  const cycle = members.map((from, i) => {
    const to = members[(i + 1) % members.length]!;
    return explainStep(from, to, names.get(types[i]!)!, transactions, explainer);
  });
  const pattern = knownPattern(cycle);
  const name = cycleName(type);
  const path = [...members, members[0]].map((index) => `T${index}`).join(' < ');
  const reasons = cycle.map((step) => step.because).join('; ');
  return {
    type: name,
    transactions: members,
    cycle,
    pattern,
    ...(also.length > 0 ? { also } : {}),
    message: `${name}${pattern === undefined ? '' : ` (${pattern})`}: ${path}, because ${reasons}. No order of these transactions satisfies all of these constraints.`,
  };
}

function explainStep(
  from: number,
  to: number,
  type: EdgeType,
  transactions: readonly Transaction<unknown>[],
  explainer: Explainer,
): Step {
  if (type === 'process') {
    const process = transactions[from]!.process;
    return { from, to, type, because: `process ${process} ran T${from} before T${to}` };
  }
  if (type === 'realtime') {
    const returnedAt = transactions[from]!.return;
    const calledAt = transactions[to]!.call;
    return {
      from,
      to,
      type,
      because: `T${from} completed (at ${returnedAt}) before T${to} began (at ${calledAt})`,
    };
  }
  const evidence = explainer.evidence(from, to, type);
  if (evidence === undefined) throw new Error(`no evidence for the edge ${type} from T${from} to T${to}`);
  return { from, to, type, ...evidence, because: explainer.sentence(from, to, type, evidence) };
}

/** The textbook name of the cycle's shape, if any. It does not affect which models are ruled out. */
function knownPattern(cycle: readonly Step[]): Anomaly['pattern'] {
  const [first, second, third, fourth] = cycle[0]?.type === 'rw' ? cycle : [...cycle.slice(1), ...cycle.slice(0, 1)];
  if (cycle.length === 2) {
    return first?.type === 'rw' && second?.type === 'rw' && first.key !== second.key ? 'write-skew' : undefined;
  }
  // Each of two readers saw the write that the other missed.
  const fork =
    cycle.length === 4 &&
    [first, second, third, fourth].map((step) => step?.type).join(' ') === 'rw wr rw wr' &&
    first?.key === second?.key &&
    third?.key === fourth?.key &&
    first?.key !== third?.key;
  return fork ? 'long-fork' : undefined;
}
