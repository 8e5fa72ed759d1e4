/** What a search needs from containers: activities, late messages, and faults that do not wait for their probes. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { NodeActivity } from '#harness/core/faults/activity';
import { firstMalfunction } from '#harness/core/faults/malfunction';
import { createRecorder } from '#harness/core/history/history';
import type { Target } from '#harness/core/model/target';
import type { HistoryHeader } from '#harness/core/model/types';
import { connectEngine } from '../engine/engine.ts';
import { baseImage } from '../images/images.ts';
import { createDockerWorld, type DockerWorld } from '../world.ts';

/** A request sends its path to n2 on the connection that the request before it opened. n2 prints and stores the path. */
const program = `
const net = require('node:net');
net.createServer((socket) => socket.on('error', () => {}).on('data', (bytes) => {
  require('node:fs').appendFileSync('/data/log', bytes);
  console.log(String(bytes));
}).write('hello')).listen(81);
let open;
require('node:http').createServer(({ url }, response) => {
  open?.end(url);
  open = net.connect(81, 'n2').on('error', () => {}).once('data', () => response.end());
}).listen(80);
`;
const patience = { timeout: 20_000 };
const roles = { n1: 'node', n2: 'node' };
const recorder = createRecorder({
  nodes: ['n1', 'n2'],
  schedule: [],
} as unknown as HistoryHeader);
let world: DockerWorld;

beforeAll(async () => {
  const image = await baseImage({ engine: connectEngine() });
  const target = {
    name: 'moments',
    kind: 'system',
    worlds: ['docker'],
    reference: {},
    clients: {},
    patterns: [],
    defaultNodes: 2,
    roles: () => roles,
    system: { container: () => ({ image, command: ['node', '-e', program], ports: [80], dataFolder: '/data' }) },
  } satisfies Target;
  world = await createDockerWorld({ target, variant: {}, roles, seed: 1, recorder, messages: false, laterNemeses: [] });
});
afterAll(() => world?.close());

const send = (path: string) => fetch(`http://${world.connection(0, 'n1').address('n1')}${path}`);
const cut = (from: string, to: string) => world.cluster.inject({ kind: 'cut', grudge: new Map([[to, [from]]]) });

test('a stalled message arrives after a newer one, although its sender is cut off and dead', async () => {
  const { inject, activities } = world.cluster;
  const idle = await inject({ kind: 'stall', nodes: ['n2'] });
  expect([idle.evidence, await idle.heal()]).toMatchObject([{ nothingToDo: true }, { took: true }]);

  const lines: string[] = [];
  await activities?.watch('line', (line) => line.kind === 'line' && lines.push(`${line.node} ${line.text}`));
  await send('/');
  const stall = await inject({ kind: 'stall', nodes: ['n2'] });
  await send('/old');
  await send('/new');
  await expect.poll(() => lines, patience).toEqual(['n2 /new']);
  const others = [await cut('n1', 'n2'), await inject({ kind: 'kill', nodes: ['n1'] })];
  await stall.heal();
  await expect.poll(() => lines, patience).toEqual(['n2 /new', 'n2 /old']);
  for (const fault of others) await fault.heal();
});

test('a watch of files outlasts a watch of sites', async () => {
  const seen: NodeActivity[] = [];
  const sites = await world.cluster.watchSites?.(['n2']);
  const stop = await world.cluster.activities?.watch('file', (activity) => seen.push(activity));
  await sites?.stop();
  for (const path of ['/a', '/b', '/c']) await send(path);
  await expect.poll(() => seen, patience).toContainEqual(expect.objectContaining({ node: 'n2', call: 'write' }));
  stop?.();
});

test('a slice of held packets does not fail the probe of another fault', async () => {
  const hold = await world.cluster.inject({ kind: 'hold', grudge: new Map([['n2', ['n1']]]), isAtReceiver: true });
  let isProbing = true;
  const healing = (await cut('n2', 'n1')).heal().finally(() => {
    isProbing = false;
  });
  while (isProbing) await hold.release?.('n1', 'n2', 1e9);
  await hold.heal();
  expect(await healing).toMatchObject({ took: true });
});

test('cuts that change the rules during a probe are all proved', async () => {
  for (let round = 0; round < 3; round++) {
    const faults = [await cut('n1', 'n2'), await cut('n2', 'n1')];
    for (const fault of faults) {
      expect(await fault.heal()).toMatchObject({ took: true, how: expect.stringContaining('during the fault: 0 of') });
    }
  }
  await world.run(() => true);
  expect(firstMalfunction(recorder.soFar())).toBeUndefined();
});
