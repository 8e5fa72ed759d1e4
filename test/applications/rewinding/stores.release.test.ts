/** Rewinds a real server of each store. */
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { type Observer, observe } from '#harness/applications/changes/observer';
import { NotRewound } from '#harness/applications/changes/rewind';
import { createRandom } from '#harness/core/util/random';
import { connect } from '#harness/service/stores/drivers';
import { type Store, storesIn } from '#harness/service/stores/find';
import { type Model, models } from './models.ts';
import { type Stack, servers, startStack } from './stack.ts';

const marked = { counters: 'marked' } as const;

interface Subject {
  readonly stack: Stack;
  readonly store: Store;
  readonly address: string;
  readonly model: Model;
  readonly observer: Observer;
}

let subject: Subject;

describe.each(Object.entries(servers))('%s', { timeout: 120_000 }, (name, server) => {
  beforeAll(async () => {
    const stack = await startStack({ db: await server() });
    const connection = stack.connect();
    const [store] = storesIn(connection.stack?.containers ?? new Map()) as [Store];
    const address = connection.address('db', store.port);
    const model = models[store.kind](store, address);
    await model.create();
    const random = createRandom(0);
    for (let count = 0; count < 20; count++) await model.change(random);
    subject = { stack, store, address, model, observer: await observe(connection, (row) => row, stack.sleep) };
    return async () => {
      subject.observer.close();
      await model.close();
      await stack.close();
    };
  }, 1_200_000);

  testAnyStore();
  if (!/mongodb|redis/.test(name)) testSql(name);
});

function testAnyStore(): void {
  test('marks take nothing from the next drain, also if the calls overlap', async () => {
    const { model, observer } = subject;
    await model.put('first', 'old-token');
    await observer.mark();
    await model.put('second', 'x');
    const [, { stores }, , again] = await Promise.all([
      observer.mark(),
      observer.drain(),
      observer.mark(),
      observer.drain(),
    ]);
    expect([stores.length, again.stores, observer.unrewound()]).toEqual([2, [], []]);
  });

  test.each([1, 2, 3])('after random changes, each rewind gives the dump of its mark (seed %i)', async (seed) => {
    const { model, observer } = subject;
    const random = createRandom(seed);
    const mark = async () => ({ mark: await observer.mark(), dump: await model.dump() });
    const marks = [await mark()];
    for (let step = 0; step < 60; step++) {
      for (let count = random.int(0, 5); count > 0; count--) await model.change(random);
      if (random.chance(0.3)) await observer.drain();
      if (random.chance(0.6)) marks.push(await mark());
      if (random.chance(0.5)) continue;
      const wanted = random.pick(marks);
      await observer.rewind(wanted.mark, marked);
      expect(await model.dump(), `step ${step}`).toEqual(wanted.dump);
      expect((await observer.drain()).stores).toEqual([]);
    }
    expect(new Set(marks.map(({ dump }) => JSON.stringify(dump))).size).toBeGreaterThan(15);
    await observer.rewind((marks[0] as (typeof marks)[number]).mark, marked);
  });

  test('renames apply to what was written since the first mark, for one rewind, and reach no log', async () => {
    const { model, observer, stack } = subject;
    await model.put('of-old-token', 'is old-token');
    const mark = await observer.mark();
    await observer.rewind(mark, { ...marked, renames: new Map([['old-token', 'secret-token']]) });
    const { stdout, stderr, status } = spawnSync('docker', ['logs', `pitchpole-${stack.runId}-db`], {
      maxBuffer: 2 ** 30,
    });
    expect([status, `${stdout}${stderr}`.includes('secret-token')]).toEqual([0, false]);
    const notes = async () => [
      await model.get('first'),
      await model.get('of-old-token'),
      await model.get('of-secret-token'),
    ];
    expect(await notes()).toEqual(['old-token', undefined, 'is secret-token']);
    await observer.rewind(mark, marked);
    expect(await notes()).toEqual(['old-token', 'is old-token', undefined]);
  });

  test('a store that still closes its connections is waited for', async () => {
    const { stack, address } = subject;
    const starting = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
    onTestFinished(() => void starting.close());
    await once(starting, 'listening');
    const addresses = [`127.0.0.1:${(starting.address() as AddressInfo).port}`];
    const observer = await observe(
      { ...stack.connect(), address: () => addresses.pop() ?? address },
      (row) => row,
      stack.sleep,
    );
    observer.close();
    expect(observer.gaps()).toEqual([]);
  });

  test('constant background writes to the same table break no rewind', async () => {
    const { model, observer, store, address } = subject;
    const background = models[store.kind](store, address);
    await model.put('beat', 'none');
    const mark = await observer.mark();
    let isOver = false;
    const beating = (async () => {
      for (let count = 0; !isOver; count++) await background.put('beat', String(count));
    })().finally(background.close);
    try {
      for (let count = 0; count < 10; count++) {
        await model.put('first', 'changed');
        await observer.rewind(mark, marked);
        expect(await model.get('first')).toBe('old-token');
      }
    } finally {
      isOver = true;
      await beating;
    }
    await observer.rewind(mark, marked);
    expect(await model.get('beat')).toBe('none');
  });
}

/** Returns a function that runs statements on a new connection, and gives the cells of the last result. */
function openSql(): (...statements: string[]) => Promise<unknown[]> {
  const { query, close } = connect(subject.store, subject.address);
  onTestFinished(close);
  return async (...statements) => {
    let cells: unknown[] = [];
    for (const statement of statements) cells = (await query(statement, [])).rows.flat();
    return cells;
  };
}

function testSql(name: string): void {
  const isPostgres = name.startsWith('postgres');

  test('a later table is observed, gets its counter as asked, and is emptied for an earlier mark', async () => {
    const [{ observer }, sql] = [subject, openSql()];
    const before = await observer.mark();
    await sql('CREATE TABLE later (id serial PRIMARY KEY, n int)');
    const insert = () => sql('INSERT INTO later (n) VALUES (0)', 'SELECT id FROM later');
    await insert();
    const mark = await observer.mark();
    expect((await observer.drain()).stores).toMatchObject([{ table: 'later', isNew: true }]);
    expect(observer.sequences).toContain('later.id');
    await insert();
    for (const [counters, id] of [
      ['ahead', 1002],
      ['kept', 1003],
      ['marked', 2],
    ] as const) {
      await observer.rewind(mark, { counters });
      expect(await insert()).toEqual([1, id]);
    }
    await observer.rewind(before, marked);
    expect(await sql('SELECT id FROM later')).toEqual([]);
    expect(observer.unrewound().join()).toMatch(/definitions .*tables/);
    await sql('ALTER TABLE later ADD other int');
    await expect(observer.rewind(mark, marked)).rejects.toThrow('`later` was altered');
    await observer.rewind(before, marked);
  });

  test('the counter of a small type keeps room', async () => {
    const [{ observer }, sql] = [subject, openSql()];
    await sql(
      `CREATE TABLE small (id smallint ${isPostgres ? 'GENERATED ALWAYS AS IDENTITY (START 32667))' : 'AUTO_INCREMENT KEY) AUTO_INCREMENT 32667'}`,
    );
    const mark = await observer.mark();
    await sql('INSERT INTO small VALUES (DEFAULT)');
    await observer.rewind(mark, { counters: 'ahead' });
    expect(await sql('INSERT INTO small VALUES (DEFAULT)', 'SELECT id FROM small')).toEqual([32_717]);
  });

  test('rows come back in their order, and triggers still fire for the application', async () => {
    const [{ observer }, sql] = [subject, openSql()];
    await sql('CREATE TABLE listed (n int)', 'INSERT INTO listed VALUES (3), (1), (2)', 'DELETE FROM audit');
    const mark = await observer.mark();
    for (const change of ['DELETE FROM listed WHERE n = 1', 'UPDATE listed SET n = 4 WHERE n = 3']) {
      await sql(change);
      await observer.rewind(mark, marked);
      expect(await sql('SELECT n FROM listed')).toEqual([3, 1, 2]);
    }
    expect(await sql('INSERT INTO parents (n) VALUES (1)', 'DELETE FROM parents', 'SELECT * FROM audit')).not.toEqual(
      [],
    );
  });

  test.each(['SELECT * FROM notes FOR UPDATE', `LOCK TABLE notes ${isPostgres ? '' : 'WRITE'}`])(
    'a rewind gives up during %s, and works afterwards',
    async (lock) => {
      const [{ observer, model }, sql] = [subject, openSql()];
      const mark = await observer.mark();
      await model.put('first', 'changed');
      await sql('BEGIN', lock);
      await expect(observer.rewind(mark, marked)).rejects.toEqual(
        new NotRewound('db could not be rewound: another connection holds a lock'),
      );
      await sql('BEGIN', 'ROLLBACK');
      await observer.rewind(mark, marked);
      expect(await model.get('first')).toBe('old-token');
    },
  );

  test('a row that the server refuses or alters fails the rewind, without being quoted', async () => {
    const [{ observer }, sql] = [subject, openSql()];
    await sql('CREATE TABLE codes (code varchar(3) PRIMARY KEY)', "INSERT INTO codes VALUES ('qqq'), ('zzz')");
    const mark = await observer.mark();
    const rename = (to: string) => observer.rewind(mark, { ...marked, renames: new Map([['qqq', to]]) });
    await expect(rename('yyy  ')).rejects.toThrow('`codes` differs from what was written back');
    await expect(rename('zzz')).rejects.toThrow(/^db could not be rewound(?!.*zzz)/);
    await observer.rewind(mark, marked);
    expect(await sql('SELECT code FROM codes ORDER BY 1')).toEqual(['qqq', 'zzz']);
  });

  if (name === 'mariadb') {
    test('a sequence and a key of the type UUID go back', async () => {
      const [{ observer }, sql] = [subject, openSql()];
      await sql('CREATE SEQUENCE numbers', 'CREATE TABLE ids (id uuid KEY)', 'INSERT INTO ids VALUES (uuid())');
      const mark = await observer.mark();
      const before = await sql('SELECT nextval(numbers), id FROM ids');
      await sql('UPDATE ids SET id = uuid()');
      await observer.rewind(mark, marked);
      expect(await sql('SELECT nextval(numbers), id FROM ids')).toEqual(before);
    });
  }
  if (isPostgres) testPostgres(name === 'postgres');
}

function testPostgres(isDecoded: boolean): void {
  test('partitions are observed as one table, and a renamed row is rewound into its new partition', async () => {
    const sql = openSql();
    await sql(
      'CREATE TABLE orders (id int GENERATED ALWAYS AS IDENTITY, name text) PARTITION BY HASH (name)',
      'CREATE TABLE half PARTITION OF orders FOR VALUES WITH (MODULUS 2, REMAINDER 0) PARTITION BY RANGE (id)',
      'CREATE TABLE other.leaf PARTITION OF half DEFAULT',
      'CREATE TABLE attached (name text, id int NOT NULL)',
      'ALTER TABLE orders ATTACH PARTITION attached FOR VALUES WITH (MODULUS 2, REMAINDER 1)',
    );
    const insert = "INSERT INTO orders (name) SELECT 'old-name-' || n FROM generate_series(1, 9) n";
    const { observer, stack } = subject;
    await observer.mark();
    await sql('DROP PUBLICATION IF EXISTS pitchpole_0, pitchpole_1');
    const unmarked = await observe(stack.connect(), (row) => row);
    onTestFinished(unmarked.close);
    await observer.drain();
    await sql(insert);
    for (const { drain, sequences } of [observer, unmarked]) {
      expect((await drain()).stores.map(({ table }) => table)).toEqual(Array(9).fill('orders'));
      expect(sequences).toContain('orders.id');
    }
    const mark = await observer.mark();
    await sql('TRUNCATE orders');
    expect((await unmarked.drain()).stores).toHaveLength(isDecoded ? 0 : 9);
    expect(unmarked.gaps()).toEqual(isDecoded ? ['the rows that `TRUNCATE` removed from `orders`'] : []);
    for (const name of ['new-name', 'old-name']) {
      await observer.rewind(mark, { ...marked, renames: new Map([['old-name', name]]) });
      expect(await sql(`SELECT name = '${name}-' || id FROM orders`)).toEqual(Array(9).fill(true));
    }
  });

  test("a fixture may end the rewinder's connections", async () => {
    const [{ observer }, sql] = [subject, openSql()];
    const mark = await observer.mark();
    await sql(
      'DELETE FROM notes',
      'SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity WHERE pid <> pg_backend_pid() AND client_port > 0',
    );
    await observer.rewind(mark, marked);
    expect(await sql("SELECT value FROM notes WHERE name = 'first'")).toEqual(['old-token']);
  });

  test('a table that is too large to read is rewound by its changes, or named', async () => {
    const [{ observer }, sql] = [subject, openSql()];
    await sql('CREATE TABLE large (n int PRIMARY KEY)', 'INSERT INTO large SELECT generate_series(1, 100001)');
    const mark = await observer.mark();
    await sql('DELETE FROM large WHERE n = 7');
    await observer.rewind(mark, marked);
    expect(await sql('SELECT n FROM large WHERE n = 7')).toEqual(isDecoded ? [7] : []);
    expect(observer.unrewound().filter((clause) => clause.includes('large'))).toEqual(
      isDecoded ? [] : ['`large`, which has more than 20,000 rows'],
    );
    await sql('TRUNCATE large');
    if (isDecoded) await expect(observer.rewind(mark, marked)).rejects.toThrow(NotRewound);
  });
}
