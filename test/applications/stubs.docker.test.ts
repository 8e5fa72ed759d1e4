/** What stubs need on containers: names, TLS and the relay. `stubs.test.ts` covers the rest. */
import { readFileSync } from 'node:fs';
import { rootCertificates } from 'node:tls';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { defineService } from '../../harness/assembly/define-service.ts';
import type { Calls } from '../../harness/core/faults/cluster.ts';
import { stubExchangesOf } from '../../harness/core/measure/stub-traffic.ts';
import { type StubFailure, unknownHostNote } from '../../harness/core/model/stack/stub.ts';
import type { WorldOptions } from '../../harness/core/model/world.ts';
import { callerFile, callFrom, worldOptionsOf } from '../../harness/worlds/common/stubs/testing/stubbed.ts';
import { connectEngine } from '../../harness/worlds/docker/engine/engine.ts';
import { baseImage } from '../../harness/worlds/docker/images/images.ts';
import { createDockerWorld, type DockerWorld } from '../../harness/worlds/docker/world.ts';

const [ownAuthority = ''] = rootCertificates;
let options: WorldOptions;
let world: DockerWorld;

beforeAll(async () => {
  const image = await baseImage({ engine: connectEngine() });
  const target = defineService({
    name: 'shop',
    nodes: ['api'],
    container: () => ({
      image,
      command: ['node', '-e', readFileSync(callerFile, 'utf8')],
      ports: [80],
      user: '1000',
      environment: { NODE_EXTRA_CA_CERTS: '/own.pem' },
      mounts: [{ to: '/own.pem', content: ownAuthority }],
    }),
    clients: {},
    faults: ['none'],
    stubs: {
      'pay.example': { port: 8443, 'POST /echo': ({ text }) => text },
      'late.example': { '* /*': () => undefined },
      'other.example': { '* /*': () => undefined },
    },
  });
  options = { ...worldOptionsOf(target), laterNemeses: ['dependency'] };
  world = await createDockerWorld(options);
});
afterAll(() => world?.close());

test.each(['http://pay.example', 'https://pay.example', 'https://pay.example:8443'])(
  'a stub answers at %s, and the call is decoded',
  async (origin) => {
    const body = `${origin} ${'é'.repeat(200_000)}`;
    expect(await callFrom(world, `${origin}/echo`, { body })).toBe(`200 ${body}`);
    const call = options.recorder.soFar().calls?.at(-1);
    expect(call).toMatchObject({ from: 'api', to: 'pay.example', protocol: 'http', label: 'POST /echo' });
    expect(call?.request).toContain(origin);
  },
);

// Requests are recorded only until the first `world.run` ends.
test.each<[StubFailure, RegExp, string | number]>([
  ['error', /^503/, 503],
  ['close', /ECONNRESET/, 'closed'],
  ['hang', /ECONNRESET/, 'abandoned'],
])('the fault %s reaches the caller, and the history has its outcome', async (failure, answer, outcome) => {
  const fault = world.cluster.stubs?.inject?.({
    matches: () => true,
    failure: () => failure,
    status: 503,
    capacity: 1,
  });
  const last = () => stubExchangesOf(options.recorder.soFar()).find(({ text }) => text === failure);
  const call = callFrom(world, 'https://pay.example/echo', { body: failure });
  await expect.poll(last).toBeDefined();
  if (failure === 'hang') await callFrom(world, 'abort');
  expect(await call).toMatch(answer);
  await expect.poll(last).toMatchObject({ outcome });
  await fault?.heal();
});

test('a client that opens a connection for each request is not taken for one that distrusts the stub', async () => {
  const call = () => callFrom(world, 'https://pay.example/echo', { body: 'a', headers: { connection: 'close' } });
  for (let count = 0; count < 5; count++) expect(await call()).toBe('200 a');
  await world.run(() => true);
});

test('a lost reply resets the TLS connection after the request has taken effect', async () => {
  const point = { from: 'api', to: 'pay.example', label: 'POST /echo', occurrence: 1, fault: 'lose-reply' } as const;
  await (world.cluster.calls as Calls).trap(point);
  expect(await callFrom(world, 'https://pay.example/echo', { body: 'lost' })).toBe('ECONNRESET');
  expect(world.cluster.stubs?.logOf('pay.example').effects().at(-1)?.text).toBe('lost');
});

test("the container's own authorities stay trusted", async () => {
  const container = connectEngine().getContainer(`pitchpole-${world.runId}-api`);
  const path = (await container.inspect()).Config.Env.join('\n').match(/NODE_EXTRA_CA_CERTS=(.*)/)?.[1];
  const archive = await container.getArchive({ path });
  let text = '';
  for await (const chunk of archive) text += chunk;
  expect(text).toContain(ownAuthority);
});

test('a host without a stub does not exist, and is noted', async () => {
  expect(await callFrom(world, 'https://mail.example/')).toBe('ENOTFOUND');
  const notes = () => options.recorder.soFar().events.filter(({ name }) => name === unknownHostNote);
  await expect.poll(notes).toMatchObject([{ node: 'api', data: 'mail.example' }]);
});

test('connections that were given up are no mistake if a request follows', async () => {
  for (let count = 0; count < 3; count++) await callFrom(world, 'https://late.example/', { ca: ownAuthority });
  expect(await callFrom(world, 'https://late.example/')).toBe('204 ');
  await world.run(() => true);
});

test('a failed command shows all of a short output, without its secrets', async () => {
  const exec = (...command: string[]) => world.connection(0, 'api').stack?.exec?.('api', command, 20_000);
  await exec('node', '-e', "console.log('root_token' + ':', 'q8Zr71kLm')");
  const failing = exec('sh', '-c', 'echo "denied $*" >&2; echo HINT >&2; exit 1', 'tool', 'q8Zr71kLm', '-phunter2');
  await expect(failing).rejects.toThrow('exit code 1: denied *** *** | HINT');
});

test('a client with its own list of authorities ends the run as a mistake in the test', async () => {
  const call = () => callFrom(world, 'https://other.example/', { ca: ownAuthority });
  expect(await Promise.all([call(), call(), call()])).toEqual(Array(3).fill('UNABLE_TO_VERIFY_LEAF_SIGNATURE'));
  await expect
    .poll(() => world.run(() => true).catch(String))
    .toContain('api closed 3 TLS connections to the stub for `other.example`');
});
