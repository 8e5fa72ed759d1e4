/** A service on PostgreSQL with one step, `POST /<key>`, and one read. Its design says what the step does. */
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import pg from 'pg';
import type { AccountDesign } from '../accounts.ts';

const { kind, isBuggy, column, start } = JSON.parse(process.argv[2] as string) as AccountDesign;
const pool = new pg.Pool({ host: 'db', user: 'postgres' }).on('error', () => {});
pool.on('connect', (client) => client.on('error', () => {}));
const sql = async (text: string, ...values: unknown[]) => (await pool.query(text, values)).rows;
const call = async (method: string, path: string, body = {}) =>
  (await fetch(`http://p.example${path}`, { method, body: JSON.stringify(body) })).text();

await sql(`CREATE TABLE IF NOT EXISTS accounts AS SELECT sign, ${start}::bigint AS ${column}, '' AS api_token FROM unnest(ARRAY[-1, 1]) sign;
  CREATE TABLE IF NOT EXISTS members (${column} serial, key text UNIQUE, effort int);
  CREATE TABLE IF NOT EXISTS cards (key text UNIQUE);
  CREATE OR REPLACE FUNCTION bump() RETURNS void LANGUAGE sql AS 'UPDATE accounts SET ${column} = ${column} + 1'`);

const insert = (table: string): string => `INSERT INTO ${table} (key) VALUES ($1) ON CONFLICT DO NOTHING`;
const isMember = async (key: string): Promise<boolean> =>
  (await sql('SELECT FROM members WHERE key = $1', key)).length > 0;

async function add(rows: string, more = ''): Promise<unknown> {
  const [{ n }] = await sql(`SELECT ${column} - ${start} AS n FROM accounts WHERE sign = 1`);
  return sql(
    `UPDATE accounts SET ${column} = ${isBuggy ? `${start} + sign * ${n}::bigint` : column} + sign * 10 ${more} WHERE ${rows}`,
  );
}

async function join(key: string, query: (text: string) => Promise<unknown>): Promise<void> {
  if (await isMember(key)) return;
  for (const text of isBuggy ? [insert('members'), insert('cards')] : [insert('cards'), insert('members')])
    await query(text);
}

const steps: Readonly<Record<AccountDesign['kind'], (key: string) => Promise<unknown>>> = {
  transfer: () => add('true'),
  counter: () => add('sign = 1'),
  secret: (key) => add('sign = 1', isBuggy ? `, api_token = 'canary-${key}'` : ''),
  async gap(key) {
    if (await isMember(key)) return;
    await sql(insert('members'), key);
    if (isBuggy) await sql(`UPDATE accounts SET ${column} = ${column} + 1`);
  },
  async duration() {
    const since = Date.now();
    await add('sign = 1');
    await sql('INSERT INTO members (effort) VALUES ($1)', Math.floor((Date.now() - since) / 20));
  },
  reconnect: (key) => join(key, (text) => sql(text, key).catch(() => sql(text, key))),
  async rollback(key) {
    const client = await pool.connect();
    const release = () => client.query('ROLLBACK').then(() => client.release(), client.release);
    await join(key, (text) => client.query(text, [key])).finally(release);
  },
  async exit(key) {
    if (!(await isMember(key)))
      await sql('INSERT INTO members (key) VALUES ($1)', key).catch(() => isBuggy && process.exit(1));
  },
  async provider(key) {
    if (await isMember(key)) return;
    const id = randomUUID();
    await call('POST', '/quote');
    await call('PUT', `/files/${key}`);
    await call('POST', '/rooms', { id });
    const isFirst = (await sql(`${insert('members')} RETURNING 1`, key)).length > 0;
    if (!isFirst && !isBuggy) await call('DELETE', `/rooms/${id}`);
  },
  unseen: () => sql(isBuggy ? 'SELECT bump() FROM accounts' : 'SELECT bump()'),
};

const read = async (key: string) => ({
  accounts: await sql('SELECT * FROM accounts ORDER BY sign'),
  newest: await sql(`SELECT ${column} AS position FROM members ORDER BY 1 DESC LIMIT 1`),
  effort: await sql('SELECT coalesce(sum(effort), 0) AS total FROM members'),
  card: await sql('SELECT cards.key FROM members LEFT JOIN cards USING (key) WHERE key = $1', key),
});

createServer(({ method, url = '' }, response) => {
  (method === 'GET' ? read : steps[kind])(url.slice(1)).then(
    (body) => response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(body ?? {})),
    () => response.writeHead(500).end(),
  );
}).listen(8080);
