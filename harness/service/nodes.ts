/** Decides which containers of a service are nodes, and which of those take client requests. */
import type { Target } from '../core/model/target.ts';
import type { NodeId } from '../core/model/types.ts';
import { HarnessError } from '../core/util/errors.ts';
import { mistake } from './mistakes.ts';

/** The fields of a `Service` that name its nodes. */
export interface ServiceNodes {
  /**
   * The containers that receive faults: their names, or their number, which gives `n1`, `n2` and so on. Default: 1, or every
   * service of a Compose file except jobs.
   */
  readonly nodes?: number | readonly NodeId[];
  /**
   * The nodes that clients send requests to, such as the API but not its database. Default: all of `nodes` if that is given, or
   * else the one Compose service that publishes a port.
   */
  readonly clientNodes?: readonly NodeId[];
  /** Expands a name in `nodes` and `clientNodes` to its replicas. `composeFile` provides it. */
  replicas?(name: string): readonly NodeId[];
  /** Lists the services, for the defaults of `nodes` and `clientNodes`. `composeFile` provides it. */
  describe?(): Readonly<Record<string, { readonly isJob: boolean; readonly publishedPorts: readonly number[] }>>;
}

interface Layout extends Pick<Target, 'clientRole' | 'defaultNodes' | 'roles'> {
  /** The nodes of each service. */
  readonly services: Readonly<Record<string, readonly NodeId[]>>;
  isClientNode(node: NodeId): boolean;
}

export function layoutOf(service: ServiceNodes & { readonly name: string }): Layout {
  const expand = (names: readonly string[]): readonly NodeId[] => [
    ...new Set(names.flatMap((node) => service.replicas?.(node) ?? node)),
  ];
  const { nodes, clientNodes } = orElse(() => withDefaults(service), { nodes: 1, clientNodes: undefined });
  const declared = typeof nodes === 'number' ? numbered(nodes) : nodes;
  const all = orElse(() => expand(declared), declared);
  const unknown = clientNodes?.find((node) => !declared.includes(node) && !all.includes(node));
  if (unknown !== undefined || clientNodes?.length === 0) {
    throw mistake(
      `The service \`${service.name}\` has no node ${unknown === undefined ? 'for clients' : `\`${unknown}\``}.`,
      `List one or more of ${declared.join(', ')} in \`clientNodes\`, or leave it out.`,
    );
  }
  const isClientNode = (node: NodeId): boolean => clientNodes === undefined || expand(clientNodes).includes(node);
  return {
    defaultNodes: typeof nodes === 'number' ? nodes : all.length,
    roles(count) {
      withDefaults(service);
      const ids = expand(typeof nodes === 'number' ? numbered(count) : nodes);
      return Object.fromEntries(ids.map((id) => [id, isClientNode(id) ? 'node' : 'behind']));
    },
    ...(clientNodes === undefined ? {} : { clientRole: 'node' }),
    services: Object.fromEntries(declared.map((name) => [name, orElse(() => expand([name]), [name])])),
    isClientNode,
  };
}

function withDefaults({ name, nodes, clientNodes, describe }: ServiceNodes & { readonly name: string }): {
  readonly nodes: number | readonly NodeId[];
  readonly clientNodes: readonly NodeId[] | undefined;
} {
  if (nodes !== undefined || describe === undefined) return { nodes: nodes ?? 1, clientNodes };
  const services = Object.entries(describe()).filter(([, { isJob }]) => !isJob);
  const names = services.map(([service]) => service);
  // `n1` has always been the default node.
  if (names.includes('n1')) return { nodes: 1, clientNodes };
  const published = services.flatMap(([service, { publishedPorts }]) => (publishedPorts.length > 0 ? [service] : []));
  if (clientNodes !== undefined || names.length === 1) return { nodes: names, clientNodes };
  if (published.length === 1) return { nodes: names, clientNodes: published };
  throw mistake(
    `It is not clear which service of \`${name}\` takes the clients' requests: ${published.length === 0 ? 'none publishes' : `${published.join(', ')} all publish`} a port.`,
    `Name it, for example \`clientNodes: ['${published[0] ?? names[0]}']\`.`,
  );
}

/** An invalid Compose file must not prevent the config file's other targets from running. `roles` reports it for this one. */
function orElse<T>(attempt: () => T, fallback: T): T {
  try {
    return attempt();
  } catch (error) {
    if (error instanceof HarnessError) return fallback;
    throw error;
  }
}

const numbered = (count: number): readonly NodeId[] => Array.from({ length: count }, (_, index) => `n${index + 1}`);
