/** How a service tells that a node is ready, which node leads, and that the cluster has formed. */
import type { System, Target } from '../core/model/target.ts';
import type { Json, JsonObject, NodeId } from '../core/model/types.ts';
import { defined } from '../core/util/defined.ts';
import { isObject } from './json.ts';
import { mistake, preview } from './mistakes.ts';

/** The fields of a `Service` that report its status. */
export interface ServiceStatus extends Pick<System, 'assemble' | 'ready'> {
  /** An HTTP path that returns 2xx when a node is ready, such as `/health`. */
  readonly health?: string;
  /** An HTTP path that returns a client node's state as JSON, such as `/status`, or a function that fetches the state. */
  readonly inspect?: string | System['inspect'];
  /** Whether a node with this state considers itself the leader, or its term if it does. Faults can then target the leader. */
  leads?(state: JsonObject): boolean | { readonly term: number } | undefined;
  /** Whether the cluster has formed, given the state of each client node. The load waits for it. Default: a node leads. */
  formed?(states: Readonly<Record<NodeId, JsonObject>>): boolean;
}

type Hooks = Pick<System, 'assemble' | 'inspect' | 'ready'> & Pick<Target, 'leads'>;

export function statusHooks(status: ServiceStatus, isClientNode: (node: NodeId) => boolean): Hooks {
  const { health, inspect: source, leads: isLeader, formed } = status;
  const inspect = typeof source === 'string' ? stateAt(source) : source;
  if (inspect === undefined && (isLeader ?? formed) !== undefined) {
    const message = `\`${isLeader === undefined ? 'formed' : 'leads'}\` needs the state of each node.`;
    throw mistake(message, "Add `inspect`, for example `inspect: '/status'`.");
  }
  if (formed !== undefined && status.assemble !== undefined) {
    throw mistake('`formed` and `assemble` both say when the cluster has formed.', 'Remove one of them.');
  }
  const leads =
    isLeader &&
    ((state: Json) => {
      // A node without client requests, such as a database, has an empty state.
      if (isObject(state) && Object.keys(state).length === 0) return undefined;
      const result = isLeader(state as JsonObject);
      return result === true ? { term: 0 } : result || undefined;
    });
  const isFormed =
    formed ?? (leads && ((states: Readonly<Record<NodeId, JsonObject>>) => Object.values(states).some(leads)));
  const assemble = status.assemble ?? (isFormed && inspect && untilFormed(inspect, isFormed, isClientNode));
  return defined({
    inspect,
    leads,
    assemble,
    ready: status.ready ?? (health === undefined ? undefined : isHealthyAt(health)),
  });
}

const untilFormed =
  (
    inspect: NonNullable<System['inspect']>,
    isFormed: NonNullable<ServiceStatus['formed']>,
    isClientNode: (node: NodeId) => boolean,
  ) =>
  async (addresses: Readonly<Record<NodeId, string>>): Promise<string> => {
    const nodes = Object.entries(addresses).filter(([node]) => isClientNode(node));
    const states = await Promise.all(
      nodes.map(async ([node, address]) => [node, await inspect(address, node)] as const),
    );
    const description = states.map(([node, state]) => `${node} reports ${preview(state)}`).join(', ');
    if (isFormed(Object.fromEntries(states) as Record<NodeId, JsonObject>)) return description;
    throw new Error(description);
  };

async function request(address: string, path: string): Promise<Response> {
  const response = await fetch(`http://${address}${path}`, { signal: AbortSignal.timeout(1000) });
  if (response.ok) return response;
  await response.body?.cancel();
  throw new Error(`${path} returned HTTP ${response.status}`);
}

const stateAt = (path: string) => async (address: string) => (await (await request(address, path)).json()) as Json;

const isHealthyAt = (path: string) => async (address: string) => (await request(address, path)).ok;
