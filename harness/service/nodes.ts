/** Decides which containers of a service are nodes, and which of those take client requests. */
import type { Target } from '../core/model/target.ts';
import type { NodeId } from '../core/model/types.ts';
import { HarnessError } from '../core/util/errors.ts';
import { preferring } from '../core/util/preferring.ts';
import { isInfrastructure, maySpeakHttp } from './infrastructure.ts';
import { mistake } from './mistakes.ts';

/** The fields of a `Service` that name its nodes. */
export interface ServiceNodes {
  /**
   * The containers that receive faults: their names, or their number, which gives `n1`, `n2` and so on. Default: 1, or every
   * service of a Compose file except jobs.
   */
  readonly nodes?: number | readonly NodeId[];
  /**
   * The nodes that clients send requests to, such as the API but not its database. Default: all of `nodes`, or the Compose
   * service that publishes a port, not counting well-known databases, brokers and tools.
   */
  readonly clientNodes?: readonly NodeId[];
  /** Expands a name in `nodes` and `clientNodes` to its replicas. `composeFile` provides it. */
  replicas?(name: string): readonly NodeId[];
  /** Lists the services, for the defaults of `nodes` and `clientNodes`. `composeFile` provides it. */
  describe?(): Readonly<Record<string, Description>>;
}

interface Description {
  readonly isJob: boolean;
  readonly publishedPorts: readonly number[];
  readonly hostPorts?: readonly { readonly port: number; readonly hostPort: number }[];
  readonly image?: string;
}

type Named = ServiceNodes & { readonly name: string; readonly actions?: object; readonly suite?: unknown };

interface Layout extends Pick<Target, 'clientRole' | 'defaultNodes' | 'roles'> {
  /** The nodes of each service. */
  readonly services: Readonly<Record<string, readonly NodeId[]>>;
  isClientNode(node: NodeId): boolean;
}

export function layoutOf(service: Named): Layout {
  const expand = (names: readonly string[]): readonly NodeId[] => [
    ...new Set(names.flatMap((node) => service.replicas?.(node) ?? node)),
  ];
  const { nodes, clientNodes } = orElse(() => withDefaults(service), {
    nodes: service.nodes ?? 1,
    clientNodes: service.nodes === undefined ? undefined : service.clientNodes,
  });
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

function withDefaults({ name, nodes, clientNodes, describe, actions, suite }: Named): {
  readonly nodes: number | readonly NodeId[];
  readonly clientNodes: readonly NodeId[] | undefined;
} {
  const services = Object.entries(describe?.() ?? {}).filter(([, { isJob }]) => !isJob);
  const all = services.map(([service]) => service);
  // `n1` has always been the default node.
  const names = nodes ?? (all.length === 0 || all.includes('n1') ? 1 : all);
  if (clientNodes !== undefined || typeof names === 'number' || names.length === 1)
    return { nodes: names, clientNodes };
  // Compose names an image that it builds after the project and the service.
  const isApplication = ([service, { image }]: [string, Description]): boolean =>
    !isInfrastructure(service, image?.endsWith(`-${service}`) ? undefined : image);
  const withHttp = services.filter(
    ([service, { publishedPorts }]) => names.includes(service) && publishedPorts.some(maySpeakHttp),
  );
  const candidates = preferring(withHttp, isApplication).map(([service]) => service);
  // Other workloads may speak any protocol, so without actions all listed nodes take requests.
  if (nodes !== undefined)
    return { nodes, clientNodes: (actions ?? suite) && candidates.length > 0 ? candidates : undefined };
  if (candidates.length === 1) return { nodes: names, clientNodes: candidates };
  throw mistake(
    `It is not clear which service of \`${name}\` takes the clients' requests: ${candidates.length === 0 ? 'none publishes an HTTP' : `${candidates.join(', ')} all publish a`} port.`,
    `Name it, for example \`clientNodes: ['${candidates[0] ?? names[0]}']\`.`,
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
