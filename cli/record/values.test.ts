/** Values whose place in a request hides what they are. */
import { expect, test } from 'vitest';
import { warningsAbout } from './explain.ts';
import { flowOf } from './flow.ts';
import { selectRequests } from './requests.ts';
import { configOf, exchange } from './testing.ts';

test('names in a list, and a name that a POST creates in its path, become the fresh name', async () => {
  const config = await configOf(
    exchange('POST /users 201', { usernames: ['ann'] }, [{ name: 'ann', type: 'users' }]),
    exchange('POST /groups/physics 201', null, { name: 'physics' }),
    exchange('POST /groups/physics/users', { users: ['ann'] }, {}),
  );
  expect(config).toContain("post('/users', { usernames: [key] })");
  expect(config).not.toMatch(/ann|physics/i);
});

test('an ID inside a JSON parameter comes from its output', async () => {
  const where = (filter: object): string => `GET /teams?where=${encodeURIComponent(JSON.stringify(filter))}`;
  const config = await configOf(
    exchange('POST /players 201', {}, { objectId: 'LI0J54VqGG' }),
    exchange(where({ member: { objectId: 'LI0J54VqGG' } }), null, []),
  );
  expect(config).toContain(
    'encodeURIComponent(JSON.stringify({ member: { objectId: outputs.createPlayer.objectId } }))',
  );
});

test('of several equal IDs, a field takes the one of its own type', async () => {
  const config = await configOf(
    exchange('POST /users 201', {}, { id: 2 }),
    exchange('GET /entries', null, { entries: [{ user_id: 2, id: 2 }] }),
    exchange('PUT /entries', { entry_ids: [2] }, {}),
    exchange('PUT /entries/2/star', null, {}),
  );
  expect(config.match(/outputs\.[\w.[\]]+\w/g)).toEqual(Array(2).fill('outputs.entries.entries[0].id'));
  expect(config).toContain('get<{ entries: [{ id: number }] }>');
});

test("a page's heartbeats and beacons are left out, but a script's ping is a step", async () => {
  const fromPage = (mode: string) => ({ headers: { 'sec-fetch-dest': 'empty', 'sec-fetch-mode': mode } });
  const config = await configOf(
    exchange('POST /notes 201', {}, {}, fromPage('cors')),
    exchange('POST /editing/ping/7', {}, {}, fromPage('cors')),
    exchange('POST /editing/release', {}, {}, fromPage('no-cors')),
    exchange('POST /hooks/ping', {}, {}),
  );
  expect(config.match(/(?<=post\(')[^']+/g)).toEqual(['/notes', '/hooks/ping']);
});

test('a read as the new account is kept, even if it shows no name', async () => {
  const headers = { authorization: `Basic ${btoa('ann:hunter22')}` };
  const config = await configOf(
    exchange('POST /users 201', { username: 'ann', password: 'hunter22' }, {}),
    exchange('GET /baskets', null, [], { headers }),
    exchange('GET /profile', null, { name: 'ann' }, { headers }),
  );
  expect(config).toContain("'/baskets'");
});

test('the IDs in `from` and `to` come from their outputs, but an equal amount stays', async () => {
  const config = await configOf(
    exchange('POST /wallets 201', {}, { id: 1 }),
    exchange('POST /wallets 201', {}, { id: 2 }),
    exchange('POST /transfers 201', { from: 1, to: 2, amount: 1 }, {}),
  );
  expect(config).toContain('{ from: outputs.createWallet.id, to: outputs.createWallet2.id, amount: 1 }');
});

test('the list that a new thing belongs to is kept beside its page', async () => {
  const config = await configOf(
    exchange('POST /checkout 201', {}, { id: 7 }),
    exchange('GET /orders/7', null, { id: 7 }),
    exchange('GET /orders', null, [{ id: 7 }]),
    exchange('GET /countries', null, ['NZ']),
  );
  expect(config).toContain("get('/orders')");
  expect(config).not.toContain('countries');
});

test('a PIN, and a value beside the name of a secret, are variables', async () => {
  const body = { pin: 918273, settings: [{ key: 'DB_PASSWORD', value: 'hunter22' }] };
  expect(await configOf(exchange('POST /apps 201', body, {}))).not.toMatch(/918273|hunter22/);
});

test('a time and a very large number get a warning', async () => {
  const body = '{"expiresAt":"2027-01-31T12:00:00Z","count":9007199254740993}';
  const { requests } = await selectRequests([exchange('POST /offers 201', body, {})]);
  expect(warningsAbout(flowOf('shop', requests).steps)).toEqual([
    expect.stringContaining('in `expiresAt` in every run'),
    expect.stringContaining('in `count` as text'),
  ]);
});

test('a long ID comes from the write that made it, also inside a text', async () => {
  const id = '1140425509f142039b74cdc11bb176cf';
  const config = await configOf(
    exchange('POST /runs/create', {}, { run: { info: { uuid: id } } }),
    exchange('POST /versions/create', { source: `runs:/${id}/model` }, { version: { run_id: id } }),
    exchange(`GET /runs/get?run_id=${id}`, null, {}),
  );
  expect(config).not.toContain(id);
  expect(config.match(/outputs\.[\w.]+/g)).toEqual(Array(2).fill('outputs.createRun.run.info.uuid'));
  expect(config).toContain(".read('run',");
});
