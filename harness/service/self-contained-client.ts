import type { ClientFactory, Connection, RunningStack } from '../core/model/target.ts';
import type { JsonObject, NodeId } from '../core/model/types.ts';
import type { Service } from './service.ts';

/** What a ready-made client brings along, so that the service's own `scenario` and `setup` cannot replace it by accident. */
export interface SelfContainedClient {
  /** Defaults for `scenario.workloadOptions`. */
  readonly workloadOptions: JsonObject;
  /** The default for the service's `ready`. It gets the settings of the nodes that take requests. */
  ready?(address: string, containers: RunningStack['containers']): Promise<boolean>;
  /** Runs once before the load of the client's workload, after `setup`. */
  prepare(connection: Connection, clientNodes: readonly NodeId[]): Promise<void>;
}

/** Takes `ready` from a client that brings one, unless the service has its own check. */
export function withClientReadiness(
  service: Service,
  nodes: readonly NodeId[],
  isClientNode: (node: NodeId) => boolean,
): Service {
  const { container, reference = {} } = service;
  const clients: readonly (ClientFactory & Partial<SelfContainedClient>)[] = Object.values(service.clients ?? {});
  const ready = clients.find((client) => client?.ready !== undefined)?.ready;
  if (ready === undefined || container === undefined || (service.ready ?? service.health) !== undefined) return service;
  const containers = (): RunningStack['containers'] =>
    new Map(nodes.filter(isClientNode).map((node) => [node, container(node, nodes, reference)]));
  return { ...service, ready: (address) => ready(address, containers()) };
}
