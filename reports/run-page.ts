/**
 * The data of one run in an HTML page: its verdicts, its excerpt, and at most `historyCap` operations around the evidence.
 *
 * The times and outcomes of omitted operations are kept, because rates computed without them would look like an outage.
 */

import { counted } from '../harness/core/measure/format.ts';
import type { Outcome } from '../harness/core/measure/series.ts';
import type { History, Json, Nanos, NodeId, Observation, Operation } from '../harness/core/model/types.ts';
import type { Anomaly, Validity } from '../harness/core/model/verdict.ts';
import { showsFailure } from '../harness/core/search/failures.ts';
import { isOfNodes } from '../harness/core/test/anomalies.ts';
import { mostRelevant, unacceptedIn } from '../harness/core/test/known.ts';
import type { Trace } from '../harness/core/trace/trace.ts';
import { defined } from '../harness/core/util/defined.ts';
import { groupsOf } from '../harness/core/util/groups.ts';
import { memoized } from '../harness/core/util/memoized.ts';
import { seedText } from '../harness/core/util/random.ts';
import type { RunResult, TestResult } from '../targets/catalogue/results.ts';
import { outageLines } from './outage.ts';
import { mainAnomaly, type Summary, summarize } from './summary.ts';
import { type Shown, sentence, visible } from './text.ts';
import { withExitCauses } from './timeline/exit-causes.ts';
import type { Records } from './trace/attribution.ts';
import type { Race } from './trace/competing.ts';
import type { Waterfall } from './waterfall/rows.ts';

export const historyCap = 10_000;
/** Limits the further anomalies of a page, because a user's checker may give each a name of its own. Elle stays below this. */
const maxOthers = 30;
const observationCap = 5_000;
/** Characters of inputs and outputs. Small ones do not count towards the total. */
const valueCaps = { small: 1_000, one: 200_000, total: 20_000_000 };
/** The limits for a run on an abridged page. */
const abridgedCaps = { operations: 300, observations: 200 };

export interface RunPage {
  readonly variant: Shown;
  /** `buggy run` or `fixed run`; just `run` if there are no variants. */
  readonly name: string;
  readonly seed: string;
  readonly valid: Validity;
  readonly verdicts: readonly {
    readonly checker: string;
    readonly valid: Validity;
    readonly isSkipped?: true;
    readonly summary: string;
    readonly anomalies: readonly Anomaly[];
    readonly details?: string;
  }[];
  /** The anomaly that the excerpt shows. */
  readonly anomaly?: Anomaly;
  /** That anomaly is about the nodes. */
  readonly hasOnlyValidOperations?: true;
  /** The broken invariant that caused the anomaly, before clients could observe it. */
  readonly cause?: Anomaly;
  readonly signal?: { readonly at: Nanos; readonly because: string };
  readonly inconclusiveReasons: readonly string[];
  readonly replay: string;
  /** The stored history, which may be compressed. */
  readonly file?: string;
  /** The history was not stored, because the replay command regenerates it. */
  readonly omitted?: true;
  /** Paths of the log files, by node. */
  readonly logs?: Readonly<Record<string, string>>;
  readonly hash?: string;
  /** Has only the operations on the page, so an operation's position in the list may differ from its index. */
  readonly history?: History;
  /** Times (to the microsecond) and outcomes of all operations. Absent if `history` is complete. */
  readonly outcomes?: readonly Outcome[];
  readonly totals: { readonly operations: number; readonly observations: number; readonly messages: number };
  readonly summary?: Summary;
  /** For a violation of a contract. It is drawn in place of the excerpt. */
  readonly waterfall?: Waterfall;
  /** For an outage: the states of the nodes, as lines. */
  readonly states?: readonly string[];
  /** One for each other kind of anomaly in the run. */
  readonly others?: readonly OtherAnomaly[];
  readonly trace?: PageTrace;
}

export interface OtherAnomaly
  extends Required<Pick<RunPage, 'anomaly' | 'summary' | 'states'>>,
    Pick<RunPage, 'waterfall'> {}

/** The requests, calls and log lines that a page holds of a run. */
export interface PageTrace extends Records, Pick<Trace, 'services' | 'omissions'> {
  /** Why records are missing, apart from the size limits of the trace. */
  readonly problems: readonly string[];
  readonly missing: readonly MissingCalls[];
  /** If the headline is a lost effect: its write, and the one that competed with it. */
  readonly race?: Race;
  /** The operation that the headline links to. */
  readonly start?: number;
}

/** Calls that most accepted requests of an action completed, but a request in an anomaly did not. */
export interface MissingCalls {
  /** The request's attempts. */
  readonly operations: readonly number[];
  /** Such as `api → redis: LPUSH`. */
  readonly calls: readonly string[];
}

/** @param like the excerpt of another run with the same seed, for comparison. */
export function runPage(
  result: RunResult,
  variant: Shown,
  tested: TestResult,
  replay: string,
  like: Summary | undefined,
): RunPage {
  const anomaly = anomalyOf(result, tested);
  const history = result.history && withExitCauses(result.history);
  const summary = history === undefined ? undefined : summarize(history, anomaly, like);
  const others = othersOf(result, tested, anomaly);
  return {
    variant,
    name: nameOf(variant, tested),
    seed: seedText(result.seed),
    valid: result.valid,
    verdicts: result.verdicts.map(({ checker, valid, abstained, summary, anomalies, details }) => ({
      checker,
      valid,
      ...defined({ isSkipped: abstained }),
      summary: visible(summary),
      anomalies: anomalies.slice(0, 50).map(readable),
      ...(details === undefined ? {} : { details: JSON.stringify(details, null, 2).slice(0, 20_000) }),
    })),
    ...(anomaly === undefined ? {} : { anomaly: readable(anomaly) }),
    ...(anomaly && isOfNodes(anomaly.name) && { hasOnlyValidOperations: true }),
    ...causeOf(result, anomaly),
    ...defined({ signal: result.signal }),
    inconclusiveReasons: result.doubts.map(visible),
    replay,
    ...defined({ file: result.file ?? result.compressedFile, logs: result.logs, hash: result.hash }),
    ...(result.omittedFile === undefined ? {} : { omitted: true }),
    ...(history === undefined || summary === undefined
      ? {}
      : { history: withoutLargeValues(capped(history, [{ summary, anomaly }, ...others]), summary), summary }),
    states: outageLines(history, anomaly),
    others,
    ...(history === undefined || history.operations.length <= historyCap
      ? {}
      : { outcomes: history.operations.map(outcomeOf) }),
    totals: {
      operations: history?.operations.length ?? result.operations,
      observations: history?.observations.length ?? 0,
      messages: result.omittedFile === undefined ? (history?.messages.length ?? 0) : 0,
    },
  };
}

/** Picks the first anomaly of each other name. A test of points and a search have a section for each failure instead. */
function othersOf(
  { history, verdicts }: RunResult,
  { sweep, search }: TestResult,
  main: Anomaly | undefined,
): OtherAnomaly[] {
  if (history === undefined || (sweep ?? search) !== undefined) return [];
  const others = verdicts.flatMap(({ anomalies }) => anomalies).filter(({ name }) => name !== main?.name);
  return groupsOf(others, ({ name }) => name)
    .slice(0, maxOthers)
    .map(([anomaly]) => ({
      anomaly: readable(anomaly),
      summary: summarize(history, anomaly),
      states: outageLines(history, anomaly),
    }));
}

function nameOf(shown: Shown, { test, buggy }: TestResult): string {
  if (shown === 'shrunk') return 'shrunk run';
  if (test.flaw?.sabotage !== undefined) return shown === 'buggy' ? 'sabotaged run' : 'normal run';
  if (buggy === undefined) return 'run';
  return shown === 'buggy' ? 'buggy run' : 'fixed run';
}

/** Drops what the pictures of a run do not need: most operations away from the evidence, and most samples of the nodes. */
export function abridged(run: RunPage): RunPage {
  const { history, summary, anomaly } = run;
  if (history === undefined || summary === undefined) return run;
  const kept = capped(history, [{ summary, anomaly }], abridgedCaps);
  const observations = kept.observations.map((observation) => ({ ...observation, state: null }));
  const isWhole = kept.operations.length === run.totals.operations;
  const outcomes = run.outcomes ?? (isWhole ? undefined : history.operations.map(outcomeOf));
  return { ...run, others: [], history: { ...kept, observations }, ...defined({ outcomes }) };
}

interface Excerpt {
  readonly summary: Summary;
  readonly anomaly: Anomaly | undefined;
}

/** Keeps the operations around the first excerpt and those that any excerpt, counterexample or cycle refers to. */
function capped(
  { calls: _, ...history }: History,
  excerpts: readonly [Excerpt, ...Excerpt[]],
  caps = { operations: historyCap, observations: observationCap },
): History {
  const observations = thinned(history.observations, caps.observations);
  const { operations } = history;
  const cap = caps.operations;
  if (operations.length <= cap) return { ...history, observations, messages: [] };
  const [{ summary }] = excerpts;
  const middle = summary.operations[Math.floor(summary.operations.length / 2)] ?? 0;
  const first = Math.max(0, Math.min(summary.totals.operations - cap, middle - Math.floor(cap / 2)));
  const named = new Set(
    excerpts.flatMap(({ summary, anomaly }) => [
      ...summary.operations,
      ...(anomaly?.counterexample?.stations.slice(-200).map(({ operation }) => operation) ?? []),
      ...(anomaly?.cycle?.map(({ from }) => from) ?? []),
    ]),
  );
  const kept = operations.filter(({ index }) => (index >= first && index < first + cap) || named.has(index));
  return { ...history, operations: kept, observations, messages: [] };
}

/** Replaces large inputs and outputs by their size. A shortened list would look as if it had lost elements. */
function withoutLargeValues(history: History, summary: Summary): History {
  let left = valueCaps.total;
  const operations = history.operations.map((operation): Operation => {
    const shown = (value: Json): Json => {
      if (value === null || typeof value === 'number') return value;
      const { length } = typeof value === 'string' ? value : (JSON.stringify(value) ?? '');
      if (length <= valueCaps.small) return value;
      if (length > valueCaps.one || (length > left && !summary.operations.includes(operation.index))) {
        const size = Array.isArray(value) ? counted(value.length, 'value') : counted(length, 'character');
        return `(${size}: see the history file)`;
      }
      left -= length;
      return value;
    };
    const { completion } = operation;
    const output = completion.output && shown(completion.output);
    const input = shown(operation.input);
    if (input === operation.input && output === completion.output) return operation;
    return { ...operation, input, completion: { ...completion, ...defined({ output }) } };
  });
  return { ...history, operations };
}

/** Keeps every Nth observation of each node, so that the samples still cover the whole run, and those around a change of leader. */
function thinned(observations: History['observations'], cap: number): History['observations'] {
  const every = Math.ceil(observations.length / cap);
  if (every <= 1) return observations;
  const latest = new Map<NodeId, { readonly position: number; readonly observation: Observation }>();
  const kept = new Set<Observation>();
  for (const observation of observations) {
    const before = latest.get(observation.node);
    const position = before === undefined ? 0 : before.position + 1;
    latest.set(observation.node, { position, observation });
    if (position % every === 0) kept.add(observation);
    if (before !== undefined && before.observation.leads?.term !== observation.leads?.term) {
      kept.add(before.observation).add(observation);
    }
  }
  return observations.filter((observation) => kept.has(observation));
}

function outcomeOf({ calledAt, returnedAt, completion: { type } }: Operation): Outcome {
  const rounded = (at: Nanos): Nanos => Math.round(at / 1_000) * 1_000;
  if (returnedAt === undefined) return { calledAt: rounded(calledAt), completion: { type } };
  return { calledAt: rounded(calledAt), returnedAt: rounded(returnedAt), completion: { type } };
}

/** The first broken invariant, unless it is the anomaly itself. */
function causeOf({ verdicts }: RunResult, anomaly: Anomaly | undefined): Pick<RunPage, 'cause'> {
  const broken = verdicts.find(({ checker }) => checker === 'invariants')?.anomalies ?? [];
  const [cause] = broken.toSorted((a, b) => (a.at ?? 0) - (b.at ?? 0));
  return cause === undefined || cause === anomaly ? {} : { cause: readable(cause) };
}

const readable = (anomaly: Anomaly): Anomaly => ({ ...anomaly, because: sentence(anomaly.because) });

export function anomalyOf(run: RunResult | undefined, { test, known, search }: TestResult): Anomaly | undefined {
  const expected = test.flaw?.expect ?? [];
  const all = run?.verdicts.flatMap(({ anomalies }) => anomalies) ?? [];
  const unaccepted = unacceptedIn(run, known);
  // One trial can be the example of several failures.
  const [failure] = search?.failures ?? [];
  const own = failure && mostRelevant(all, known).filter((anomaly) => showsFailure(anomaly, failure));
  if (failure && own?.length) return mainAnomaly(own, [failure.anomaly]);
  return mainAnomaly(unaccepted, expected) ?? mainAnomaly(all, expected);
}

/** The outcomes of all operations, including those omitted from the page. */
export const outcomesOf = ({ outcomes, history }: RunPage): readonly Outcome[] => outcomes ?? history?.operations ?? [];

/** The page's operations by their index in the full history. */
export const operationsByIndex = (history: History | undefined): ReadonlyMap<number, Operation> =>
  history === undefined ? new Map() : indexed(history);

/** A page renders many times and can have tens of thousands of operations. */
const indexed = memoized(
  ({ operations }: History): ReadonlyMap<number, Operation> =>
    new Map(operations.map((operation) => [operation.index, operation])),
);
