/** How a service tells that a node is ready, which node leads, and that the cluster has formed. */

import type { PlainConnection, StatusHook } from '../core/model/stack/plain-status.ts';
import type { System, Target } from '../core/model/target.ts';
import type { Json, JsonObject, NodeId, Observation } from '../core/model/types.ts';
import { defined } from '../core/util/defined.ts';
import { Refusal, UnknownPath } from '../core/util/errors.ts';
import { sendPlain } from './http/request.ts';
import { withLimitedBody } from './http/whole-body.ts';
import { isObject } from './json.ts';
import { mistake, preview, requireFunction } from './mistakes.ts';

/** The fields of a `Service` that report its status. */
export interface ServiceStatus extends Pick<System, 'assemble' | 'ready'> {
  /** An HTTP path that returns 2xx when a client node is ready, such as `/health`. `ready` takes precedence. */
  readonly health?: string;
  /** An HTTP path that returns a client node's state as JSON, such as `/status` or `POST /status`, or a function that fetches the state. A path is faster in the simulator. */
  readonly inspect?: string | System['inspect'];
  /**
   * Returns `{ term }` if a node with this state considers itself the leader, or `true` if the service has no terms. Faults can
   * then target the leader, followers may refuse requests, and two leaders of one term fail the test.
   *
   * @example leads: (state) => state.role === 'leader' && { term: Number(state.term) }
   */
  leads?(state: JsonObject): boolean | { readonly term: number } | undefined;
  /**
   * Returns how far a node with this state has got, such as the index of its last applied entry. After each round of the search, an idle
   * follower must then catch up with the leader within `scenario.recoverWithin`.
   *
   * @example progress: (state) => Number(state.applied)
   */
  progress?(state: JsonObject): number;
  /** Whether the cluster has formed, given the state of each client node. The load waits for it. Default: a node leads. */
  formed?(states: Readonly<Record<NodeId, JsonObject>>): boolean;
}

type Hooks = Pick<System, 'assemble' | 'inspect' | 'ready'> & Pick<Target, 'leads' | 'progress'>;

export function statusHooks(status: ServiceStatus, isClientNode: (node: NodeId) => boolean): Hooks {
  const { health, inspect: source, leads: isLeader, progress, formed } = status;
  const inspect = source === undefined ? undefined : hookFrom(source, (read) => read);
  if (inspect === undefined && (isLeader ?? formed) !== undefined) {
    const message = `\`${isLeader === undefined ? 'formed' : 'leads'}\` needs the state of each node.`;
    throw mistake(message, "Add `inspect`, for example `inspect: '/status'`.");
  }
  if (formed !== undefined && status.assemble !== undefined) {
    throw mistake('`formed` and `assemble` both say when the cluster has formed.', 'Remove one of them.');
  }
  if (isLeader !== undefined) requireFunction('`defineService`', 'leads', isLeader, leadsExample);
  if (progress !== undefined) requireFunction('`defineService`', 'progress', progress, progressExample);
  if (progress !== undefined && isLeader === undefined)
    throw mistake('`progress` needs `leads`, to know how far the followers must get.', 'Add that, or remove it.');
  const leads = isLeader && ((state: Json) => leadershipIn(state, isLeader));
  const isFormed =
    formed ?? (leads && ((states: Readonly<Record<NodeId, JsonObject>>) => Object.values(states).some(leads)));
  const assemble =
    status.assemble ??
    (source === undefined
      ? undefined
      : isFormed && hookFrom(source, (read) => untilFormed(read, isFormed, isClientNode)));
  return defined({
    inspect,
    leads,
    progress: progress && ((state: Json) => progressIn(state, progress)),
    assemble,
    ready: status.ready ?? (health === undefined ? undefined : isHealthyAt(health)),
  });
}

type Inspect = NonNullable<System['inspect']>;

function hookFrom<Hook extends object>(
  source: string | StatusHook<Inspect>,
  build: (inspect: Inspect) => Hook,
): StatusHook<Hook> {
  if (typeof source === 'string') {
    const over = (connection: PlainConnection): Hook => build(plainStateAt(source, connection));
    return Object.assign(build(stateAt(source)), { over });
  }
  const { over } = source;
  const hook = build(source);
  return over === undefined
    ? hook
    : Object.assign(hook, { over: (connection: PlainConnection) => build(over(connection)) });
}

const leadsExample = "`leads: (state) => state.role === 'leader' && { term: state.term }`";

function leadershipIn(state: Json, leads: NonNullable<ServiceStatus['leads']>): Observation['leads'] {
  // A node without client requests, such as a database, has an empty state.
  if (isObject(state) && Object.keys(state).length === 0) return undefined;
  const result = leads(state as JsonObject);
  if (!result) return undefined;
  // Version 1 of the history format requires a number.
  if (result === true) return { term: 0, termless: true };
  const given: unknown = result.term;
  // JSON APIs often quote 64-bit integers.
  const term = typeof given === 'string' && /^\d{1,15}$/.test(given) ? Number(given) : given;
  if (typeof term === 'number' && Number.isFinite(term)) return { term };
  const what = Object.hasOwn(result, 'term') ? `the term ${preview(given)}` : preview(result);
  throw new Refusal(
    `\`leads\` returned ${what} for the state ${preview(state)}.`,
    `Return true, false or a numeric term, for example ${leadsExample}.`,
  );
}

const progressExample = '(state) => Number(state.applied)';

/** A node that starts may not know yet, so NaN is no mistake. A search in which no node ever knows is partial. */
function progressIn(state: Json, progress: NonNullable<ServiceStatus['progress']>): number | undefined {
  if (isObject(state) && Object.keys(state).length === 0) return undefined;
  const result: unknown = progress(state as JsonObject);
  if (typeof result === 'number') return Number.isFinite(result) ? result : undefined;
  throw new Refusal(
    `\`progress\` returned ${preview(result)} for the state ${preview(state)}.`,
    `Return a number, for example ${progressExample}.`,
  );
}

const untilFormed =
  (inspect: Inspect, isFormed: NonNullable<ServiceStatus['formed']>, isClientNode: (node: NodeId) => boolean) =>
  async (addresses: Readonly<Record<NodeId, string>>): Promise<string> => {
    const nodes = Object.entries(addresses).filter(([node]) => isClientNode(node));
    const states = await Promise.all(
      nodes.map(async ([node, address]) => [node, await inspect(address, node)] as const),
    );
    const description = states.map(([node, state]) => `${node} reports ${preview(state)}`).join(', ');
    if (isFormed(Object.fromEntries(states) as Record<NodeId, JsonObject>)) return description;
    throw new Error(description);
  };

const timeoutMs = 1000;

/** `/status`, or `POST /status` */
function targetOf(address: string, path: string): { readonly method: string; readonly url: URL } {
  const plain = path.replace(/^POST /, '');
  return { method: plain === path ? 'GET' : 'POST', url: new URL(`http://${address}${plain}`) };
}

const statusError = (path: string, status: number): Error =>
  new (status === 404 || status === 405 ? UnknownPath : Error)(`${path} returned HTTP ${status}`);

async function request(address: string, path: string): Promise<Response> {
  const { method, url } = targetOf(address, path);
  const response = await fetch(url, { method, signal: AbortSignal.timeout(timeoutMs) });
  if (response.ok) return withLimitedBody(response);
  await response.body?.cancel();
  throw statusError(path, response.status);
}

const stateAt = (path: string) => async (address: string) => (await (await request(address, path)).json()) as Json;

const plainStateAt =
  (path: string, connection: PlainConnection): Inspect =>
  async (address) => {
    const { method, url } = targetOf(address, path);
    const reply = await sendPlain(connection, url, { method, headers: {}, timeoutMs });
    if (reply.ok) return JSON.parse(await reply.text()) as Json;
    // Only `fetch` follows redirects.
    if (reply.status < 400) return stateAt(path)(address);
    throw statusError(path, reply.status);
  };

const isHealthyAt = (path: string) => async (address: string) => (await request(address, path)).ok;
