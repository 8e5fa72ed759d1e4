/** Merges requests, calls, log lines and faults into the rows of the trace, in order of time. The browser runs this code. */
import { type Interval, injectedFaults } from '../../harness/core/measure/phases.ts';
import type { Fault, History, Nanos, NodeEvent, NodeId, Operation } from '../../harness/core/model/types.ts';
import type { LogLine } from '../../harness/core/trace/trace.ts';
import type { PageTrace } from '../run-page.ts';
import { faultText, requestText, resultText } from '../text.ts';
import type { Attribution, GroupedCall, Link } from './attribution.ts';

export interface Row {
  readonly at: Nanos;
  readonly kind: 'operation' | 'call' | 'log' | 'fault' | 'event';
  /** The containers that it is about: for a call, the caller and the callee. */
  readonly nodes: readonly NodeId[];
  readonly text: string;
  readonly call?: GroupedCall;
  readonly line?: LogLine;
  readonly fault?: Fault;
  readonly link?: Link;
}

/** A service often logs a request just after it has responded. */
const afterResponse: Nanos = 20e6;
/** A fault soon after the last call may have destroyed that call's effect. */
const afterLastRecord: Nanos = 1e9;

const eventTexts: Readonly<Record<Exclude<NodeEvent['kind'], 'note'>, string>> = {
  started: 'started',
  stopped: 'stopped',
  killed: 'killed',
  'power-cut': 'lost power',
  paused: 'paused',
  resumed: 'resumed',
  crashed: 'crashed',
};

const byTime = (a: Row, b: Row): number => a.at - b.at;

/** Everything that the page holds of a run, except its operations. */
export function rowsOf(history: History, { calls, logs }: PageTrace): Row[] {
  const faults = injectedFaults(history).flatMap((fault): Row[] => {
    const { from, until, nodes } = fault;
    const text = faultText(fault).replaceAll('`', '');
    const injected: Row = { at: from, kind: 'fault', nodes, text: `Fault: ${text}`, fault };
    return until === undefined ? [injected] : [injected, { ...injected, at: until, text: `Healed: ${text}` }];
  });
  const events = history.events.flatMap(({ at, node, kind, name }): Row[] => {
    if (kind === 'note' || (kind === 'started' && at === 0)) return [];
    const text = `${node} ${kind === 'started' ? 'restarted' : eventTexts[kind]}${name === undefined ? '' : `: ${name}`}`;
    return [{ at, kind: 'event', nodes: [node], text }];
  });
  return [
    { at: 0, kind: 'event', nodes: [], text: 'The run began' } as const,
    ...calls.map((call): Row => {
      return { at: call.sentAt, kind: 'call', nodes: [call.from, call.to], text: call.request, call };
    }),
    ...logs.map((line): Row => ({ at: line.at, kind: 'log', nodes: [line.node], text: line.text, line })),
    ...faults,
    ...events,
  ].sort(byTime);
}

export const isMark = ({ kind }: Row): boolean => kind === 'fault' || kind === 'event';

/** A call or log line with no evidence that it belongs to the operation. */
export const isUnrelated = ({ kind, link }: Row): boolean => (kind === 'call' || kind === 'log') && link === undefined;

/** A log line that reports a failure. A field such as `"error":null` does not. */
export const isErrorLine = ({ kind, text }: Row): boolean =>
  kind === 'log' &&
  /\b(error|fail(ed|ure)|fatal|panic)\b(?!"?\s*[:=]\s*(null|false|0\b|""|<nil>))|exception\b/i.test(text);

export interface OperationRows {
  /** All rows of the run, with the operation's own and its links. */
  readonly all: readonly Row[];
  /** Its own rows, whatever happened during its attempts, and the faults around them. */
  readonly around: readonly Row[];
  /** From its first attempt to its last record. */
  readonly interval: Interval;
}

export function rowsAround(rows: readonly Row[], { attempts, links }: Attribution, endedAt: Nanos): OperationRows {
  const linked = rows.map((row) => {
    const link = links.get((row.call ?? row.line) as GroupedCall | LogLine);
    return link === undefined ? row : { ...row, link };
  });
  const all = [...attempts.flatMap(attemptRows), ...linked].sort(byTime);
  const isOwn = (row: Row): boolean => row.kind === 'operation' || row.link !== undefined;
  const interval = { from: attempts[0]?.calledAt ?? 0, to: all.findLast(isOwn)?.at ?? 0 };
  const isNear = (at: Nanos): boolean => at >= interval.from && at <= interval.to + afterLastRecord;
  const around = all.filter((row) => {
    const { at, fault } = row;
    if (isOwn(row)) return true;
    if (!isMark(row))
      return attempts.some(({ calledAt, returnedAt = endedAt }) => at >= calledAt && at <= returnedAt + afterResponse);
    const wasActive = fault?.from === at && at < interval.from && (fault.until ?? endedAt) >= interval.from;
    return wasActive || isNear(at);
  });
  return { all, around, interval };
}

function attemptRows(operation: Operation): Row[] {
  const { index, node, calledAt, returnedAt } = operation;
  const sent: Row = {
    at: calledAt,
    kind: 'operation',
    nodes: [node],
    text: `#${index} ${requestText(operation, 200)}`,
  };
  if (returnedAt === undefined) return [sent];
  return [sent, { ...sent, at: returnedAt, text: `#${index} ${resultText(operation, 200)}` }];
}
