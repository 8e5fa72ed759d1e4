/** Serves a reference of the catalogue as if it were a user's HTTP service, so that a contract sees it only from outside. */

import type { ServiceInput } from '../../api/index.ts';
import { defineService } from '../../api/wrappers.ts';
import type { NodeFactory } from '../../harness/core/model/node.ts';
import type { ClientFactory, Connection } from '../../harness/core/model/target.ts';
import type { Json, JsonObject, NodeId } from '../../harness/core/model/types.ts';
import type { WorldFactory } from '../../harness/run/run.ts';
import type { Target } from '../../targets/catalogue/flaws.ts';
import { type Bridge, worldWithStubs } from './stub-nodes.ts';

/**
 * What a user would write for a reference. Each node answers `POST /` with its request handler, `POST /control` with its
 * operator commands, and `GET /state` with its state.
 */
export interface Adapter {
  /** Changes the settings of both variants. `stretch` multiplies the timeouts. */
  settings(settings: JsonObject, stretch: number): JsonObject;
  /** @param settings those of the fixed variant */
  service(settings: JsonObject, withHooks: boolean): Omit<ServiceInput, 'name'>;
  /** The fields of a node's state that the service shows. Default: none. */
  readonly shows?: readonly string[];
  /** By role: the nodes that the service's stubs replace. */
  readonly bridges?: Readonly<Record<string, Bridge>>;
  /** Why a flaw is missed, by its name. */
  readonly misses: Readonly<Record<string, string>>;
}

export function serve(
  reference: Target,
  adapter: Adapter,
  fields: ReturnType<Adapter['service']>,
): Target & { readonly createWorld: WorldFactory } {
  const all = reference.roles(typeof fields.nodes === 'number' ? fields.nodes : reference.defaultNodes);
  const nodes = Object.keys(all);
  const clientNodes = nodes.filter((node) => all[node] === (reference.clientRole ?? all[node]));
  const container = () => ({ image: reference.name, ports: [80] });
  const { system, ...service } = defineService({ name: reference.name, container, clientNodes, ...fields, nodes });
  const clients = Object.entries(service.clients).map(([workload, client]): [string, ClientFactory] => [
    workload,
    (connection, settings) => client(overHttp(connection), settings),
  ]);
  const node = fromOutside(reference.node as NodeFactory, all, adapter.shows ?? []);
  const createWorld = worldWithStubs(system?.stubs ?? [], (id) => adapter.bridges?.[all[id] ?? '']);
  // `crash-states` needs a container.
  const patterns = service.patterns.filter(({ contract }) => contract !== undefined);
  return {
    ...service,
    patterns,
    createWorld,
    kind: 'mechanism',
    worlds: ['sim'],
    node,
    clients: Object.fromEntries(clients),
  };
}

const ignore = (): void => {};

/** Drops the node's notes, metrics and private state. */
const fromOutside =
  (create: NodeFactory, roles: Readonly<Record<NodeId, string>>, shows: readonly string[]): NodeFactory =>
  (environment, settings) => {
    const node = create(
      { ...environment, roles, note: ignore, mark: ignore, metrics: { add: ignore, set: ignore } },
      settings,
    );
    const inspect = (): Json =>
      Object.fromEntries(Object.entries(node.inspect() ?? {}).filter(([field]) => shows.includes(field)));
    return {
      start: () => node.start(),
      onMessage: (from, body) => node.onMessage(from, body),
      inspect,
      onRequest(request, reply) {
        const { path, body = null } = request as JsonObject;
        if (path === '/') node.onRequest(body, reply);
        else reply(path === '/control' ? (node.control?.(body) ?? null) : inspect());
      },
    };
  };

const overHttp = (connection: Connection): Connection => ({
  ...connection,
  address: (node) => `${node}:80`,
  http: ({ url, body = 'null', timeoutMs }) =>
    new Promise((resolve, reject) =>
      connection.request(url.hostname, { path: url.pathname, body: JSON.parse(body) }, timeoutMs * 1e6, (reply) => {
        if (reply.kind === 'answer')
          return resolve({ status: 200, headers: new Map(), body: JSON.stringify(reply.body) });
        const cause = { message: reply.reason, ...(reply.kind === 'refused' && { code: 'ECONNREFUSED' }) };
        reject(new TypeError('fetch failed', { cause }));
      }),
    ),
});
