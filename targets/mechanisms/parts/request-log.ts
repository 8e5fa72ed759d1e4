/**
 * The request log of a stub dependency, like the request journal of a mock server. Clients read it after the load, so a
 * checker can compare what they sent and received with what the dependency saw, without trusting the node in between.
 */
import type { Interval } from '../../../harness/core/measure/phases.ts';
import { milliseconds } from '../../../harness/core/model/define.ts';
import type { Environment, Node } from '../../../harness/core/model/node.ts';
import type { History, Invocation, Json, JsonObject, Nanos, NodeId } from '../../../harness/core/model/types.ts';
import { stallNote } from '../../../harness/core/model/types.ts';
import { field, numberField } from './fields.ts';

/** The operation that reads a node's log. */
export const readLog: Invocation = { action: 'read-log', input: null };

/** All nodes have started by then. Before that, a stub may lose a request without logging it. */
export const startUpTime: Nanos = milliseconds(100);

/** Times are from the stub's wall clock. */
type Entry = { caller: NodeId; body: Json; receivedAt: Nanos; answer?: Json; answeredAt?: Nanos };

/**
 * Creates a stub, with a log if the setting `logsRequests` is on. The stub must answer each message at most once, with the same
 * `id`. The log does not survive a restart.
 */
export function withRequestLog(
  environment: Environment,
  { logsRequests }: { readonly logsRequests: boolean },
  create: (environment: Environment) => Node,
): Node {
  if (!logsRequests) return create(environment);
  const { clock, network } = environment;
  const log: Entry[] = [];
  // Requests may share an id, so the node gets their position in the log instead.
  const send = (to: NodeId, answer: Json): void => {
    const position = numberField(answer, 'id', 0);
    const entry = log[position] as Entry;
    log[position] = { ...entry, answer, answeredAt: clock.now() };
    network.send(to, { ...(answer as JsonObject), id: field(entry.body, 'id') });
  };
  const node = create({ ...environment, network: { send } });
  return {
    ...node,
    onMessage(caller, body) {
      log.push({ caller, body, receivedAt: clock.now() });
      node.onMessage(caller, { ...(body as JsonObject), id: log.length - 1 });
    },
    onRequest(body, reply) {
      if (field(body, 'action') === readLog.action) reply({ outcome: 'ok', log: [...log] });
      else node.onRequest(body, reply);
    },
  };
}

/** A logged request. Each interval contains the instant at which the caller acted. */
export interface LoggedRequest {
  readonly caller: NodeId;
  readonly stub: NodeId;
  readonly body: Json;
  readonly sent: Interval;
  /** Null if the stub did not answer. */
  readonly answer: Json;
  /** When the answer reached the caller. Infinite if there was none. */
  readonly answered: Interval;
}

export interface RequestLogs {
  /** The requests to all stubs, in order of arrival. */
  readonly requests: readonly LoggedRequest[];
  /** The maximum time from one node's action until another has reacted to it. */
  readonly hop: Nanos;
}

/** The simulator's limits without faults. */
const [maxDelay, maxClockOffset, maxClockDrift] = [milliseconds(80), milliseconds(2), 50e-6];

/**
 * Reads the logs of a simulated run without network faults, in which no stub restarted or had its clock changed. Returns
 * undefined in other worlds, where delays have no limit, and if a log was not read.
 */
export function requestLogsOf(history: History): RequestLogs | undefined {
  const reads = history.operations.filter(({ action }) => action === readLog.action);
  const isComplete = reads.length > 0 && reads.every(({ completion }) => completion.type === 'ok');
  if (history.header.world !== 'sim' || !isComplete) return undefined;
  const clockError = maxClockOffset + maxClockDrift * history.endedAt;
  // Both the sender and the receiver may stall.
  const hop = maxDelay + 2 * longestBlock(history) + clockError;
  const requests = reads.flatMap(({ node: stub, completion }) =>
    (field(completion.output ?? null, 'log') as readonly Entry[]).map(
      ({ caller, body, receivedAt, answer = null, answeredAt = Number.POSITIVE_INFINITY }): LoggedRequest => ({
        caller,
        stub,
        body,
        sent: { from: receivedAt - hop, to: receivedAt + clockError },
        answer,
        answered: { from: answeredAt - clockError, to: answeredAt + hop },
      }),
    ),
  );
  return { requests: requests.sort((a, b) => a.sent.to - b.sent.to), hop };
}

/** The longest time for which a node handled nothing, because one stall followed another. */
function longestBlock({ events }: History): Nanos {
  const latest = new Map<NodeId, Interval>();
  let longest = 0;
  for (const { at, node, kind, name, data = null } of events) {
    if (kind !== 'note' || name !== stallNote) continue;
    const before = latest.get(node);
    const from = before !== undefined && at <= before.to ? before.from : at;
    // The recorded length is rounded.
    const to = at + milliseconds(numberField(data, 'ms', 0) + 0.1);
    latest.set(node, { from, to });
    longest = Math.max(longest, to - from);
  }
  return longest;
}

export const overlap = (a: Interval, b: Interval): boolean => a.from <= b.to && b.from <= a.to;

/** When a timer fires that was set during the interval. */
export const timerAfter = ({ from, to }: Interval, ms: number): Interval => ({
  from: from + ms * 1e6 * (1 - maxClockDrift),
  to: to + ms * 1e6 * (1 + maxClockDrift),
});

/** When a node received a client's request. */
export const arrivalOf = (calledAt: Nanos, hop: Nanos): Interval => ({ from: calledAt, to: calledAt + hop });

/** When a node sent a client's response. */
export const departureOf = (returnedAt: Nanos, hop: Nanos): Interval => ({ from: returnedAt - hop, to: returnedAt });
