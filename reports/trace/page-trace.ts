/** Builds the trace of a page from a run's trace file and the calls in its history, within the page's size limits. */

import { type Interval, injectedFaults } from '../../harness/core/measure/phases.ts';
import { type Call, type History, missingCallsNote, type Operation } from '../../harness/core/model/types.ts';
import {
  distanceTo,
  recordOverhead,
  sizeOfLine,
  sizeOfRequest,
  totalSize,
  withinBudget,
} from '../../harness/core/trace/budget.ts';
import type { LogLine, Trace } from '../../harness/core/trace/trace.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { mapRuns } from '../../targets/catalogue/map-runs.ts';
import type { Finding, RunResult, SuiteResult, TestResult } from '../../targets/catalogue/results.ts';
import { type FindingPage, findingPage, sectionsOf } from '../finding-page.ts';
import { runOf } from '../model.ts';
import { type MissingCalls, operationsByIndex, type PageTrace, type RunPage } from '../run-page.ts';
import { type Attribution, createAttribution, groupBy, groupTransactions, type Link } from './attribution.ts';
import { raceOf } from './competing.ts';
import { noTrace, readTrace, type Stored, withMasked } from './stored.ts';

/** The characters of each kind that a page holds of one run. They compress to about a tenth. */
const pageLimits = { requests: 3_000_000, calls: 6_000_000, logs: 3_000_000 };
/** The number of operations of anomalies whose records are kept first. */
const maxSubjects = 20;
/** The number of other requests that a request is compared with. */
const maxPeers = 20;

/**
 * A finding's page, with a trace for each run that has a trace file or calls.
 *
 * @param folder the run's folder
 */
export function tracedPage(finding: Finding, suite: SuiteResult, folder?: string, limits = pageLimits): FindingPage {
  const traces = new Map<RunResult | undefined, Stored>();
  const load = (run: RunResult | undefined): RunResult | undefined => {
    if (run?.history === undefined) return run;
    const stored = readTrace(run, folder);
    if (stored === undefined && run.history.calls === undefined) return run;
    const loaded = { ...run, history: withMasked(run.history, stored?.trace) };
    traces.set(loaded, stored ?? { trace: noTrace });
    return loaded;
  };
  const loaded = mapRuns(finding, (run) => load(run) ?? run);
  const sections = sectionsOf(loaded);
  const page = findingPage(loaded, suite);
  const flaws = page.flaws.map((flaw, position) => {
    const traced = (variant: 'buggy' | 'fixed'): RunPage | undefined => {
      const [run, result] = [flaw[variant], runOf(sections[position] as TestResult, variant)];
      const stored = traces.get(result);
      return run && stored && result?.history && withTrace(run, pageTrace(result.history, stored, run, limits));
    };
    return { ...flaw, ...defined({ buggy: traced('buggy'), fixed: traced('fixed') }) };
  });
  return { ...page, flaws };
}

/** Also adds the competing write to the excerpt. */
function withTrace(run: RunPage, trace: PageTrace): RunPage {
  const { summary } = run;
  const competing = operationsByIndex(run.history).get(trace.race?.competing.operation ?? -1);
  if (summary === undefined || competing === undefined) return { ...run, trace };
  const operations = [...new Set([...summary.operations, competing.index])].sort((a, b) => a - b);
  return { ...run, trace, summary: { ...summary, operations, from: Math.min(summary.from, competing.calledAt) } };
}

function pageTrace(history: History, { trace, problem }: Stored, page: RunPage, limits: typeof pageLimits): PageTrace {
  const calls = groupTransactions(history.calls ?? []);
  const attribute = createAttribution(history, { ...trace, calls });
  const notes = history.events.flatMap(({ name, data }) => (name === missingCallsNote ? [String(data)] : []));

  const subjects = subjectsOf(page, history).slice(0, maxSubjects).map(attribute);
  const race = raceOf(page, history, trace.requests, attribute);
  const competitors = race === undefined ? [] : [attribute(history.operations[race.competing.operation] as Operation)];
  const related = new Set([...subjects, ...competitors].flatMap(({ links }) => [...links.keys()]));
  const attempts = [...subjects, ...competitors].flatMap((subject) => subject.attempts);
  const indices = new Set(attempts.map(({ index }) => index));
  const focus: Interval[] = [
    ...attempts.map(({ calledAt, returnedAt = calledAt }) => ({ from: calledAt, to: returnedAt })),
    ...injectedFaults(history).flatMap(({ from, until = from }) => [from, until].map((at) => ({ from: at, to: at }))),
  ];
  const onPage = new Set(page.history?.operations.map(({ index }) => index));

  const keptRequests = withinBudget(
    trace.requests.filter(({ operation }) => onPage.has(operation)),
    {
      kind: 'request',
      limit: limits.requests,
      sizeOf: sizeOfRequest,
      timeOf: ({ at }) => at,
      rankOf: ({ operation, at }) => (indices.has(operation) ? -1 : distanceTo(focus, at)),
    },
  );
  const keptCalls = withinBudget(calls, {
    kind: 'call',
    limit: limits.calls,
    sizeOf: ({ request, reply = '' }) => request.length + reply.length + 3 * recordOverhead,
    timeOf: ({ sentAt }) => sentAt,
    rankOf: (call) => (related.has(call) ? -1 : distanceTo(focus, call.sentAt)),
  });
  const keptLogs = shareAmongNodes(trace.logs, limits.logs, (line) =>
    related.has(line) ? -1 : distanceTo(focus, line.at),
  );
  return {
    services: trace.services,
    requests: keptRequests.kept,
    calls: keptCalls.kept,
    logs: keptLogs.flatMap(({ kept }) => kept).sort((a, b) => a.at - b.at),
    omissions: [trace, keptRequests, keptCalls, ...keptLogs].flatMap(({ omissions }) => omissions),
    problems: [...(problem === undefined ? [] : [problem]), ...notes],
    // A call that was not recorded would look like one that was not made. A comparison says what is missing by itself.
    missing:
      notes.length > 0 || page.anomaly?.comparison ? [] : missingCalls(subjects, history, attribute, trace.services),
    ...defined({ race, start: page.anomaly === undefined ? undefined : startOf(subjects[0], page) }),
  };
}

/** The operations of the anomalies, the headline's first. Requests come before the reads that only revealed their fate. */
function subjectsOf({ anomaly, verdicts }: RunPage, { operations }: History): Operation[] {
  const anomalies = [...(anomaly === undefined ? [] : [anomaly]), ...verdicts.flatMap((verdict) => verdict.anomalies)];
  const ordered = anomalies.flatMap(({ operations: indices, counterexample }) => {
    const blocked = counterexample?.blocked.map(({ operation }) => operation) ?? [];
    const proof = [...blocked, ...indices.slice(0, maxSubjects)].flatMap((index) => operations[index] ?? []);
    return [...proof.filter(({ key }) => key !== undefined), ...proof];
  });
  return [...new Set(ordered)];
}

/** The cause is usually in the attempt that was cut off, not in the one that was accepted. */
function startOf(subject: Attribution | undefined, { history, waterfall }: RunPage): number | undefined {
  const shown = new Set(history?.operations.map(({ index }) => index));
  const wrong = waterfall?.rows.find(({ isWrong }) => isWrong)?.operation;
  if (wrong !== undefined && shown.has(wrong)) return wrong;
  const attempts = subject?.attempts.filter(({ index }) => shown.has(index)) ?? [];
  return (attempts.find(({ completion }) => completion.type === 'info') ?? attempts[0])?.index;
}

/** Gives each container an equal share, so that a verbose one cannot crowd out the others. What one leaves goes to the rest. */
export function shareAmongNodes(logs: readonly LogLine[], total: number, rankOf: (line: LogLine) => number) {
  const nodes = [...groupBy(logs, ({ node }) => node).values()]
    .map((lines) => ({ lines, size: totalSize(lines, sizeOfLine) }))
    .sort((a, b) => a.size - b.size);
  let left = total;
  return nodes.map(({ lines, size }, position) => {
    const limit = left / (nodes.length - position);
    left -= Math.min(size, limit);
    return withinBudget(lines, { kind: 'log line', limit, sizeOf: sizeOfLine, timeOf: ({ at }) => at, rankOf });
  });
}

/** The cause of a lost effect is a call that never happened, which no list of calls shows. */
function missingCalls(
  subjects: readonly Attribution[],
  { operations }: History,
  attribute: (operation: Operation) => Attribution,
  services: Trace['services'],
): MissingCalls[] {
  const nameOf = ({ from, to, label }: Call): string => `${services[from] ?? from} → ${services[to] ?? to}: ${label}`;
  const namesOf = ({ links }: Attribution, accepted: readonly Link['by'][]): ReadonlySet<string> => {
    const calls = [...links].flatMap(([record, { by }]) =>
      'label' in record && record.answeredAt !== undefined && accepted.includes(by) ? [record] : [],
    );
    return new Set(calls.sort((a, b) => a.sentAt - b.sentAt).map(nameOf));
  };
  const suspects = new Set(subjects.map(({ attempts }) => attempts[0]?.key));
  const accepted = operations.filter(
    ({ key, completion }) => key !== undefined && !suspects.has(key) && completion.type === 'ok',
  );
  const peersByAction = new Map<string, readonly ReadonlySet<string>[]>();
  const peersOf = (action: string): readonly ReadonlySet<string>[] => {
    const all = [...new Map(accepted.filter((one) => one.action === action).map((one) => [one.key, one])).values()];
    const every = Math.ceil(all.length / maxPeers);
    return all.filter((_, position) => position % every === 0).map((peer) => namesOf(attribute(peer), ['key', 'id']));
  };
  return subjects.flatMap((subject) => {
    const { attempts } = subject;
    const { action, key } = attempts[0] as Operation;
    if (key === undefined || !attempts.some(({ completion }) => completion.type === 'ok')) return [];
    const peers = peersByAction.get(action) ?? peersOf(action);
    peersByAction.set(action, peers);
    const own = namesOf(subject, ['key', 'id', 'transaction']);
    const calls = [...new Set(peers.flatMap((names) => [...names]))].filter(
      (name) => !own.has(name) && peers.filter((names) => names.has(name)).length >= Math.max(3, 0.75 * peers.length),
    );
    return calls.length === 0 ? [] : [{ operations: attempts.map(({ index }) => index), calls }];
  });
}
