/**
 * One run as a page holds it: its verdicts, its script, and at most `historyCap` of its operations, those around the
 * evidence; how many are left out is part of it.
 *
 * Of those left out the page still knows when they were called, when they returned and how. Rates counted
 * from a part would tell of a system that stood still.
 */

import { type Outcome, recoveriesOf } from '../harness/core/measure/series.ts';
import type { FlawFinding, RunResult } from '../harness/core/model/finding.ts';
import type { Flaw } from '../harness/core/model/target.ts';
import type { History, Nanos, NodeId, Operation, WorldKind } from '../harness/core/model/types.ts';
import type { Anomaly, Validity } from '../harness/core/model/verdict.ts';
import { defined } from '../harness/core/util/defined.ts';
import { seedText } from '../harness/core/util/random.ts';
import { mainAnomaly, type Summary, summarize } from './summary.ts';
import { hasVariants, type Shown, sentence, visible } from './text.ts';

export const historyCap = 10_000;
const observationCap = 5_000;

export interface RunPage {
  readonly twin: Shown;
  /** `buggy run` or `fixed run`; just `run` if there are no variants. */
  readonly name: string;
  readonly seed: string;
  readonly valid: Validity;
  readonly verdicts: readonly {
    readonly checker: string;
    readonly valid: Validity;
    readonly summary: string;
    readonly anomalies: readonly Anomaly[];
    readonly details?: string;
  }[];
  /** The one that the script tells. */
  readonly anomaly?: Anomaly;
  /** The invariant that was broken before anybody could notice: the cause, where the anomaly is the effect. */
  readonly cause?: Anomaly;
  readonly signal?: { readonly at: Nanos; readonly because: string };
  readonly doubts: readonly string[];
  readonly replay: string;
  readonly file?: string;
  /** What its nodes wrote: files, by node. */
  readonly logs?: Readonly<Record<string, string>>;
  readonly hash?: string;
  /** Operations are the shown ones; an operation's place in the list is not its index. */
  readonly history?: History;
  /** Of every operation, to the microsecond; absent where `history` has them all. */
  readonly outcomes?: readonly Outcome[];
  readonly totals: { readonly operations: number; readonly observations: number; readonly messages: number };
  readonly summary?: Summary;
}

/** @param like a script of another run of the same seed, whose operations and faults are told here too. */
export function runPage(
  result: RunResult,
  twin: Shown,
  flaw: FlawFinding,
  replay: string,
  like: Summary | undefined,
): RunPage {
  const anomaly = anomalyOf(result, flaw);
  const { history } = result;
  const summary = history === undefined ? undefined : summarize(history, anomaly, like);
  return {
    twin,
    name: nameOf(twin, flaw.flaw, history?.header.world ?? 'sim'),
    seed: seedText(result.seed),
    valid: result.valid,
    verdicts: result.verdicts.map(({ checker, valid, summary, anomalies, details }) => ({
      checker,
      valid,
      summary: visible(summary),
      anomalies: anomalies.slice(0, 50).map(readable),
      ...(details === undefined ? {} : { details: JSON.stringify(details, null, 2).slice(0, 20_000) }),
    })),
    ...(anomaly === undefined ? {} : { anomaly: readable(anomaly) }),
    ...causeOf(result, anomaly),
    ...defined({ signal: result.signal }),
    doubts: result.doubts.map(visible),
    replay,
    ...defined({ file: result.file, logs: result.logs, hash: result.hash }),
    ...(history === undefined || summary === undefined ? {} : { history: capped(history, summary, anomaly), summary }),
    ...(history === undefined || history.operations.length <= historyCap
      ? {}
      : { outcomes: history.operations.map(outcomeOf) }),
    totals: {
      operations: history?.operations.length ?? result.operations,
      observations: history?.observations.length ?? 0,
      messages: history?.messages.length ?? 0,
    },
  };
}

function nameOf(shown: Shown, flaw: Flaw, world: WorldKind): string {
  if (shown === 'shrunk') return 'shrunk run';
  if (flaw.sabotage !== undefined) return shown === 'flawed' ? 'sabotaged run' : 'normal run';
  if (!hasVariants(flaw, world)) return 'run';
  return shown === 'flawed' ? 'buggy run' : 'fixed run';
}

/** Keeps the operations around the evidence, and all that the script, the counterexample and the cycle name. */
function capped(history: History, summary: Summary, anomaly: Anomaly | undefined): History {
  const observations = thinned(history.observations);
  const { operations } = history;
  if (operations.length <= historyCap) return { ...history, observations, messages: [] };
  const middle = summary.operations[Math.floor(summary.operations.length / 2)] ?? 0;
  const first = Math.max(0, Math.min(operations.length - historyCap, middle - Math.floor(historyCap / 2)));
  const named = new Set([
    ...summary.operations,
    ...(anomaly?.counterexample?.stations.slice(-200).map(({ operation }) => operation) ?? []),
    ...(anomaly?.cycle?.map(({ from }) => from) ?? []),
  ]);
  const kept = operations.filter(({ index }) => (index >= first && index < first + historyCap) || named.has(index));
  return { ...history, operations: kept, observations, messages: [] };
}

/** Of each node every so many, so that what is left reaches to the end of the run. */
function thinned(observations: History['observations']): History['observations'] {
  const every = Math.ceil(observations.length / observationCap);
  if (every <= 1) return observations;
  const seen = new Map<NodeId, number>();
  return observations.filter(({ node }) => {
    const place = seen.get(node) ?? 0;
    seen.set(node, place + 1);
    return place % every === 0;
  });
}

function outcomeOf({ calledAt, returnedAt, completion: { type } }: Operation): Outcome {
  const rounded = (at: Nanos): Nanos => Math.round(at / 1_000) * 1_000;
  return {
    calledAt: rounded(calledAt),
    ...(returnedAt === undefined ? {} : { returnedAt: rounded(returnedAt) }),
    completion: { type },
  };
}

/** The first broken invariant, where it is not the anomaly itself. */
function causeOf({ verdicts }: RunResult, anomaly: Anomaly | undefined): Pick<RunPage, 'cause'> {
  const broken = verdicts.find(({ checker }) => checker === 'invariants')?.anomalies ?? [];
  const [cause] = broken.toSorted((a, b) => (a.at ?? 0) - (b.at ?? 0));
  return cause === undefined || cause === anomaly ? {} : { cause: readable(cause) };
}

const readable = (anomaly: Anomaly): Anomaly => ({ ...anomaly, because: sentence(anomaly.because) });

export const anomalyOf = (run: RunResult | undefined, flaw: FlawFinding): Anomaly | undefined =>
  run === undefined
    ? undefined
    : mainAnomaly(
        run.verdicts.flatMap(({ anomalies }) => anomalies),
        flaw.flaw.expect,
      );

/** Of all operations of the run, also of those that the page leaves out. */
export const outcomesOf = ({ outcomes, history }: RunPage): readonly Outcome[] => outcomes ?? history?.operations ?? [];

/** Worked out once for each run or history: a page is drawn many times, and has tens of thousands of operations. */
function once<K extends object, V>(work: (key: K) => V): (key: K) => V {
  const known = new WeakMap<K, V>();
  return (key) => {
    const before = known.get(key);
    if (before !== undefined) return before;
    const value = work(key);
    known.set(key, value);
    return value;
  };
}

/** By index, whatever the page left out. */
export const operationsByIndex = (history: History | undefined): ReadonlyMap<number, Operation> =>
  history === undefined ? new Map() : indexed(history);

const indexed = once(
  ({ operations }: History): ReadonlyMap<number, Operation> =>
    new Map(operations.map((operation) => [operation.index, operation])),
);

/** How long each fault affected the clients. The wait for the final reads is not an outage, so only the load counts. */
export const recoveriesIn = once((run: RunPage) => {
  if (run.history === undefined) return [];
  const endedAt = run.history.header.load?.duration ?? run.history.endedAt;
  const load = outcomesOf(run).filter(({ calledAt }) => calledAt <= endedAt);
  return recoveriesOf(load, { faults: run.history.faults, endedAt });
});
