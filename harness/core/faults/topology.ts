/** The names by which a fault plan can refer to containers: nodes, helpers, services with replicas, and roles. */
import type { NodeId, ScheduledFault } from '../model/types.ts';
import type { Nemesis, Topology } from './cluster.ts';

/** The replicas of a Compose service are named `api-1`, `api-2` and so on. Any other container is its own service. */
export const serviceOf = (node: NodeId): string => /^(.+)-\d+$/.exec(node)?.[1] ?? node;

export const replicasOf = (service: unknown, nodes: readonly NodeId[]): NodeId[] =>
  nodes.filter((node) => node !== service && serviceOf(node) === service);

/** The nodes and helpers that a name stands for. A container's own name wins over a service, and a service over a role. */
export function membersNamed(name: string, { roles, helpers = [] }: Topology): readonly NodeId[] {
  const nodes = Object.keys(roles);
  const all = [...nodes, ...helpers];
  if (all.includes(name)) return [name];
  const replicas = replicasOf(name, all);
  return replicas.length > 0 ? replicas : nodes.filter((node) => roles[node] === name);
}

/** The containers' names, each service before its replicas. */
export const withServices = (nodes: readonly NodeId[]): string[] => [
  ...new Set(nodes.flatMap((node) => [serviceOf(node), node])),
];

/** @throws HarnessError if a fault's options name something that the run does not have */
export function validateFaults(
  schedule: readonly ScheduledFault[],
  nemeses: Readonly<Record<string, Nemesis>>,
  topology: Topology,
): void {
  for (const { nemesis, options } of schedule) nemeses[nemesis]?.validate?.(options, topology);
}

/** The hosts of stubs that a name stands for: itself, or its replicas. */
export const hostsNamed = (name: string, hosts: readonly string[]): readonly string[] =>
  hosts.filter((host) => host === name || serviceOf(host) === name);
