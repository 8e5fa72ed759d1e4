// A suite as a team writes it: a fixture that truncates and seeds, parallel tests, and a POST that only reads.
import assert from 'node:assert/strict';
import pg from 'pg';

const { BASE_URL, DB_PORT, ROUNDS = 2, FAILS, PRIZES } = process.env;
const password = 'Sw0rdfish-of-ann';
const db = new pg.Client({
  host: process.env.DB_HOST ?? '127.0.0.1',
  port: Number(DB_PORT),
  user: 'postgres',
  password: 'example-password',
});
await db.connect();

async function logIn() {
  const headers = { 'content-type': 'application/json' };
  async function call(path, body) {
    const response = await fetch(BASE_URL + path, {
      method: body ? 'POST' : 'GET',
      headers,
      body: JSON.stringify(body),
    });
    return response.json();
  }
  headers.authorization = `Bearer ${(await call('/login', { name: 'ann', password })).ticket}`;
  return call;
}

async function testPrizes() {
  const call = await logIn();
  const { id } = await call('/prizes', { stock: 1000 });
  await call('/redeem', { claim: (await call(`/prizes/${id}/claims`, {})).id });
  assert.equal((await call(`/prizes/${id}`)).stock, 999);
  await call('/exports', {});
  assert.equal((await call('/exports')).count, 1);
}

async function testPoll(title) {
  const call = await logIn();
  const { id } = await call('/polls', { title });
  await call(`/polls/${id}/vote`, {});
  await call(`/polls/${id}/seat`, { name: 'ann' });
  assert.equal(await call(`/polls/${id}/seat`, { name: 'bob' }), 409);
  assert.equal((await call(`/polls/${id}`)).votes, 1);
  assert.equal((await call('/search', { title })).length, 1);
}

for (let round = 0; round < Number(ROUNDS); round++) {
  await db.query('TRUNCATE users, visits, polls RESTART IDENTITY CASCADE');
  await db.query("INSERT INTO users VALUES ('ann', $1)", [password]);
  await Promise.all(['lunch', 'venue', 'date'].map(testPoll));
}
if (PRIZES) await testPrizes();
await db.end();
assert.ok(!FAILS);
