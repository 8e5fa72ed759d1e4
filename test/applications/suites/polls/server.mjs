// Polls with votes and seats. With BUG, a vote can be lost, the last seat taken twice, and a poll left without its option.
import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import pg from 'pg';

const { BUG, EXITS, JOBS, SESSIONS } = process.env;
const pool = new pg.Pool({ host: 'db', user: 'postgres', password: 'example-password' });
pool
  .on('error', () => {})
  .on('connect', (client) => client.on('error', () => EXITS && setTimeout(process.exit, 2000, 1)));
const all = async (sql, ...values) => (await pool.query(sql, values)).rows;
const one = async (...query) => (await all(...query))[0];
await pool.query(`
  CREATE TABLE IF NOT EXISTS users (name text PRIMARY KEY, word text);
  CREATE TABLE IF NOT EXISTS visits (id text PRIMARY KEY);
  CREATE TABLE IF NOT EXISTS statistics (total int);
  CREATE TABLE IF NOT EXISTS counters AS SELECT 0 AS last;
  CREATE TABLE IF NOT EXISTS polls (id serial PRIMARY KEY, label text, title text, votes int DEFAULT 0, holder text);
  CREATE TABLE IF NOT EXISTS prizes (id serial PRIMARY KEY, stock int);
  CREATE TABLE IF NOT EXISTS claims (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), prize int, is_open bool DEFAULT true);
  CREATE TABLE IF NOT EXISTS options (poll_id int REFERENCES polls, name text)`);
const inMemory = new Set();
const withOptions = 'SELECT *, array(SELECT name FROM options WHERE poll_id = id) AS options FROM polls';

// With JOBS, a job writes during each of the suite's votes, and ends with another write when the suite is over.
let hasJob = Boolean(JOBS);
let jobEnd;
async function runJob() {
  await one('INSERT INTO statistics VALUES (0)');
  clearTimeout(jobEnd);
  jobEnd = setTimeout(() => {
    hasJob = false;
    one('DELETE FROM statistics WHERE total = 0');
  }, 4000);
}

const exported = () => Number(readFileSync('/tmp/exported', { flag: 'a+' }));
exported();

// With EXITS, two votes that overlap end the process after the second has been counted.
let openVotes = 0;
async function vote(id) {
  openVotes++;
  const poll = await one('UPDATE polls SET votes = votes + 1 WHERE id = $1 RETURNING id', id).finally(
    () => openVotes--,
  );
  if (EXITS && openVotes > 0) process.exit(1);
  return poll;
}

const routes = {
  async 'POST /login'({ name, password }) {
    if (!(await one('SELECT 1 FROM users WHERE name = $1 AND word = $2', name, password))) return 401;
    const ticket = `t1ck3t${randomBytes(6).toString('hex')}`;
    if (SESSIONS === 'memory') inMemory.add(ticket);
    else await one('INSERT INTO visits VALUES ($1)', ticket);
    return { ticket };
  },
  async 'POST /polls'({ title }) {
    // A failed request leaves a gap in these numbers, which is no bug.
    const { last } = await one('UPDATE counters SET last = last + 1 RETURNING last');
    const insert = 'INSERT INTO polls (label, title) VALUES ($1, $2) RETURNING id';
    const option = "INSERT INTO options SELECT id, 'yes' FROM poll RETURNING poll_id AS id";
    if (!BUG) return one(`WITH poll AS (${insert}) ${option}`, `P-${last}`, title);
    const poll = await one(insert, `P-${last}`, title);
    await one("INSERT INTO options VALUES ($1, 'yes')", poll.id);
    return poll;
  },
  async 'POST /polls/:id/vote'({ id }) {
    if (hasJob) await runJob();
    if (!BUG) return vote(id);
    const poll = await one('SELECT votes FROM polls WHERE id = $1', id);
    return poll && one('UPDATE polls SET votes = $2 WHERE id = $1 RETURNING id', id, poll.votes + 1);
  },
  async 'POST /polls/:id/seat'({ id, name }) {
    if (!(await one('SELECT 1 FROM polls WHERE id = $1 AND holder IS NULL', id))) return 409;
    const guard = BUG ? '' : 'AND holder IS NULL';
    return (await one(`UPDATE polls SET holder = $2 WHERE id = $1 ${guard} RETURNING id`, id, name)) ?? 409;
  },
  'POST /prizes': ({ stock }) => one('INSERT INTO prizes (stock) VALUES ($1) RETURNING id', stock),
  'GET /prizes/:id': ({ id }) => one('SELECT stock FROM prizes WHERE id = $1', id),
  'POST /prizes/:id/claims': ({ id }) => one('INSERT INTO claims (prize) VALUES ($1) RETURNING id', id),
  // A claim is redeemed only once. With BUG, two claims can both get the last prize.
  async 'POST /redeem'({ claim }) {
    const { prize } =
      (await one('UPDATE claims SET is_open = false WHERE id = $1 AND is_open RETURNING prize', claim)) ?? {};
    if (!(await one('SELECT 1 FROM prizes WHERE id = $1 AND stock > 0', prize))) return 409;
    const guard = BUG ? '' : 'AND stock > 0';
    return (await one(`UPDATE prizes SET stock = stock - 1 WHERE id = $1 ${guard} RETURNING id`, prize)) ?? 409;
  },
  // With BUG, an update of the file can be lost, although the rows are right.
  async 'POST /exports'() {
    const before = exported();
    await one('UPDATE counters SET last = last + 1');
    writeFileSync('/tmp/exported', String((BUG ? before : exported()) + 1));
    return {};
  },
  'GET /exports': () => ({ count: exported() }),
  'POST /search': ({ title }) => all(`${withOptions} WHERE title = $1 ORDER BY id`, title),
  'GET /polls/:id': ({ id }) => one(`${withOptions} WHERE id = $1`, id),
};

async function answer(request) {
  const { method, url, headers } = request;
  const ticket = headers.authorization?.slice('Bearer '.length) ?? '';
  console.log(method, url, 'by', ticket);
  const route = routes[`${method} ${url.replace(/\d+/, ':id')}`];
  if (route === undefined) return 404;
  const isKnown = url === '/login' || inMemory.has(ticket) || (await one('SELECT 1 FROM visits WHERE id = $1', ticket));
  if (!isKnown) return 401;
  return (await route({ ...JSON.parse((await text(request)) || '{}'), id: /\d+/.exec(url)?.[0] })) ?? 404;
}

createServer(async (request, response) => {
  const result = await answer(request).catch(() => 500);
  response.writeHead(typeof result === 'number' ? result : 200, { 'content-type': 'application/json' });
  response.end(JSON.stringify(result));
}).listen(3000);
