/** What led to an anomaly of a contract: operations with their requests, faults, and what the nodes were. */
import { type Interval, injectedFaults } from '../../harness/core/measure/phases.ts';
import { wasServed } from '../../harness/core/measure/stub-traffic.ts';
import type { Call, Completion, History, Operation } from '../../harness/core/model/types.ts';
import type { Anomaly } from '../../harness/core/model/verdict.ts';
import { groupBy } from '../../harness/core/util/groups.ts';
import { transactionText } from '../gist.ts';
import { faultText, requestText } from '../text.ts';
import { nodeLanes } from '../timeline/node-lanes.ts';
import { chooseOperations } from './operations.ts';
import { namesIn, namesOf, noRequestText, type Request, requestsOf } from './requests.ts';
import { outcomeText, subjectsOf } from './results.ts';

export interface Entry extends Interval {
  readonly kind: 'operation' | 'request' | 'fault' | 'node';
  /** `write k1 5` */
  readonly text: string;
  /** What it has in common with others of its sort: `write`. */
  readonly sort: string;
  readonly result?: string;
  readonly outcome?: Completion['type'];
  readonly operation?: Operation;
  /** The node that got the operation, or that sent the request. */
  readonly node?: string;
  readonly isWrong?: boolean;
  /** It gets a row of its own. */
  readonly isSingle?: boolean;
  /** The requests that it made. */
  readonly children?: readonly Entry[];
}

const maxNames = 3;
const anomaliesOfLeaders = ['split-brain', 'election-storm'];

/** In order of their start. */
export function entriesOf(history: History, anomaly: Anomaly): Entry[] {
  const { operations, wrong, single } = chooseOperations(history, anomaly);
  const window = windowOf(history, anomaly, operations);
  const requests = requestsOf(history, operations, window);
  const bySender = groupBy(requests, (request) => soleSenderOf(request, operations));
  const senders = new Set(requests.flatMap((request) => request.senders));
  const noRequest = noRequestText(history);
  const isAboutLeaders = anomaliesOfLeaders.includes(anomaly.name);
  const subjects = subjectsOf(anomaly, operations);
  const ofOperations = operations.map((operation): Entry => {
    const isForStub = operation.action === 'call' || namesOf(operation).length > 0;
    const isSilent = noRequest !== undefined && !senders.has(operation) && isForStub;
    const action = calledFunctionOf(operation);
    const transaction = transactionText(operation);
    const outcome = transaction === undefined ? outcomeText(operation, subjects) : 'ok';
    return {
      kind: 'operation',
      ...intervalOf(operation, history),
      text: transaction ?? requestText({ ...operation, action }),
      sort: action,
      result: `${outcome}${isSilent ? `; ${noRequest}` : ''}`,
      outcome: operation.completion.type,
      operation,
      node: operation.node,
      isWrong: !isAboutLeaders && wrong.includes(operation),
      isSingle: single.includes(operation),
      children: withWrongRequest(throughServices(bySender.get(operation) ?? [], operation, history), anomaly),
    };
  });
  const faulted = new Set(history.faults.flatMap(({ what }) => namesIn(what)));
  const unowned = (bySender.get(undefined) ?? []).map((request) =>
    requestEntry(request, history, contentOf(request, faulted)),
  );
  const end = Math.max(window.to, requests.at(-1)?.startedAt ?? 0);
  const names = new Set([...operations.flatMap(namesOf), ...requests.flatMap((request) => request.names)]);
  const nodes = nodeEntries(history, window).map((entry) => ({ ...entry, isWrong: isAboutLeaders }));
  return [...faultEntries(history, names, { ...window, to: end }), ...nodes, ...ofOperations, ...unowned].sort(
    (a, b) => a.from - b.from,
  );
}

/** A contract's history has a call of `delete` as a write of null. */
const calledFunctionOf = ({ action, input }: Operation): string =>
  action === 'write' && input === null ? 'delete' : action;

/** An anomaly that is dated at the start of one request, as an early retry is, is about that request. */
function withWrongRequest(requests: readonly Entry[], { at }: Anomaly): readonly Entry[] {
  const [wrong, another] = requests.filter(({ from }) => from === at);
  if (another !== undefined) return requests;
  return requests.map((entry) => (entry === wrong ? { ...entry, isWrong: true, isSingle: true } : entry));
}

/** Undefined for a batch, and if several operations may have made the request. It then gets a row beside them. */
function soleSenderOf({ senders, names }: Request, shown: readonly Operation[]): Operation | undefined {
  if (senders.length !== 1 || names.length > 1) return undefined;
  return shown.find((operation) => operation === senders[0]);
}

const intervalOf = ({ calledAt, returnedAt }: Operation, { endedAt }: History): Interval => ({
  from: calledAt,
  to: returnedAt ?? endedAt,
});

function windowOf(history: History, { at, since }: Anomaly, operations: readonly Operation[]): Interval {
  if (operations.length === 0) return { from: since ?? 0, to: at ?? history.endedAt };
  const intervals = operations.map((operation) => intervalOf(operation, history));
  return {
    from: Math.min(since ?? Infinity, ...intervals.map(({ from }) => from)),
    to: Math.max(at ?? 0, ...intervals.map(({ to }) => to)),
  };
}

/** A long list gets cut off, so it starts with the keys that a fault was aimed at. */
function contentOf({ path, names }: Request, faulted: ReadonlySet<string>): string {
  if (names.length === 0 || namesIn(path).length > 0) return '';
  if (names.length <= maxNames) return ` with ${names.join(' ')}`;
  const sorted = names.toSorted((a, b) => Number(faulted.has(b)) - Number(faulted.has(a)));
  return ` with ${names.length} keys: ${sorted.join(' ')}`;
}

const endings = { closed: 'connection closed', abandoned: 'the caller gave up', open: 'no answer' };

/** @param remark follows its path, unless the request is shown together with others */
function requestEntry(request: Request, { endedAt: end }: History, remark: string): Entry {
  const { from, host, method, path, startedAt, endedAt = end, outcome = 'open' } = request;
  return {
    kind: 'request',
    node: from,
    from: startedAt,
    to: endedAt,
    text: `${host} ${method} ${path}${remark}`,
    sort: `${host} ${method} ${namesIn(path).length > 0 ? '/…' : path}`,
    result: typeof outcome === 'number' ? `HTTP ${outcome}` : endings[outcome],
    outcome: wasServed(request) ? 'ok' : 'fail',
  };
}

/** Puts each request under the call to the service that sent it, which shows retries at two layers as 3 × 3. */
function throughServices(requests: readonly Request[], operation: Operation, history: History): Entry[] {
  if (requests.length === 0) return [];
  const keys = [...new Set(requests.flatMap(({ key }) => key ?? []))];
  const entryOf = (request: Request): Entry => {
    const hasOwnKey = keys.length > 1 && request.key !== undefined;
    return requestEntry(request, history, hasOwnKey ? `, idempotency key ${keys.indexOf(request.key) + 1}` : '');
  };
  const { from, to } = intervalOf(operation, history);
  const calls = (history.calls ?? []).filter(({ sentAt, isToStub }) => !isToStub && from <= sentAt && sentAt <= to);
  const callOf = (request: Request): Call | undefined =>
    calls
      .filter((call) => call.to === request.from && call.sentAt <= request.startedAt)
      .filter((call) => (call.answeredAt ?? Infinity) >= request.startedAt)
      .filter((call) => request.names.every((name) => call.request.includes(name)))
      .sort((a, b) => b.sentAt - a.sentAt)[0];
  return [...groupBy(requests, callOf)].flatMap(([call, own]) =>
    call === undefined ? own.map(entryOf) : [callEntry(call, own.map(entryOf))],
  );
}

function callEntry({ from, to, label, sentAt, answeredAt, reply, isError }: Call, children: readonly Entry[]): Entry {
  const text = `${to} ${label}`;
  return {
    kind: 'request',
    node: from,
    from: sentAt,
    to: answeredAt ?? children.at(-1)?.to ?? sentAt,
    text,
    sort: text,
    result: reply?.split('\n')[0] ?? endings.open,
    outcome: reply === undefined || isError ? 'fail' : 'ok',
    children,
  };
}

/** The faults during the window, or else the last one before it. A fault on other keys has no part in it. */
function faultEntries(history: History, shown: ReadonlySet<string>, window: Interval): Entry[] {
  const begun = injectedFaults(history).filter(({ from, what, options }) => {
    // This hook only reads a counter.
    if (options.action === 'divergences') return false;
    const names = namesIn(what);
    return from < window.to && (names.length === 0 || names.some((name) => shown.has(name)));
  });
  const during = begun.filter(({ until = Infinity }) => until > window.from);
  return (during.length > 0 ? during : begun.slice(-1)).map((fault) => ({
    kind: 'fault',
    from: fault.from,
    to: fault.until ?? history.endedAt,
    text: faultText(fault),
    sort: fault.nemesis,
  }));
}

/** Who was leader, and who crashed. Kills and pauses are among the faults. */
const nodeEntries = (history: History, window: Interval): Entry[] =>
  nodeLanes(history).flatMap(({ node, spans }) =>
    spans
      .filter(({ kind, isCrash }) => kind === 'leads' || isCrash)
      .filter(({ from, to }) => from <= window.to && to >= window.from)
      .map(({ kind, from, to, label }) => ({
        kind: 'node' as const,
        from,
        to,
        text: `${node}: ${label}`,
        sort: `${node}: ${kind === 'leads' ? 'leader' : 'down'}`,
      })),
  );
