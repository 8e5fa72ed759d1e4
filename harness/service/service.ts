/**
 * Builds a target for the user's own service from its containers and clients. The service has no known bug to reproduce, so each
 * combination of workload and fault becomes a pattern that it must pass.
 */
import type { ClientFactory, FaultPlan, Scenario, System, Target } from '../core/model/target.ts';
import type { NodeId, VariantSettings } from '../core/model/types.ts';
import type { Checker } from '../core/model/verdict.ts';
import { defined } from '../core/util/defined.ts';
import { HarnessError } from '../core/util/errors.ts';
import type { HttpClient } from './http-client.ts';
import { patternsOf } from './patterns.ts';

export interface Service extends Pick<System, 'container' | 'helpers' | 'image' | 'inspect' | 'ready'> {
  readonly name: string;
  /** The names of the nodes, or their number, which gives `n1`, `n2` and so on. Default: 1. */
  readonly nodes?: number | readonly NodeId[];
  /** The nodes that clients send requests to, such as the API but not its database. Default: all. */
  readonly clientNodes?: readonly NodeId[];
  /** Expands a name in `nodes` and `clientNodes` to its replicas. `composeFile` provides it. */
  replicas?(name: string): readonly NodeId[];
  /** An HTTP path that returns 2xx when a node is ready, such as `/health`. */
  readonly health?: string;
  /** A client for each workload, such as `register`, `append` or `set`. */
  readonly clients: Readonly<Record<string, ClientFactory | HttpClient>>;
  /**
   * One test for each entry. Give a list of nemeses, or map a test's name to the nemeses and fault plans that run together in it.
   * `none` is a test without faults. Default: `kill`, `pause`, and `partition` if there are several nodes.
   */
  readonly faults?: readonly string[] | Readonly<Record<string, readonly (string | FaultPlan)[]>>;
  /** Checkers in addition to the workload's. */
  readonly checkers?: readonly Checker[];
  /** Overrides for the load, such as `rate`, `duration` and `workloadOptions`. */
  readonly scenario?: Partial<Scenario>;
  /** Settings that are passed to `container` and to the clients. */
  readonly reference?: VariantSettings;
}

/**
 * Defines a target for a service that runs in containers.
 *
 * @example
 * defineService({
 *   name: 'store',
 *   container: () => ({ image: 'store', ports: [8080], dataFolder: '/data' }),
 *   clients: {
 *     register: httpClient({
 *       read: ({ key, get }) => get(`/keys/${key}`),
 *       write: ({ key, input, put }) => put(`/keys/${key}`, input),
 *     }),
 *   },
 * });
 */
export function defineService(service: Service): Target {
  const { name, nodes = 1, clientNodes, clients, reference = {}, health } = service;
  const {
    container,
    helpers,
    image,
    inspect,
    ready = health === undefined ? undefined : isHealthyAt(health),
  } = service;
  const declared = typeof nodes === 'number' ? numbered(nodes) : nodes;
  const expand = (names: readonly string[]): readonly NodeId[] => [
    ...new Set(names.flatMap((node) => service.replicas?.(node) ?? node)),
  ];
  const all = orElse(() => expand(declared), declared);
  const unknown = clientNodes?.find((node) => !declared.includes(node) && !all.includes(node));
  if (unknown !== undefined || clientNodes?.length === 0) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `The service \`${name}\` has no node ${unknown === undefined ? 'for clients' : `\`${unknown}\``}.`,
      hint: `List one or more of ${declared.join(', ')} in \`clientNodes\`, or leave it out.`,
    });
  }
  return {
    name,
    kind: 'system',
    worlds: ['docker'],
    defaultNodes: typeof nodes === 'number' ? nodes : all.length,
    reference,
    clients,
    roles(count) {
      const ids = expand(typeof nodes === 'number' ? numbered(count) : nodes);
      const forClients = clientNodes === undefined ? ids : expand(clientNodes);
      return Object.fromEntries(ids.map((id) => [id, forClients.includes(id) ? 'node' : 'behind']));
    },
    ...(clientNodes === undefined ? {} : { clientRole: 'node' }),
    system: { container, ...defined({ helpers, image, inspect, ready }) },
    patterns: patternsOf(
      service,
      Object.fromEntries(declared.map((name) => [name, orElse(() => expand([name]), [name])])),
    ),
  };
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

const isHealthyAt =
  (path: string) =>
  async (address: string): Promise<boolean> => {
    const response = await fetch(`http://${address}${path}`, { signal: AbortSignal.timeout(1000) });
    if (response.ok) return true;
    throw new Error(`${path} returned HTTP ${response.status}`);
  };
