/** Puts a service's stubs in place of a reference's dependency nodes. */
import type { NodeFactory } from '../../harness/core/model/node.ts';
import type { ResolvedStub } from '../../harness/core/model/stack/stub.ts';
import type { System } from '../../harness/core/model/target.ts';
import type { Json, JsonObject, NodeId } from '../../harness/core/model/types.ts';
import type { World } from '../../harness/core/model/world.ts';
import type { WorldFactory } from '../../harness/run/run.ts';
import { createStubServer } from '../../harness/worlds/common/stubs/server.ts';
import { createSimWorld } from '../../harness/worlds/sim/world.ts';

interface StubCall {
  readonly host: string;
  /** Such as `POST /charges`. */
  readonly request: string;
  readonly body?: Json;
  /** When the reference stops waiting. A message has no connection that could be closed. */
  readonly timeoutMs?: number;
}

/** Turns a message to a replaced node into a request, and resolves to the reply. `ask` resolves to undefined without an answer. */
export type Bridge = (
  message: JsonObject,
  ask: (call: StubCall) => Promise<{ readonly status: number; readonly body: Json } | undefined>,
  context: { readonly self: NodeId; readonly from: NodeId; readonly settings: JsonObject },
) => Promise<Json | undefined>;

export const worldWithStubs =
  (stubs: readonly ResolvedStub[], bridgeOf: (node: NodeId) => Bridge | undefined): WorldFactory =>
  (options) => {
    const node: NodeFactory = (environment, settings) => {
      const { self, network, timers } = environment;
      const bridge = bridgeOf(self);
      if (bridge === undefined) return (options.target.node as NodeFactory)(environment, settings);
      let replies = 0;
      const relay = async (from: NodeId, message: Json): Promise<void> => {
        const reply = await bridge(message as JsonObject, (call) => ask(from, call), { self, from, settings });
        if (reply !== undefined) timers.set(`reply-${replies++}`, 0, () => network.send(from, reply));
      };
      return {
        start() {},
        onRequest() {},
        inspect: () => ({}),
        onMessage: (...given) => world.at(world.now(), () => void relay(...given)),
      };
    };
    const world: World = createSimWorld({ ...options, target: { ...options.target, node } });
    const target = { ...options.target, system: { stubs } as System };
    const fail = (error: Error): never => {
      throw error;
    };
    const server = createStubServer({
      ...options,
      target,
      containers: new Map(),
      recordsCalls: false,
      now: world.now,
      mask: String,
      fail,
    });
    async function ask(from: NodeId, { host, request, body = {}, timeoutMs }: StubCall) {
      const [method = '', path = ''] = request.split(' ');
      const gone =
        timeoutMs === undefined ? new Promise<void>(() => {}) : world.cluster.sleep(Math.max(0, timeoutMs) * 1e6);
      const content = { method, path, query: {}, headers: {}, body: body as JsonObject, text: JSON.stringify(body) };
      const response = await server.exchange({ from, to: host }, content, gone);
      return response && { status: response.status, body: JSON.parse(Buffer.from(response.body).toString() || 'null') };
    }
    return {
      ...world,
      cluster: server.addTo(world.cluster),
      connection: (...given) => ({ ...world.connection(...given), stubs: server }),
    };
  };
