/** Records and traps the calls from two replicas of an API to a store. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { CallFault, CallPoint, Calls } from '../../core/faults/cluster.ts';
import { createRecorder } from '../../core/history/history.ts';
import type { SystemContainer, Target } from '../../core/model/target.ts';
import type { HistoryHeader } from '../../core/model/types.ts';
import { connectEngine } from './engine/engine.ts';
import { baseImage } from './images/images.ts';
import { leftoversOf } from './testing/leftovers.ts';
import { tracesOf } from './testing/traces.ts';
import { createDockerWorld, type DockerWorld } from './world.ts';

/** The API makes two calls for each request, over a pooled connection. The store lists the calls that it got for a key. */
const program = `
const http = require('node:http');
const agent = new http.Agent({ keepAlive: true });
const steps = {};
const post = (path) => new Promise((resolve, reject) => http
  .request('http://store' + path, { agent, method: 'POST', headers: { authorization: 'Basic c2VjcmV0' } }, (response) => response.resume().on('end', resolve))
  .on('error', reject)
  .end(process.env.DB_PASSWORD));
http.createServer(async ({ method, url }, response) => {
  const [, step, key] = url.split('/');
  if (step === 'order') {
    response.end(await post('/charge/' + key).then(() => post('/ship/' + key)).then(() => 'done', (error) => error.code));
  } else response.end(method === 'POST' ? String((steps[key] ??= []).push(step)) : (steps[key] ?? []).join(' '));
}).listen(80);
`;

const roles = { 'api-1': 'node', 'api-2': 'node', store: 'node' };
const recorder = createRecorder({ nodes: Object.keys(roles), schedule: [] } as unknown as HistoryHeader);
let world: DockerWorld;
let calls: Calls;

beforeAll(async () => {
  const image = await baseImage({ engine: connectEngine() });
  const container: SystemContainer = {
    image,
    command: ['node', '-e', program],
    ports: [80],
    environment: { DB_PASSWORD: 'correct-horse' },
  };
  const target = {
    name: 'calls',
    kind: 'system',
    worlds: ['docker'],
    reference: {},
    clients: {},
    patterns: [],
    defaultNodes: 3,
    roles: () => roles,
    system: { container: () => container, recordCalls: true },
  } satisfies Target;
  world = await createDockerWorld({ target, variant: {}, roles, seed: 1, recorder, messages: false });
  expect(recorder.soFar().events.filter(({ kind }) => kind === 'note')).toEqual([]);
  calls = world.cluster.calls as Calls;
});
afterAll(() => world?.close());

const get = (node: string, path: string): Promise<string> =>
  fetch(`http://${world.connection(0, node).address(node)}${path}`, { headers: { connection: 'close' } }).then(
    (response) => response.text(),
    () => 'no response',
  );
const order = (key: string, node = 'api-1') => get(node, `/order/${key}`);
const stepsOf = (key: string) => get('store', `/steps/${key}`);
const trapAt = (fault: CallFault, step: string, more: Partial<CallPoint> = {}) =>
  calls.trap({ from: 'api', to: 'store', label: `POST /${step}/:id`, occurrence: 1, fault, ...more });

test('calls are recorded on the clock of the run, without secrets or the requests of clients', async () => {
  const before = world.now();
  expect(await order('k1')).toBe('done');
  const after = world.now();
  expect(await calls.flush()).toEqual([]);
  const recorded = recorder.soFar().calls ?? [];
  expect(recorded).toMatchObject([
    { from: 'api-1', to: 'store', label: 'POST /charge/:id', request: 'POST /charge/k1\n\n***', reply: '200 OK\n\n1' },
    { from: 'api-1', to: 'store', label: 'POST /ship/:id' },
  ]);
  const times = [before, ...recorded.flatMap(({ sentAt, answeredAt = -1 }) => [sentAt, answeredAt]), after];
  expect(times).toEqual(times.toSorted((a, b) => a - b));
});

test('a held request arrives only when it is released, while others pass', async () => {
  const trap = await trapAt('hold', 'charge', { occurrence: 2 });
  expect(await order('k2', 'api-2')).toBe('done');
  const held = order('k3');
  const { call, heal } = await trap.sprung;
  expect(call.request).toContain('k3');
  expect(await order('k4')).toBe('done');
  expect(await stepsOf('k3')).toBe('');
  expect(await heal()).toMatchObject({ took: true });
  expect([await held, await stepsOf('k3')]).toEqual(['done', 'charge ship']);
  expect(await trap.disarm()).toEqual({ matches: 2, isSprung: true });
});

test('a request whose reply is lost takes effect, also after the callee has restarted', async () => {
  const trap = await trapAt('lose-reply', 'charge', { contains: 'k6' });
  await (await world.cluster.inject({ kind: 'kill', nodes: ['store'] })).heal();
  expect(await order('k5')).toBe('done');
  expect([await order('k6'), await stepsOf('k6')]).toEqual(['ECONNRESET', 'charge']);
  expect((await trap.sprung).evidence).toMatchObject({ took: true });
  await trap.disarm();
});

test.each([
  ['kill-before', 'ship', 'k7', 'api-2'],
  ['kill-after', 'charge', 'k8', 'api-1'],
] as const)('%s %s kills the replica between its two calls', async (fault, step, key, node) => {
  const trap = await trapAt(fault, step);
  expect(await order(key, node)).toBe('no response');
  const { call, evidence, heal } = await trap.sprung;
  expect([call, evidence, await heal()]).toMatchObject([{ from: node }, { took: true }, { took: true }]);
  await trap.disarm();
  expect([await order(`${key}0`, node), await stepsOf(key)]).toEqual(['done', 'charge']);
});

test('a disarmed trap does nothing', async () => {
  const trap = await trapAt('kill-before', 'charge');
  expect(await trap.disarm()).toEqual({ matches: 0, isSprung: false });
  expect(await order('k9')).toBe('done');
});

test('nothing is left behind if the run ends while a request is held', async () => {
  const trap = await trapAt('hold', 'charge');
  const held = order('k10');
  await trap.sprung;
  await Promise.all([world.close(), held]);
  expect([await leftoversOf(connectEngine(), world.runId), await tracesOf(world.runId)]).toEqual([[], []]);
});
