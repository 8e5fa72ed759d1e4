import { expect, test } from 'vitest';
import { stepIdOf } from '#harness/core/model/flow-step';
import type { Operation } from '#harness/core/model/types';
import type { Origin } from '../../record/check/values.ts';
import type { Profile } from '../model.ts';
import { withoutWorkers } from './capture.ts';
import { givenAgain, withValues } from './given-values.ts';
import type { Recorded } from './model.ts';
import { Neighbours } from './neighbours.ts';
import { omissionsOf } from './omissions.ts';
import { preparationsOf } from './preparations.ts';
import { captured, cartTest, recording } from './recording.fixture.ts';
import { whyUnlike } from './restore/trial.ts';
import { secretsOf } from './secrets.ts';
import { withCurrentPair, withCurrentShapes } from './selection.ts';
import { touchedByReads } from './touches.ts';

const lineOf = ({ exchange }: Recorded) => `${exchange.method} ${exchange.path}`;

test('a route has no ID and no name that a row holds, but keeps versions, kinds and verbs', () => {
  const requests = recording([
    captured('PUT /3.1/teams/blue', { inserts: { teams: { name: 'blue', kind: 'teams' } } }),
    captured('POST /3.1/teams/blue/close', { inserts: { events: { name: 'close' } } }),
    captured('GET /api/v2/users/ann%40example.com/keys/17?page=2'),
    captured('POST /graphql', { sends: { query: 'mutation { addItem(id: 3) { id } }' } }),
  ]);
  expect(requests.map(({ route }) => route)).toEqual([
    'PUT /3.1/teams/:id',
    'POST /3.1/teams/:id/close',
    'GET /api/v2/users/:id/keys/:id',
    'POST /graphql addItem',
  ]);
});

test('calls decide what a request is, and a write that found nothing to do is never used as a read', () => {
  const requests = recording([
    captured('POST /test/reset', { calls: ['TRUNCATE likes'] }),
    captured('POST /likes', { inserts: { likes: { id: 1 } } }),
    captured('POST /likes', { calls: ['SELECT likes'] }),
    captured('POST /likes', { status: 422 }),
    captured('POST /search', { calls: ['SELECT likes', 'UPDATE sessions'] }),
    captured('GET /likes', { calls: ['SELECT likes', 'UPDATE sessions'] }),
    captured('GET /me', { calls: ['UPDATE sessions'] }),
  ]);
  expect(requests.map(({ role }) => role)).toEqual(['reset', 'write', 'idle', 'refused', 'read', 'read', 'read']);
});

test('IDs survive other tests, other rows and another field', () => {
  const idsOf = (requests: readonly Recorded[]) => requests.slice(-4).map(({ step }) => stepIdOf(step));
  const ids = idsOf(recording(cartTest(1)));
  expect(idsOf(recording([captured('GET /health'), ...cartTest(5), ...cartTest(6)]))).toEqual(ids);
  const changed = recording([captured('POST /carts', { sends: { note: 'x' }, inserts: { carts: { id: 1 } } })]);
  expect(idsOf(changed)[0]).not.toBe(ids[0]);
  expect(withCurrentShapes(`${ids[0]}/app/cut/db:INSERT carts`, changed)).toBe(
    `${idsOf(changed)[0]}/app/cut/db:INSERT carts`,
  );
});

test('the ID of a pair survives a job that gives one of its requests another shape', () => {
  const patch = (...calls: string[]) => captured('PATCH /flags/1', { calls: ['UPDATE flags', ...calls] });
  const alike = recording([patch(), patch()]) as [Recorded, Recorded];
  const apart = recording([patch(), patch('INSERT stats')]) as [Recorded, Recorded];
  const [plain, withJob] = apart.map(({ step }) => stepIdOf(step));
  const start = `${plain}/app/hold/db:UPDATE flags/with`;

  expect(withCurrentPair(`${start}/another-request`, [apart])).toBe(`${start}/${withJob}`);
  expect(withCurrentPair(`${start}/${withJob}/late`, [alike])).toBe(`${start}/another-request/late`);
  expect(withCurrentPair(`${start}/${withJob}`, [alike, apart])).toBe(`${start}/${withJob}`);
  expect(withCurrentPair(`${start}/${plain}`, [alike])).toBeUndefined();
});

test('among parallel tests, each shape is tried once, with the partner and the read of its own test', () => {
  const tests = [11, 12, 13].map(cartTest);
  const neighbours = new Neighbours(recording([0, 1, 2, 3].flatMap((turn) => tests.flatMap((one) => one[turn] ?? []))));
  const [, item] = neighbours.examples() as [Recorded, Recorded];
  expect(neighbours.examples().map(lineOf)).toEqual(['POST /carts', 'POST /carts/11/items', 'POST /carts/11/pay']);
  expect(neighbours.pairs().map((pair) => pair.map(lineOf))).toContainEqual([
    'POST /carts/11/items',
    'POST /carts/11/pay',
  ]);
  expect(neighbours.around(item).map(lineOf)).toContain('GET /carts/11');
});

test('a new ID replaces the recorded one only where it names that kind of row', () => {
  const [, order, pay] = recording([
    captured('POST /users', { gets: { id: 1 }, inserts: { users: { id: 1 } } }),
    captured('POST /orders', { gets: { user_id: 1, id: 1 }, inserts: { orders: { id: 1 } } }),
    captured('POST /users/1/orders/1', { sends: { orderId: 1, quantity: 1 } }),
  ]) as [Recorded, Recorded, Recorded];
  const values = givenAgain(order, { ...order.exchange, response: '{"user_id":1,"id":2}' });
  expect(withValues(pay.exchange.path, pay, values)).toBe('/users/1/orders/2');
  expect(withValues(pay.exchange.body, pay, values)).toBe('{"orderId":2,"quantity":1}');
});

test("a cookie and a form's token are taken from the new page, in the encoding of their place", () => {
  const page = (token: string, sid: string) => ({
    response: `<form><input type="hidden" name="csrf" value="${token}"></form>`,
    responseHeaders: { 'content-type': 'text/html', 'set-cookie': `lang=en, sid=${sid}; Path=/` },
  });
  const headers = { cookie: 'sid=s%3Aq8Zr71kLm', 'content-type': 'application/x-www-form-urlencoded' };
  const [form, submit] = recording([
    captured('GET /new', page('Ab3dE9xQ77', 's%3Aq8Zr71kLm')),
    captured('POST /new', { headers, body: 'csrf=Ab3dE9xQ77&n=1' }),
  ]) as [Recorded, Recorded];
  const values = givenAgain(form, { ...form.exchange, ...page('Zz+9/$&aB==', 's%3An3wT0kenn') });
  expect(withValues(submit.exchange.body, submit, values, true)).toBe('csrf=Zz%2B9%2F%24%26aB%3D%3D&n=1');
  expect(withValues(headers.cookie, submit, values)).toBe('sid=s%3An3wT0kenn');
});

test('secrets are found in uploads, cookies, headers and links, and plain words are not taken for any', () => {
  const { exchange } = captured('POST /reset/9fK2mQ7xLp0aZr4TbW81', {
    headers: {
      'content-type': 'multipart/form-data; boundary=x',
      cookie: 'lang=en; s=q8Zr71kLm',
      'x-api-key': 'k-12345',
    },
    body: '--x\r\nContent-Disposition: form-data; name="user[password]"\r\n\r\nhunter\r\n--x--',
  });
  expect(new Set(secretsOf(exchange))).toEqual(new Set(['hunter', 'k-12345', 'q8Zr71kLm', '9fK2mQ7xLp0aZr4TbW81']));
});

test("the second customer's sign-up, login and cart come before a race of two payments, and no other request does", () => {
  const bob = { name: 'bob', password: 'example' };
  const requests = recording([
    ...cartTest(1).slice(0, 3),
    captured('POST /users', { sends: bob, inserts: { users: { name: 'bob' } } }),
    captured('POST /news', { inserts: { news: { id: 2 } } }),
    captured('POST /login', { sends: bob, gets: { token: 'q8Zr71kLm' } }),
    ...cartTest(2).slice(0, 2),
    captured('POST /carts/2/pay', { status: 409, headers: { authorization: 'Bearer q8Zr71kLm' } }),
  ]);
  const found = preparationsOf(requests, requests[2] as Recorded, requests.at(-1) as Recorded);
  expect(found.map(lineOf)).toEqual(['POST /users', 'POST /login', 'POST /carts', 'POST /carts/2/items']);
});

test.each([
  [['INSERT items', 'UPDATE sessions'], undefined],
  [['SELECT carts'], 'it omits `INSERT items`'],
  [['INSERT carts', 'INSERT items'], 'it also sends `INSERT carts`'],
])('a replay with the calls %j: %s', (calls, reason) => {
  const accepted = { completion: { type: 'ok', output: null }, returnedAt: 9 } as Operation;
  expect(whyUnlike(recording(cartTest(1))[1] as Recorded, accepted, captured('POST /', { calls }).calls)).toBe(reason);
});

test('requests of one route have other shapes if they write with other statements, or once and twice', () => {
  const applying = (...statements: string[]) => {
    const request = captured('POST /apply', { calls: statements.map(() => 'UPDATE counters') });
    const calls = request.calls.map((call, index) => ({
      ...call,
      request: `UPDATE counters SET a = ${statements[index]}`,
    }));
    return { ...request, calls };
  };
  const requests = recording([applying('a + 1'), applying('a + 2'), applying('$1'), applying('$1', '$1')]);
  expect(new Neighbours(requests).examples().map(({ position }) => position)).toEqual([0, 2, 3]);
});

test('a GET that counts its visits is raced and still read, and one that only stores a time is a read', () => {
  const visiting = (path: string, values: readonly (string | number)[]) => ({
    ...captured(`GET /${path}`, { calls: [`SELECT ${path}`, `UPDATE ${path}`] }),
    changes: values.map((value, index) => ({ table: path, row: { id: 1, value }, isNew: index === 1 })),
  });
  const requests = recording([visiting('links', [0, 1]), visiting('users', [Date.now() - 5000, Date.now()])]);
  expect([...touchedByReads(requests, { keys: [], clock: Date.now(), constants: new Map() })]).toEqual(['users.value']);
  const around = new Neighbours(requests).around(requests[0] as Recorded);
  expect(around.map(({ route, role }) => `${role} ${route}`)).toEqual([
    'write GET /links',
    'read GET /links',
    'read GET /users',
  ]);
});

test('of two requests with one shape, the one is tried that also takes the flag from another row', () => {
  const choosing = (id: number, before: number) => [
    {
      ...captured(`POST /addresses/${id}/default`, { calls: ['UPDATE addresses'] }),
      changes: [1, 2].flatMap((row) => [
        { table: 'addresses', row: { id: row, isDefault: row === before }, isNew: false },
        { table: 'addresses', row: { id: row, isDefault: row === id }, isNew: true },
      ]),
    },
    captured('GET /addresses', { calls: ['SELECT addresses'] }),
  ];
  expect(new Neighbours(recording([...choosing(1, 0), ...choosing(2, 1)])).examples().map(lineOf)).toEqual([
    'POST /addresses/2/default',
  ]);
});

test('a job that runs during a request is not expected of its replay', () => {
  const request = captured('POST /pay', { calls: ['DELETE jobs', 'UPDATE exports', 'UPDATE bills'] });
  const calls = request.calls.map((call, index) => ({
    ...call,
    from: index < 2 ? 'worker' : 'app',
    isPoll: index === 0,
  }));
  const { requests } = withoutWorkers({ requests: [{ ...request, calls }], between: [] }, ['app']);
  expect(recording(requests)[0]?.writes).toEqual([expect.stringContaining('UPDATE bills')]);
});

test('a token in the text of a page is followed into a later path', () => {
  const page = (code: string) => ({
    response: `<li>/join/${code}</li>`,
    responseHeaders: { 'content-type': 'text/html' },
  });
  const [invite] = recording([
    captured('POST /invites', page('9fK2mQ7xLp0aZr4TbW81')),
    captured('POST /join/9fK2mQ7xLp0aZr4TbW81'),
  ]) as [Recorded, Recorded];
  expect([...givenAgain(invite, { ...invite.exchange, ...page('Zr4TbW819fK2mQ7xLp0a') }).values()]).toEqual([
    'Zr4TbW819fK2mQ7xLp0a',
  ]);
});

test('procedures that only share their housekeeping are reads, and one with a write of its own is not', () => {
  const call = (method: string, ...calls: string[]) =>
    captured('POST /rpc', { sends: { jsonrpc: '2.0', method }, calls: ['CREATE', 'INSERT logins', ...calls] });
  const requests = recording([
    ...['getTask', 'searchTasks', 'isActive'].map((method) => call(method, 'SELECT tasks')),
    call('getNextTicket', 'UPDATE tickets'),
    call('createTask', 'INSERT tasks'),
  ]);

  expect(requests.map(({ role }) => role)).toEqual(['read', 'read', 'read', 'write', 'write']);
  expect(requests.map(({ writes }) => writes.length)).toEqual([0, 0, 0, 1, 1]);
});

test('of two requests with one shape, the one that reads before it writes is tested', () => {
  const blind = captured('POST /likes', { calls: ['UPDATE likes'] });
  const checking = captured('POST /likes', { calls: ['SELECT likes', 'UPDATE likes'] });
  expect(new Neighbours(recording([blind, checking])).examples()).toMatchObject([{ position: 1 }]);
});

test('a GET that changes a file is a gap', () => {
  const requests = recording([captured('GET /page'), { ...captured('GET /hit'), hasChangedFiles: true }]);
  const omissions = omissionsOf(
    { requests, profile: {} as Profile, originOf: () => ({}) as Origin },
    new Set(),
    new Map(),
  );
  expect(omissions).toMatchObject([{ request: 'GET /hit', isGap: true }]);
});

test('a secret in a path is no part of the route, although it looks like a word', () => {
  const requests = recording([
    captured('POST /admin/forgot', { sends: { password: 'admin' }, gets: { token: 'blue-horse-staple' } }),
    captured('POST /reset/blue-horse-staple'),
  ]);
  expect(requests.map(({ route }) => route)).toEqual(['POST /admin/forgot', 'POST /reset/:id']);
});
