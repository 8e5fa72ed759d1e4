/** Queries against real servers, in the simulator and in containers. */
import { expect, test } from 'vitest';
import { composeFile, conserved, exactlyOnce, type Service, type Sql, type UserContext } from '#api/index';
import { provideOfficialImages } from '../../examples/images.ts';
import { programOf, simulate } from './simulate.ts';

const hostile = "'); DROP TABLE orders; -- ? $1";
const reasonOf = (query: Promise<unknown>) => query.then(String, (error: Error) => error.message);

const valuesOf = async (sql: Sql) => ({
  parameter: await sql.value`SELECT ${hostile}`,
  row: await sql.row`SELECT count(*) AS n, sum(10.50) AS price, 9007199254740993 AS id, DATE '2020-01-02' AS d FROM (SELECT 1) AS t`,
  none: [await sql`SELECT 1 FROM orders`, await sql.row`SELECT 1 FROM orders`, await sql.value`SELECT 1 FROM orders`],
  mistakes: [await reasonOf(sql.column`SELECT 1, 2`), await reasonOf(sql.row`SELECT 1 AS a, 2 AS a`)],
});
const values = {
  parameter: hostile,
  row: { n: 1, price: 10.5, id: '9007199254740993', d: '2020-01-02' },
  none: [[], null, null],
  mistakes: [expect.stringMatching(/got 2 columns/), expect.stringMatching(/got two columns named `a`/)],
};

/** Each order is a row in every SQL database, and moves one unit in Redis. */
function testOf(databasesOf: (context: UserContext) => readonly Sql[], seen: unknown[]): Partial<Service> {
  return {
    async setup(context) {
      for (const sql of databasesOf(context)) {
        await sql`CREATE TABLE orders (name varchar(40))`;
        seen.push(await valuesOf(sql));
      }
      await context.redis('HSET', 'units', 'stock', 1000, 'sold', 0);
      for (const name of ['postgres', 'redis']) {
        const wrong = context.store(name, { password: 'wrong' });
        seen.push(await reasonOf(name === 'redis' ? wrong.redis('PING') : wrong.sql`SELECT 1`));
      }
    },
    actions: {
      async order(context) {
        for (const sql of databasesOf(context)) await sql`INSERT INTO orders VALUES (${context.key})`;
        const move = "redis.call('hincrby', 'units', 'stock', -1) redis.call('hincrby', 'units', 'sold', 1)";
        await context.redis('EVAL', move, 0);
      },
    },
    invariants: [
      exactlyOnce('stored', {
        action: 'order',
        read: (context) => (databasesOf(context).at(-1) as Sql).column`SELECT name FROM orders`,
        within: '1s',
      }),
      conserved('units', { total: 1000, read: ({ redis }) => redis('HGETALL', 'units'), within: '1s' }),
    ],
  };
}
const refusals = ['postgres', 'redis'].map((name) => expect.stringMatching(`^${name} refused the login`));

const programs = {
  web: programOf('store'),
  postgres: { server: 'postgres', environment: { POSTGRES_PASSWORD: 'p@ss word/1' } },
  redis: { server: 'redis', args: ['--requirepass', 'redis-password-3', '--appendonly', 'yes'] },
} as const;

test('in the simulator, queries need no settings, survive kills, and repeat exactly', {
  timeout: 300_000,
}, async () => {
  const seen: unknown[] = [];
  const service = { programs, ...testOf(({ sql }) => [sql], seen), faults: ['kill'], scenario: { rate: 5 } };
  const [first, second] = [await simulate(service), await simulate(service)];
  expect(seen.slice(0, 3)).toEqual([values, ...refusals]);
  expect(first.verdicts.slice(0, 2)).toMatchObject([{ valid: 'valid' }, { valid: 'valid' }]);
  expect(first.history.operations.some(({ completion }) => completion.type !== 'ok')).toBe(true);
  expect(second.hash).toBe(first.hash);
});

test('in containers, queries reach databases that publish no port', { timeout: 1_200_000 }, async () => {
  for (const example of ['shop', 'payouts'] as const) await provideOfficialImages(example);
  const seen: unknown[] = [];
  const databasesOf = ({ store }: UserContext) => [store('postgres').sql, store('mariadb', { database: 'mysql' }).sql];
  const stack = composeFile(new URL('./compose.yaml', import.meta.url));
  const { verdicts } = await simulate({ ...stack, ...testOf(databasesOf, seen) }, { world: 'docker' });
  expect(seen).toEqual([values, values, ...refusals]);
  expect(verdicts.slice(0, 2)).toMatchObject([{ valid: 'valid' }, { valid: 'valid' }]);
});

test('a query without a fitting server gets one sentence', async () => {
  const invariants = [conserved('units', { read: ({ sql }) => sql.value`SELECT 1` })];
  await expect(
    simulate({ programs: { web: programs.web }, actions: { a: async () => 1 }, invariants }),
  ).rejects.toThrow('`sql` found no container that runs PostgreSQL, MySQL or MariaDB.');
});
