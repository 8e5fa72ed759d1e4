/** Stubs in the simulator. Containers share all of this but the transport, which `stubs.docker.test.ts` covers. */

import { expect, onTestFinished, test } from 'vitest';
import { defineService } from '../../harness/assembly/define-service.ts';
import type { ActiveFault, CallFault, Calls } from '../../harness/core/faults/cluster.ts';
import { stubExchangesOf } from '../../harness/core/measure/stub-traffic.ts';
import type { JsonObject } from '../../harness/core/model/types.ts';
import { valid } from '../../harness/core/model/verdict.ts';
import type { World } from '../../harness/core/model/world.ts';
import { createRandom } from '../../harness/core/util/random.ts';
import { withUnknownHosts } from '../../harness/run/vacuity/vacuity.ts';
import type { Stub } from '../../harness/service/stubs/stubs.ts';
import { callerFile, callFrom, during, worldOptionsOf } from '../../harness/worlds/common/stubs/testing/stubbed.ts';
import { createServiceWorld } from '../../harness/worlds/sim/services/world.ts';
import { nemeses } from '../../nemeses/index.ts';

const serviceWith = (stubs: Record<string, Stub>) =>
  defineService({
    name: 'shop',
    programs: { api: { entry: callerFile, ports: [80] } },
    clients: {},
    faults: ['none'],
    stubs,
  });

async function start(stub: Stub) {
  const options = worldOptionsOf(serviceWith({ 'pay.example': stub }));
  const world = await createServiceWorld({ ...options, laterNemeses: ['dependency'] });
  onTestFinished(world.close);
  const log = world.cluster.stubs?.logOf('pay.example');
  const call = (path: string, more?: object) => callFrom(world, `http://pay.example${path}`, more);
  return { world, log, call, history: options.recorder.soFar };
}

test('a route gets the parsed request, and its result becomes the response', async () => {
  const { world, log, call, history } = await start({
    'POST /charges': ({ id, body }) => (body.card === 'bad' ? Response.json({ id }, { status: 402 }) : { id }),
    'GET /charges/:id': ({ params, query }, { effects }) => `${params.id} ${query.of} ${effects().length}`,
    '* /*': () => undefined,
  });
  const form = { headers: { 'content-type': 'application/x-www-form-urlencoded' }, body: 'card=bad' };
  const replies = await during(world, async () => [
    await call('/charges', { body: '{"cart":12345678901234567890}' }),
    await call('/charges', form),
    await call('/charges/a%2F1?of=me', { method: 'GET' }),
    await call('/charges/1/refund'),
  ]);
  expect(replies).toEqual(['200 {"id":"req_1"}', '402 {"id":"req_2"}', '200 a/1 me 1', '204 ']);
  expect(log?.requests('POST /charges').map(({ status }) => status)).toEqual([200, 402]);
  expect(log?.effects('POST /charges')).toMatchObject([{ from: 'api', body: { cart: '12345678901234567890' } }]);
  expect(() => log?.effects('POST /charge')).toThrow('has no route `POST /charge`');
  expect(history().calls?.[1]).toMatchObject({
    from: 'api',
    to: 'pay.example',
    label: 'POST /charges',
    isToStub: true,
  });
});

test('an idempotency key takes effect once, also for concurrent repeats, but a server error is not replayed', async () => {
  const { world, log, call } = await start({
    idempotencyKey: 'Idempotency-Key',
    async 'POST /charges'({ id }, { requests }) {
      await new Promise((resolve) => setTimeout(resolve, 1000));
      return requests().length === 0 ? new Response('', { status: 500 }) : id;
    },
  });
  const charge = (key?: string) => call('/charges', { headers: { 'idempotency-key': key ?? '' } });
  const replies = await during(world, async () => [
    await charge('a'),
    ...(await Promise.all([charge('a'), charge('a')])),
    await charge('a'),
    await charge('b'),
    await charge(),
    await charge(),
  ]);
  expect(replies).toEqual(['500 ', ...[2, 2, 2, 5, 6, 7].map((id) => `200 req_${id}`)]);
  expect(log?.effects().map(({ id }) => id)).toEqual(['req_2', 'req_5', 'req_6', 'req_7']);
});

test.each<[CallFault, RegExp, number, number]>([
  ['answer-503', /^503 /, 0, 0],
  ['answer-429', /^429 .*retry after 1/, 0, 0],
  ['kill-before', /^no response/, 0, 0],
  ['kill-after', /^no response/, 1, 1],
  ['lose-reply', /^ECONNRESET/, 1, 1],
  ['hold', /^204/, 0, 1],
])('%s at a call to a stub', async (fault, outcome, effectsBeforeHeal, effects) => {
  const { world, log, call } = await start({ 'POST /charges': () => undefined });
  const seen = await during(world, async () => {
    const point = { from: 'api', to: 'pay.example', label: 'POST /charges', occurrence: 1, fault };
    const trap = await (world.cluster.calls as Calls).trap(point);
    const called = call('/charges');
    const { evidence, heal } = await trap.sprung;
    await world.cluster.sleep(1e9);
    const before = log?.effects().length;
    await heal();
    return [evidence.took, before, await called, await trap.disarm()];
  });
  expect(seen).toEqual([true, effectsBeforeHeal, expect.stringMatching(outcome), { matches: 1, isSprung: true }]);
  expect(log?.effects()).toHaveLength(effects);
});

test('the same seed gives the same run, whatever a route draws', async () => {
  const run = async () => {
    const { world, call, history } = await start({ 'POST /charges': () => [Math.random(), Date.now()] });
    await during(world, () => Promise.all([call('/charges'), call('/charges')]));
    await world.close();
    expect(history().calls).toHaveLength(2);
    return [world.hash?.(), history().calls];
  };
  expect(await run()).toEqual(await run());
});

test('a host without a stub does not exist, and the result names it', async () => {
  const { world, history } = await start({ '* /*': () => undefined });
  expect(await during(world, () => callFrom(world, 'http://mail.example/'))).toBe('ENOTFOUND');
  const [, verdict] = withUnknownHosts([valid('other', '')], history());
  expect(verdict?.summary).toContain('mail.example (asked for by api)');
});

test.each([
  ['http://pay.example/refunds', 'The stub for `pay.example` has no route for `POST /refunds`, which api sent.'],
  ['http://pay.example/charges', /^The route `POST \/charges` of the stub .* threw SyntaxError.*stubs.test.ts:\d+/],
  ['https://pay.example/refunds', 'The stub for `pay.example` has no route for `POST /refunds`, which api sent.'],
])('a request to %s ends the run as a mistake in the test', async (url, message) => {
  const { world } = await start({ 'POST /charges': ({ text }) => JSON.parse(text) });
  await expect(during(world, () => callFrom(world, url))).rejects.toThrow(message);
});

test.each<[object, string]>([
  [{ 'https://pay.example': { '* /*': String } }, 'cannot answer for `https://pay.example`'],
  [{ '192.0.2.1': { '* /*': String } }, 'cannot answer for `192.0.2.1`'],
  [{ 'pay.example': String }, 'must map host names to routes'],
  [{ 'pay.example': {} }, 'has no routes'],
  [{ 'pay.example': { idempotency: 'key' } }, '`idempotency`, which is neither a route nor an option'],
  [{ 'pay.example': { idempotencyKey: true } }, 'has the `idempotencyKey` true'],
  [{ 'pay.example': { 'POST /charges': { id: 1 } } }, 'needs a function as `POST /charges`'],
])('invalid stubs are refused (%#)', (stubs, message) => {
  expect(() => serviceWith(stubs as Record<string, Stub>)).toThrow(message);
});

/** Injects `dependency`, and returns its heal. */
async function degrade({ cluster }: World, options: JsonObject) {
  const faults: Promise<ActiveFault>[] = [];
  const context = { cluster, random: createRandom(1), record() {}, inflict: (fault: never) => faults.push(fault) };
  await nemeses.dependency.inject(context as never, options);
  return ((await faults[0]) as ActiveFault).heal;
}

test.each<[JsonObject, string[], number]>([
  [{}, ['503', '503', '503'], 0],
  [{ status: 429, every: 2 }, ['200', '429', '200'], 2],
  [{ failure: 'close', times: 1 }, ['ECONNRESET', '200', '200'], 2],
  [{ failure: 'close-reply', contains: 'c' }, ['200', '200', 'ECONNRESET'], 3],
  [{ answers: [{}, { status: 429, latencyMs: 5 }] }, ['200', '429', '200'], 2],
  [{ route: 'POST /a' }, ['503', '200', '200'], 2],
])('`dependency` with %j', async (options, statuses, effects) => {
  const { world, log, call, history } = await start({ 'POST /a': () => ({}), as: 'sink' });
  const replies = await during(world, async () => {
    await degrade(world, options);
    return [await call('/a'), await call('/b'), await call('/c')];
  });
  expect(replies?.map((reply) => reply.split(' ')[0])).toEqual(statuses);
  expect(log?.effects()).toHaveLength(effects);
  expect(stubExchangesOf(history()).map(({ outcome }) => outcome)).toEqual(
    statuses.map((status) => Number(status) || 'closed'),
  );
});

test('lists of answers are used in turn, and a date in `Retry-After` follows the simulated clock', async () => {
  const { world, call } = await start({ as: 'sink' });
  const replies = await during(world, async () => {
    await degrade(world, { answers: [{ retryAfter: 2 }, { status: 429, retryAfterAs: 'none' }] });
    await degrade(world, { answers: [{ retryAfter: 600, retryAfterAs: 'date', latencyMs: 5 }] });
    return [await call('/'), await call('/'), await call('/')];
  });
  expect(replies?.join('\n')).toMatch(/^503 .*after 2\)\n429 .*}\n503 .*Wed, 01 Jan 2025 00:10:\d\d GMT\)$/);
});

test('a stub with a capacity serves in turn, and a hanging request ends with its fault', async () => {
  const { world, call, history } = await start({ as: 'sink' });
  await during(world, async () => {
    await degrade(world, { latencyMs: 10_000, capacity: 2, contains: 'slow' });
    const heal = await degrade(world, { failure: 'hang', contains: 'stuck' });
    const stuck = call('/stuck');
    await Promise.all([call('/slow'), call('/slow'), call('/slow')]);
    await Promise.all([heal(), stuck]);
  });
  const times = stubExchangesOf(history()).map(({ path, endedAt }) => `${path} ${Math.round(Number(endedAt) / 1e10)}`);
  expect(times.sort()).toEqual(['/slow 1', '/slow 1', '/slow 2', '/stuck 2']);
});

test('a store returns what was put, and a group is told apart by port whatever the Host header says', async () => {
  const world = await createServiceWorld(
    worldOptionsOf(serviceWith({ db: { as: 'store' }, web: { as: 'backend', replicas: 2, port: 8001 } })),
  );
  onTestFinished(world.close);
  const replies = await during(world, async () => [
    await callFrom(world, 'http://db/a', { method: 'GET' }),
    await callFrom(world, 'http://db/a', { method: 'PUT', body: '7' }),
    await callFrom(world, 'http://db/a', { method: 'GET' }),
    await callFrom(world, 'http://web-2:8002/', { headers: { host: 'shop.example' } }),
  ]);
  expect(replies).toEqual(['404 ', '200 {}', '200 7', '200 {"host":"web-2"}']);
});

test.each([
  { target: 'pay' },
  { route: 'GET /' },
  { capacity: 2 },
  { status: 200 },
  { failure: 'slow' },
  { count: 2 },
  { retryAfter: 0.5 },
  { answers: [{ times: 1 }] },
  { status: 500, answers: [{}] },
])('`dependency` refuses %j', (options) => {
  const topology = { roles: {}, stubRoutes: [{ host: 'pay.example', routes: ['* /*'] }] };
  expect(() => nemeses.dependency.validate(options as never, topology)).toThrow(`\`${Object.keys(options)[0]}\``);
});
