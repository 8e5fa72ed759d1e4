/** Traffic counts and faults on single links, between two replicas, a node that talks to nobody, and a helper. */
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Cluster, FaultSpec } from '../../core/faults/cluster.ts';
import { linksInUse } from '../../core/faults/link-rotation.ts';
import { createRecorder } from '../../core/history/history.ts';
import type { SystemContainer, Target } from '../../core/model/target.ts';
import type { HistoryHeader } from '../../core/model/types.ts';
import { connectEngine } from './engine/engine.ts';
import { baseImage } from './images/images.ts';
import { createDockerWorld, type DockerWorld } from './world.ts';

/** An echo server. The API also pings `db` and holds an idle connection, with keepalives, to `cache`. */
const program = `
const net = require('node:net');
net.createServer((socket) => socket.on('error', () => {}).pipe(socket)).listen(80);
const ping = () => {
  const socket = net.connect(80, 'db').setNoDelay().on('error', () => {}).resume();
  const timer = setInterval(() => socket.write('ping'), 20);
  socket.on('close', () => (clearInterval(timer), ping()));
};
if (process.argv[1] === 'api') net.connect(80, 'cache', ping).setKeepAlive(true, 1000).on('error', () => {});
`;

let world: DockerWorld;
let cluster: Cluster;

beforeAll(async () => {
  const image = await baseImage({ engine: connectEngine() });
  const container = (role: string, after: string[] = []): SystemContainer => ({
    image,
    command: ['node', '-e', program, role],
    ports: [80],
    after,
  });
  const roles = { 'api-1': 'node', cache: 'node' };
  const target = {
    name: 'links',
    kind: 'system',
    worlds: ['docker'],
    reference: {},
    clients: {},
    patterns: [],
    defaultNodes: 2,
    roles: () => roles,
    system: {
      container: (id) => (id === 'cache' ? container('cache') : container('api', ['db', 'cache'])),
      helpers: () => ({ db: container('db') }),
    },
  } satisfies Target;
  const recorder = createRecorder({ nodes: Object.keys(roles), schedule: [] } as unknown as HistoryHeader);
  world = await createDockerWorld({ target, variant: {}, roles, seed: 1, recorder, messages: false });
  cluster = world.cluster;
});
afterAll(() => world?.close());

const packetsTo = async (node: string): Promise<number> =>
  (await cluster.links?.())?.find(({ to }) => to === node)?.packets ?? 0;

async function untilPacketTo(node: string): Promise<void> {
  const before = await packetsTo(node);
  await expect.poll(() => packetsTo(node)).toBeGreaterThan(before);
}

async function injectAndHeal(fault: FaultSpec, meanwhile?: () => Promise<void>) {
  const { evidence, heal } = await cluster.inject(fault);
  await meanwhile?.();
  const healed = await heal();
  expect([evidence, healed]).toMatchObject([{ took: true }, { took: true }]);
  return { evidence, healed };
}

test('a cut between nodes that only hold an idle connection affects no traffic', async () => {
  const grudge = new Map([
    ['cache', ['api-1']],
    ['api-1', ['cache']],
  ]);
  // Long enough for a keepalive.
  const { healed } = await injectAndHeal({ kind: 'cut', grudge }, () => pause(1200));
  expect(healed).toMatchObject({ affected: 0, how: expect.stringContaining('no traffic') });
});

test('only the link to the helper is in use, whatever probes and keepalives were sent', async () => {
  expect(cluster.helpers).toEqual(['db']);
  expect(linksInUse((await cluster.links?.()) ?? [])).toMatchObject([{ ends: ['api', 'db'] }]);
  expect(await cluster.links?.()).toMatchObject([
    { from: 'api-1', isCaller: true },
    { from: 'db', isCaller: false },
  ]);
});

test('a reset closes the connection to the helper and no other', async () => {
  const { evidence } = await injectAndHeal({ kind: 'reset', nodes: ['api-1'], peers: ['db'] });
  expect(evidence.affected).toBe(1);
  const idle = await injectAndHeal({ kind: 'reset', nodes: ['cache'], peers: ['api-1'] });
  expect(idle.evidence.affected).toBe(1);
});

test('overlapping delays apply to their own links', async () => {
  const toCache = await cluster.inject({ kind: 'slow', nodes: ['api-1'], peers: ['cache'], mean: 250e6, jitter: 0 });
  const toDb = await injectAndHeal({ kind: 'slow', nodes: ['api-1'], peers: ['db'], mean: 20e6, jitter: 0 }, () =>
    untilPacketTo('db'),
  );
  const delay = Number(/api-1 ([\d.]+)/.exec(toDb.evidence.how)?.[1]);
  expect(delay).toBeGreaterThanOrEqual(20);
  expect(delay).toBeLessThan(250);
  expect(toDb.healed.affected).toBeGreaterThan(0);
  expect([toCache.evidence, await toCache.heal()]).toMatchObject([{ took: true }, { took: true, affected: 0 }]);
});

test.each<FaultSpec>([
  { kind: 'loss', nodes: ['db'], peers: ['api-1'], share: 0.2 },
  { kind: 'cut', grudge: new Map([['api-1', ['db']]]) },
])('a $kind of the replies of a helper affects traffic', async (fault) => {
  const { healed } = await injectAndHeal(fault, () => untilPacketTo('api-1'));
  expect(healed.affected).toBeGreaterThan(0);
});

test('counts survive a restart', async () => {
  const before = await packetsTo('db');
  await injectAndHeal({ kind: 'kill', nodes: ['api-1'] });
  const restarted = await packetsTo('db');
  expect(restarted).toBeGreaterThanOrEqual(before);
  await expect.poll(() => packetsTo('db')).toBeGreaterThan(restarted + 5);
});
