// A mistake in a config file is reported as such, before the load.
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { defineService } from '../assembly/define-service.ts';
import type { Connection } from '../core/model/target.ts';
import type { Completion } from '../core/model/types.ts';
import { createRandom } from '../core/util/random.ts';
import { httpClient } from './http/client.ts';
import type { HttpRequests } from './http/session.ts';
import { atMostOnce } from './invariants/effects.ts';
import { always, eventually } from './invariants/invariant.ts';
import { conserved, withinBounds } from './invariants/quantities.ts';
import type { Service } from './service.ts';

const server = createServer(({ url = '', headers }, response) => {
  const status = Number(/^\/(\d{3})$/.exec(url)?.[1] ?? 200);
  response.writeHead(status).end(JSON.stringify({ price: null, leader: true, key: headers['idempotency-key'] }));
});
beforeAll(() => new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve)));
afterAll(() => void server.close().closeAllConnections());

const address = () => `127.0.0.1:${(server.address() as AddressInfo).port}`;
const connection = { node: 'n1', random: createRandom(1), address, after() {} } as unknown as Connection;
const read = ({ get }: HttpRequests) => get<never>('/');
const base: Service = {
  name: 'shop',
  container: () => ({ image: 'shop', ports: [80] }),
  actions: { order: ({ post }) => post('/') },
  invariants: [always('up', { read, check: () => true })],
};
const define = (change: object) => defineService({ ...base, ...change });

describe('when the config file is loaded', () => {
  test.each<[string, () => unknown]>([
    ['has no option `invariant`', () => define({ invariant: [] })],
    ['`scenario` has no option `duraton`', () => define({ scenario: { duraton: 1 } })],
    ['`httpClient` has no option `timeout`', () => httpClient({}, { timeout: 1 } as never)],
    ['`order` has no option `wieght`', () => define({ actions: { order: { wieght: 1, run() {} } } })],
    ['`order` needs a function as `run`', () => define({ actions: { order: {} } })],
    ['`order` has the weight 0', () => define({ actions: { order: { weight: 0, run() {} } } })],
    ['nothing checks their results', () => define({ invariants: [] })],
    ['has no actions', () => define({ actions: undefined })],
    ['not an invariant', () => define({ invariants: [() => true] })],
    ['`order` is already in use', () => define({ invariants: [always('order', { check: () => true })] })],
    [
      'the action `ordr`, which does not exist',
      () => define({ invariants: [atMostOnce('a', { action: 'ordr', read })] }),
    ],
    ['has 30 as `within`', () => eventually('a', { read, check: () => true, within: 30 as never })],
    ['has `every`, but no `read`', () => always('a', { check: () => true, every: '1s' })],
    ['`accept.statuses` has no option `ordr`', () => define({ accept: { statuses: { ordr: [503] } } })],
    ['has [500] for `up`', () => define({ accept: { statuses: { up: [500] } } })],
    ['names `wroker`, which is not a service', () => define({ accept: { crashes: ['wroker'] } })],
    ['has no valid range', () => withinBounds('a', { read })],
    ['`leads` needs the state', () => define({ leads: () => true })],
  ])('%s', (message, attempt) => {
    expect(attempt).toThrow(expect.objectContaining({ code: 'bad-usage', message: expect.stringContaining(message) }));
  });
});

describe('when the containers are ready', () => {
  test.each<[string, object]>([
    ['instead of a number or an object of numbers', { invariants: [conserved('money', { read })] }],
    ['returned a promise', { invariants: [always('a', { read, check: (async () => true) as never })] }],
    ['threw for', { invariants: [always('a', { read, check: ({ a: { b } }) => b })] }],
    [
      'names the action `orders`',
      { invariants: [always('a', { read, check: (_, past) => !past.requests('orders') })] },
    ],
    ['returned NaN at `sum`', { invariants: [conserved('a', { read: async () => ({ sum: Number.NaN }) })] }],
    ['mistakes.test.ts:', { invariants: [conserved('a', { read: async () => JSON.parse('null').sum })] }],
    ['`setup` failed: HTTP 500', { setup: ({ post }: HttpRequests) => post('/500') }],
    ['`input` of the action `order` threw', { actions: { order: { input: () => JSON.parse(''), run() {} } } }],
  ])('%s', async (message, change) => {
    await expect(define(change).prepare?.(connection, 'shop/actions')).rejects.toThrow(message);
  });

  test('a `read` that returns the whole response body', async () => {
    const target = define({ clients: { register: httpClient({ read }) } });
    await expect(target.prepare?.(connection, 'register')).rejects.toThrow(
      /Your client's `read` returned \{"price":null/,
    );
    await expect(target.prepare?.(connection, 'shop/actions')).resolves.toBeUndefined();
  });
});

describe('the outcome of an action', () => {
  test.each<[string, Completion['type'], NonNullable<Service['actions']>[string]]>([
    ['202', 'ok', ({ post }) => post('/202')],
    ['409', 'fail', ({ post }) => post('/409')],
    ['`reject`', 'fail', async ({ reject }) => reject('sold out')],
    ['503', 'info', ({ post }) => post('/503')],
    ['409 after another write', 'info', ({ post }) => post('/').then(() => post('/409'))],
    [
      '409 after a write to another service',
      'info',
      ({ post, at }) =>
        at('bank')
          .post('/')
          .then(() => post('/409')),
    ],
    ['409 after a direct connection', 'info', ({ post, address }) => post('/409', address('db'))],
    ["a driver's error", 'info', () => Promise.reject(new Error('connection terminated'))],
  ])('%s is %s', async (_, type, order) => {
    expect(await invoke(order)).toMatchObject({ type });
  });

  test("a driver's timeout is a missing answer, and any other error is noted", async () => {
    const throwing = (code?: string) => invoke(() => Promise.reject(Object.assign(new Error('timeout'), { code })));
    expect(await throwing('ETIMEDOUT')).toEqual({ type: 'info', kind: 'timeout', error: expect.any(String) });
    expect(await throwing()).toMatchObject({ kind: 'other', notes: { thrown: 'error' } });
  });

  test('the key can be sent as a header', async () => {
    const completion = await invoke(({ key, post }) => post('/', {}, { 'idempotency-key': key }));
    expect(completion).toMatchObject({ output: { key: 'order-1' } });
  });

  const invoke = (order: NonNullable<Service['actions']>[string]) =>
    new Promise<Completion>((done) =>
      define({ actions: { order } })
        .clients['shop/actions']?.(connection, {})
        .invoke({ action: 'order', key: 'order-1', input: null }, done),
    );
});

test('the load waits until the cluster has formed', async () => {
  const assemble = (change: object) =>
    define({ inspect: '/status', ...change }).system?.assemble?.({ n1: address() }, {});
  await expect(assemble({ leads: ({ leader }: { leader: boolean }) => leader })).resolves.toContain('n1 reports');
  await expect(assemble({ leads: () => false })).rejects.toThrow('n1 reports');
  await expect(assemble({ leads: () => true, formed: () => false })).rejects.toThrow('n1 reports');
});
