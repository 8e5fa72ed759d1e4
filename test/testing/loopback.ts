/** Runs client programs against a small HTTP store on the loopback interface. */
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Cluster } from '../../harness/core/faults/cluster.ts';
import { seconds } from '../../harness/core/model/define.ts';
import type { ClientFactory, Connection } from '../../harness/core/model/target.ts';
import type { Completion, Invocation, NodeId } from '../../harness/core/model/types.ts';
import type { World, WorldOptions } from '../../harness/core/model/world.ts';
import { createRandom } from '../../harness/core/util/random.ts';
import { runOnce } from '../../harness/run/run.ts';
import { createTimerQueue } from '../../harness/worlds/process/timer-queue.ts';
import type { Target } from '../../targets/catalogue/flaws.ts';
import { nemeses, workloads } from '../../targets/catalogue.ts';

const nodes = ['n1', 'n2', 'n3'];

/** Sends one CAS to a missing key, then runs the `register` workload for 2 s. With `stale`, reads return old values. */
export async function runRegister(register: ClientFactory, { stale = false } = {}) {
  const store = await startStore(stale);
  const createWorld = loopbackWorld(() => store.address);
  const roles = Object.fromEntries(nodes.map((node) => [node, 'node']));
  const target: Target = {
    name: 'store',
    kind: 'system',
    worlds: ['docker'],
    defaultNodes: 3,
    reference: {},
    patterns: [],
    roles: () => roles,
    clients: { register },
  };
  try {
    const world = await createWorld({ roles, seed: 1 });
    const swap = await once(register, world.connection(0, 'n1'), { action: 'cas', key: 'other', input: [1, 2] });
    const run = await runOnce({
      target,
      settings: {},
      seed: 1,
      world: 'docker',
      createWorld,
      registries: { workloads, nemeses },
      scenario: {
        workload: 'register',
        concurrency: 6,
        rate: 100,
        duration: seconds(2),
        settle: 0,
        observeEvery: seconds(1),
        faults: [],
        checkers: [],
      },
    });
    const outcomes = new Set(run.history.operations.map(({ action, completion }) => `${action} ${completion.type}`));
    return { swap, valid: run.valid, doubts: run.doubts, anomalies: run.anomalies, outcomes };
  } finally {
    store.close();
  }
}

const once = (open: ClientFactory, connection: Connection, invocation: Invocation): Promise<Completion> =>
  new Promise((resolve, reject) => {
    const client = open(connection, {});
    const pending: unknown = client.invoke(invocation, (completion) => {
      client.close();
      resolve(completion);
    });
    Promise.resolve(pending).catch(reject);
  });

interface Store {
  /** `host:port` */
  readonly address: string;
  close(): void;
}

/** Supports GET, PUT and PUT with `If-Match`. A stale store returns the previous value for every read. */
async function startStore(stale: boolean): Promise<Store> {
  const values = new Map<string, readonly string[]>();
  const server = createServer((request, answer) => {
    let body = '';
    request.setEncoding('utf8').on('data', (text: string) => {
      body += text;
    });
    request.on('end', () => {
      const key = request.url ?? '';
      const held = values.get(key) ?? [];
      const shown = held.at(stale ? -2 : -1);
      const expected = request.headers['if-match'];
      if (request.method === 'GET') answer.writeHead(shown === undefined ? 404 : 200).end(shown);
      else if (expected !== undefined && expected !== (held.at(-1) ?? 'null')) answer.writeHead(412).end();
      else {
        values.set(key, [...held, body]);
        answer.end();
      }
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    close() {
      server.close();
      server.closeAllConnections();
    },
  };
}

/** A world without faults, whose nodes exist independently of the run. */
const loopbackWorld =
  (address: (node: NodeId) => string) =>
  async ({ roles, seed }: Pick<WorldOptions, 'roles' | 'seed'>): Promise<World> => {
    const timers = createTimerQueue();
    const start = timers.now;
    const now = (): number => timers.now - start;
    const at = (time: number, action: () => void): void => timers.at(start + time, action, undefined);
    const after = (delay: number, action: () => void): void => at(now() + delay, action);
    const refuse = (): Promise<never> => Promise.reject(new Error('the loopback world supports no faults'));
    const cluster: Cluster = {
      world: 'docker',
      nodes,
      roles,
      can: new Map(),
      cannot: new Map(),
      now,
      sleep: (duration) => new Promise((resolve) => after(duration, resolve)),
      inspect: async () => ({ state: {}, metrics: {} }),
      inject: refuse,
      restart: async () => undefined,
      trap: refuse,
      tearWrite: refuse,
    };
    return {
      kind: 'docker',
      cluster,
      now,
      at,
      connection: (process, node) => ({
        process,
        node,
        nodes,
        random: createRandom(seed + process),
        now,
        after,
        address,
        request: () => {
          throw new Error('use connection.address() to reach these nodes');
        },
      }),
      async run(finished) {
        while (!finished()) await new Promise((resolve) => setTimeout(resolve, 2));
      },
      close: async () => timers.clear(),
    };
  };
