/**
 * Which levels transactions over registers or lists have kept: by the anomalies that a graph of dependencies shows, by the
 * orders that weak levels infer, and where both are silent by the search for an order.
 *
 * A level that nothing was found against has not been kept for that. It is valid with an order that proves
 * it, invalid with a contradiction, and else unknown.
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
  /** The committed transactions in the order that proves the level, where one was looked for. */
  readonly order?: readonly number[] | undefined;
}

/** What `checkWeak` decides, and the lost updates that the graph shows; with sessions only `causal`. */
const weak = [
  ...['read-uncommitted', 'read-committed', 'monotonic-atomic-view', 'read-atomic', 'update-atomic'],
  ...['causal-cerone', 'causal'],
];

/** What the graph decides of lists, whose reads tell the order of the writes. */
const serial = ['strict-serializable', 'strong-session-serializable', 'serializable'];
const ofLists = [
  ...[...weak, ...serial, 'repeatable-read', 'strong-read-uncommitted', 'strong-read-committed'],
  ...['strong-session-read-uncommitted', 'strong-session-read-committed'],
];
/** And of lists that were read to their end. */
const ofWholeLists = [
  ...serial,
  'strong-snapshot-isolation',
  'strong-session-snapshot-isolation',
  'snapshot-isolation',
];

/** To find the strongest levels that are left is worth less than to decide the one that was asked for. */
const curiosity = 40_000_000;
/** With more transactions it takes seconds. */
const mostForCuriosity = 2_000;

export function judgeRegisters(
  transactions: readonly Transaction<RegisterOp>[],
  level: string,
  options: RegisterOptions = {},
): LevelResult {
  const { initialValue } = options;
  const graph = checkRegister(transactions, { ...options, consistency: [level] });
  if (graph.verdict === 'unknown') return graph;
  return settled(graph, level, {
    unseen: unseenByGraph(transactions, initialValue),
    decided: weak,
    decide: (one) => decide(one, (name) => decideRegister(transactions, name, { initialValue })),
    refute: () => refuteByKeys(transactions, level, initialValue),
    wonder: (one) => decideRegister(transactions, one, { initialValue, work: curiosity }),
  });
}

export function judgeLists(transactions: readonly Transaction<AppendOp>[], level: string): LevelResult {
  const graph = checkListAppend(transactions, { consistency: [level] });
  // What is strict-serializable has kept all levels.
  if (graph.verdict === 'unknown' || graph.anomalyTypes.length === 0) return graph;
  const isLarge = transactions.length > mostForCuriosity;
  const missed = isLarge && !weak.includes(level) ? [] : missedAppends(transactions);
  if (typeof missed === 'string' && graph.verdict === 'valid' && weak.slice(2).includes(level)) {
    return { ...graph, verdict: 'unknown', reason: missed };
  }
  return settled(graph, level, {
    unseen: typeof missed === 'string' ? [] : missed,
    decided: ofLists,
    decide(one) {
      if (keeps(graph.anomalyTypes, one, serial)) return { verdict: 'valid' };
      const whole = checkListAppend(withLastReader(transactions), { consistency: [one] });
      if (whole.verdict === 'valid' && keeps(whole.anomalyTypes, one, ofWholeLists)) return { verdict: 'valid' };
      return decide(one, (name) => decideListAppend(transactions, name));
    },
    wonder: (one) =>
      isLarge ? { verdict: 'unknown', reason: '' } : decideListAppend(transactions, one, { work: curiosity }),
  });
}

/** Whether one of these levels was kept, and with it the one that is asked about. */
function keeps(anomalyTypes: readonly string[], level: string, exact: readonly string[]): boolean {
  const needed = [...forbidden([level])];
  return exact.some((one) => {
    const breaks = forbidden([one]);
    return needed.every((type) => breaks.has(type)) && !anomalyTypes.some((type) => breaks.has(type));
  });
}

type Decided =
  | Exclude<Decision, { verdict: 'valid' }>
  | { readonly verdict: 'valid'; readonly order?: readonly number[] };

interface Ways {
  /** What the graph of dependencies does not see. */
  readonly unseen: readonly Anomaly[];
  /** The levels that are decided without a search. */
  readonly decided: readonly string[];
  decide(level: string): Decided;
  /** Where the search was given up. */
  refute?(): Decided | undefined;
  wonder(level: string): Decided;
}

function settled(graph: Result, level: string, { unseen, decided, decide: ask, refute, wonder }: Ways): LevelResult {
  const anomalies = [...graph.anomalies, ...unseen.filter(({ type }) => !graph.anomalyTypes.includes(type))];
  const types = new Set([...graph.anomalyTypes, ...anomalies.map(({ type }) => type)]);
  const breaks = forbidden([level]);
  const isBroken = () => graph.verdict === 'invalid' || [...types].some((type) => breaks.has(type));

  let asked: Decided | undefined;
  if (!isBroken() && !decided.includes(level)) {
    asked = ask(level);
    if (asked.verdict === 'unknown') asked = refute?.() ?? asked;
    if (asked.verdict === 'invalid') {
      types.add(asked.anomaly.type);
      anomalies.push(asked.anomaly);
    }
  }
  // Adya's G-update is found beside others and never by itself, so it has no name in `anomalyTypes`.
  const besides = [...graph.not, ...graph.alsoNot].includes('update-serializable') ? ['G-update'] : [];
  // The strongest levels that are left are looked at in turn, until each of them stands.
  const known = new Set(asked === undefined ? decided : [...decided, level]);
  for (let open = asked?.verdict !== 'unknown'; open; ) {
    open = false;
    for (const one of ruledOut([...types, ...besides]).strongest) {
      if (known.has(one)) continue;
      known.add(one);
      const decision = wonder(one);
      if (decision.verdict !== 'invalid') continue;
      types.add(decision.anomaly.type);
      open = true;
    }
  }
  const verdict = isBroken() ? 'invalid' : asked?.verdict === 'unknown' ? 'unknown' : 'valid';
  const { not } = ruledOut(types);
  const all = ruledOut([...types, ...besides]);
  return {
    ...graph,
    not,
    alsoNot: [...all.not, ...all.alsoNot].filter((one) => !not.includes(one)).sort(),
    strongest: all.strongest,
    verdict,
    ...(verdict === 'unknown' && asked?.verdict === 'unknown' ? { reason: asked.reason } : {}),
    ...(asked?.verdict === 'valid' && asked.order !== undefined ? { order: asked.order } : {}),
    anomalies: [
      ...anomalies.filter(({ type }) => breaks.has(type)),
      ...anomalies.filter(({ type }) => !breaks.has(type)),
    ],
    anomalyTypes: [...types].sort(),
  };
}

function decide(level: string, ask: (level: string) => Decision): Decision {
  if (level !== 'monotonic-snapshot-read') return ask(level);
  const stronger = ask('snapshot-isolation');
  if (stronger.verdict === 'valid') return stronger;
  return { verdict: 'unknown', reason: 'it is only proven where snapshot-isolation holds as well' };
}

/** Whoever has seen two writes of a key orders them: of that the graph of dependencies knows nothing. */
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
 * Too many for the search may still be refuted: whoever keeps real time or sessions as a whole keeps them for each key, and
 * with that known the graph shows more.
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
  // What was assumed is no more than the level itself, so nothing weaker is refuted.
  const type = level === 'strict-serializable' ? 'PL-SS-cycle-exists' : `${level}-cycle-exists`;
  return { verdict: 'invalid', anomaly: { ...found, type } };
}
