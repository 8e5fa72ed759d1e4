/**
 * Decides which isolation levels a history of register or list transactions satisfies. It uses the anomalies in the dependency
 * graph, then the orders that weak levels imply, and finally a search for an order.
 *
 * The absence of anomalies does not prove a level. The verdict is valid with a proof, invalid with a contradiction, and unknown
 * otherwise.
 */
import {
  type Anomaly,
  type AppendOp,
  checkListAppend,
  checkRegister,
  checkWeak,
  type Decision,
  decideListAppend,
  decideRegister,
  forbidden,
  missedAppends,
  type RegisterOp,
  type RegisterOptions,
  type Result,
  ruledOut,
  type Transaction,
} from 'pitchpole/elle-ts';
import { withLastReader } from './last-reader.ts';

export interface LevelResult extends Result {
  /** The committed transactions in an order that proves the level, if a search was needed. */
  readonly order?: readonly number[] | undefined;
}

/** Levels that `checkWeak` and the graph's lost updates decide. Only `causal` includes sessions. */
const weak = [
  'read-uncommitted',
  'read-committed',
  'monotonic-atomic-view',
  'read-atomic',
  'update-atomic',
  'causal-cerone',
  'causal',
];

const serial = ['strict-serializable', 'strong-session-serializable', 'serializable'];
/** Levels that the graph decides for lists, whose reads reveal the order of the writes. */
const listLevels = [
  ...weak,
  ...serial,
  'repeatable-read',
  'strong-read-uncommitted',
  'strong-read-committed',
  'strong-session-read-uncommitted',
  'strong-session-read-committed',
];
/** Levels that the graph decides for lists whose final state was read. */
const completeListLevels = [
  ...serial,
  'strong-snapshot-isolation',
  'strong-session-snapshot-isolation',
  'snapshot-isolation',
];

/** The search budget for levels other than the requested one. */
const probeBudget = 40_000_000;
/** With more transactions, probing other levels takes seconds. */
const maxProbedTransactions = 2_000;

export function checkRegisterLevels(
  transactions: readonly Transaction<RegisterOp>[],
  level: string,
  options: RegisterOptions = {},
  probes = true,
): LevelResult {
  const { initialValue } = options;
  const graph = checkRegister(transactions, { ...options, consistency: [level] });
  if (graph.verdict === 'unknown') return graph;
  return settle(graph, level, {
    unseen: unseenByGraph(transactions, initialValue),
    probes,
    decided: weak,
    decide: (candidate) => decide(candidate, (name) => decideRegister(transactions, name, { initialValue })),
    refute: () => refuteByKeys(transactions, level, initialValue),
    probe: (candidate) => decideRegister(transactions, candidate, { initialValue, work: probeBudget }),
  });
}

export function checkListLevels(
  transactions: readonly Transaction<AppendOp>[],
  level: string,
  probes = true,
): LevelResult {
  const graph = checkListAppend(transactions, { consistency: [level] });
  // A history without anomalies is strict-serializable, which implies every level.
  if (graph.verdict === 'unknown' || graph.anomalyTypes.length === 0) return graph;
  const isLarge = transactions.length > maxProbedTransactions;
  const missed = isLarge && !weak.includes(level) ? [] : missedAppends(transactions);
  if (typeof missed === 'string' && graph.verdict === 'valid' && weak.slice(2).includes(level)) {
    return { ...graph, verdict: 'unknown', reason: missed };
  }
  return settle(graph, level, {
    unseen: typeof missed === 'string' ? [] : missed,
    probes,
    decided: listLevels,
    decide(candidate) {
      if (isImplied(graph.anomalyTypes, candidate, serial)) return { verdict: 'valid' };
      const whole = checkListAppend(withLastReader(transactions), { consistency: [candidate] });
      if (whole.verdict === 'valid' && isImplied(whole.anomalyTypes, candidate, completeListLevels))
        return { verdict: 'valid' };
      return decide(candidate, (name) => decideListAppend(transactions, name));
    },
    probe: (candidate) =>
      isLarge ? { verdict: 'unknown', reason: '' } : decideListAppend(transactions, candidate, { work: probeBudget }),
  });
}

/** Whether the history satisfies one of the `exact` levels that implies `level`. */
function isImplied(anomalyTypes: readonly string[], level: string, exact: readonly string[]): boolean {
  const needed = [...forbidden([level])];
  return exact.some((candidate) => {
    const prohibited = forbidden([candidate]);
    return needed.every((type) => prohibited.has(type)) && !anomalyTypes.some((type) => prohibited.has(type));
  });
}

type Decided =
  Exclude<Decision, { verdict: 'valid' }> | { readonly verdict: 'valid'; readonly order?: readonly number[] };

interface Strategies {
  /** Anomalies that the dependency graph does not show. */
  readonly unseen: readonly Anomaly[];
  /** The levels that are decided without a search. */
  readonly decided: readonly string[];
  decide(level: string): Decided;
  /** Tried if the search runs out of budget. */
  refute?(): Decided | undefined;
  /** Like `decide`, with the smaller budget for levels that were not requested. */
  probe(level: string): Decided;
  /** False if only the requested level matters. */
  readonly probes: boolean;
}

function settle(
  graph: Result,
  level: string,
  { unseen, decided, decide: search, refute, probe, probes }: Strategies,
): LevelResult {
  const anomalies = [...graph.anomalies, ...unseen.filter(({ type }) => !graph.anomalyTypes.includes(type))];
  const types = new Set([...graph.anomalyTypes, ...anomalies.map(({ type }) => type)]);
  const prohibited = forbidden([level]);
  const isBroken = () => graph.verdict === 'invalid' || [...types].some((type) => prohibited.has(type));

  let requested: Decided | undefined;
  if (!isBroken() && !decided.includes(level)) {
    requested = search(level);
    if (requested.verdict === 'unknown') requested = refute?.() ?? requested;
    if (requested.verdict === 'invalid') {
      types.add(requested.anomaly.type);
      anomalies.push(requested.anomaly);
    }
  }
  // Adya's G-update occurs only together with other anomalies, so `anomalyTypes` does not list it.
  const implied = [...graph.not, ...graph.alsoNot].includes('update-serializable') ? ['G-update'] : [];
  // Probe the strongest remaining levels until none of them can be refuted.
  const known = new Set(requested === undefined ? decided : [...decided, level]);
  for (let open = probes && requested?.verdict !== 'unknown'; open;) {
    open = false;
    for (const candidate of ruledOut([...types, ...implied]).strongest) {
      if (known.has(candidate)) continue;
      known.add(candidate);
      const decision = probe(candidate);
      if (decision.verdict !== 'invalid') continue;
      types.add(decision.anomaly.type);
      open = true;
    }
  }
  const verdict = isBroken() ? 'invalid' : requested?.verdict === 'unknown' ? 'unknown' : 'valid';
  const { not } = ruledOut(types);
  const all = ruledOut([...types, ...implied]);
  return {
    ...graph,
    not,
    alsoNot: [...all.not, ...all.alsoNot].filter((candidate) => !not.includes(candidate)).sort(),
    strongest: all.strongest,
    verdict,
    ...(verdict === 'unknown' && requested?.verdict === 'unknown' ? { reason: requested.reason } : {}),
    ...(requested?.verdict === 'valid' && requested.order !== undefined ? { order: requested.order } : {}),
    anomalies: [
      ...anomalies.filter(({ type }) => prohibited.has(type)),
      ...anomalies.filter(({ type }) => !prohibited.has(type)),
    ],
    anomalyTypes: [...types].sort(),
  };
}

function decide(level: string, search: (level: string) => Decision): Decision {
  if (level !== 'monotonic-snapshot-read') return search(level);
  const stronger = search('snapshot-isolation');
  if (stronger.verdict === 'valid') return stronger;
  return { verdict: 'unknown', reason: 'it can be proven only if snapshot-isolation holds too' };
}

/** A reader that sees two writes of a key orders them, which the dependency graph does not capture. */
function unseenByGraph(
  transactions: readonly Transaction<RegisterOp>[],
  initialValue: RegisterOptions['initialValue'],
): readonly Anomaly[] {
  const first = transactions.map(({ ops, ...rest }) => ({
    ...rest,
    ops: ops.map((op): RegisterOp => (op[0] === 'r' && op[2] === initialValue ? ['r', op[1], null] : op)),
  }));
  return checkWeak(first, 'causal').anomalies;
}

/**
 * Refutes a level in a history that is too large for the search. A system that preserves real-time or session order also
 * preserves it for each key, and that assumption adds edges to the graph.
 */
function refuteByKeys(
  transactions: readonly Transaction<RegisterOp>[],
  level: string,
  initialValue: RegisterOptions['initialValue'],
): Decision | undefined {
  const keys = ['strict-serializable', 'strong-snapshot-isolation'].includes(level)
    ? { linearizableKeys: true }
    : level.startsWith('strong-session-s')
      ? { sequentialKeys: true }
      : undefined;
  if (keys === undefined) return undefined;
  const { verdict, anomalies } = checkRegister(transactions, { consistency: [level], initialValue, ...keys });
  const [found] = anomalies;
  if (verdict !== 'invalid' || found === undefined) return undefined;
  // The assumption follows from the level, so only this level is refuted and no weaker one.
  const type = level === 'strict-serializable' ? 'PL-SS-cycle-exists' : `${level}-cycle-exists`;
  return { verdict: 'invalid', anomaly: { ...found, type } };
}
