/** What stores have besides plain rows is rewound or named, and being observed breaks no statement. */
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { mongoClient } from '#harness/applications/changes/mongodb';
import { type Observer, observe } from '#harness/applications/changes/observer';
import type { SystemContainer } from '#harness/core/model/stack/container';
import { connect } from '#harness/service/stores/drivers';
import { type Store, storesIn } from '#harness/service/stores/find';
import { latestServers, servers, startStack } from './stack.ts';

let store: Store;
let address: string;
let observer: Observer;

function useServer(server: () => Promise<SystemContainer>, prepare?: () => Promise<unknown>): void {
  beforeAll(async () => {
    const stack = await startStack({ db: await server() });
    const connection = stack.connect();
    [store] = storesIn(connection.stack?.containers ?? new Map()) as [Store];
    address = connection.address('db', store.port);
    await prepare?.();
    observer = await observe(connection, (row) => row, stack.sleep);
    return async () => {
      observer.close();
      await stack.close();
    };
  }, 1_200_000);
}

/** On a new connection. Resolves to the cells of the result. */
async function send(text: string, ...values: readonly string[]): Promise<unknown[]> {
  const { query, close } = connect(store, address);
  return (await query(text, values).finally(close)).rows.flat();
}

const redis = (line: string): Promise<unknown[]> => send(...(line.split(' ') as [string]));

async function rewindOver(change: () => Promise<unknown>): Promise<void> {
  const mark = await observer.mark();
  await change();
  await observer.rewind(mark, { counters: 'marked' });
}

describe('PostgreSQL 18', () => {
  useServer(latestServers.postgres, () =>
    send('CREATE TABLE early AS SELECT 1 AS n; CREATE TABLE late AS SELECT 1 AS n'),
  );

  test('before the first mark, a fixture can copy the database and add a generated column', async () => {
    await send('CREATE DATABASE first TEMPLATE postgres');
    await observer.drain();
    await send(
      'ALTER TABLE early ADD twice int GENERATED ALWAYS AS (n * 2) STORED; UPDATE early SET n = 2; UPDATE late SET n = 1',
    );
    expect(new Set((await observer.drain()).stores.map(({ table }) => table))).toEqual(new Set(['early', 'late']));
  });

  test('it can do both between marks', async () => {
    await rewindOver(() => send('UPDATE late SET n = 5').then(() => send('CREATE DATABASE second TEMPLATE postgres')));
    await send('ALTER TABLE late ADD twice int GENERATED ALWAYS AS (n * 2) VIRTUAL; UPDATE late SET n = n + 1');
    await rewindOver(() => send('UPDATE late SET n = 9'));
    expect(await send('SELECT twice FROM late')).toEqual([4]);
    expect(observer.unrewound()).toEqual(['the database `second`, which was created during the run']);
  });

  test.each([
    ['schemas', 'CREATE SCHEMA tenant'],
    ['views', 'CREATE VIEW v AS SELECT 1'],
    ['roles', 'CREATE ROLE ann'],
    ['large objects', "SELECT lo_from_bytea(0, 'x')"],
  ])('new %s are named', async (kind, statement) => {
    expect(observer.unrewound().join()).not.toContain(kind);
    await rewindOver(() => send(statement));
    expect(observer.unrewound().join()).toContain(kind);
  });

  test("an extension's tables are named once they change", async () => {
    await send('CREATE EXTENSION hstore; CREATE TABLE queue (n int); ALTER EXTENSION hstore ADD TABLE queue');
    await rewindOver(() => send('UPDATE late SET n = 3'));
    expect(observer.gaps()).toEqual([]);
    await rewindOver(() => send('INSERT INTO queue VALUES (1)'));
    for (const list of [observer.gaps(), observer.unrewound()])
      expect(list).toContain('the tables of the extension `hstore`');
  });
});

describe.each(['mysql', 'mariadb'] as const)('%s', (name) => {
  useServer(servers[name]);

  test('text that moves to the next column is observed and rewound', async () => {
    await send('CREATE TABLE pages (draft varchar(9) NOT NULL, live varchar(9) NOT NULL)');
    await send("INSERT INTO pages VALUES ('Hello', '')");
    await observer.drain();
    await rewindOver(async () => {
      await send("UPDATE pages SET live = draft, draft = ''");
      expect((await observer.drain()).stores).toHaveLength(2);
    });
    expect(await send('SELECT * FROM pages')).toEqual(['Hello', '']);
  });

  test('decimals in JSON keep their digits', async () => {
    await send('CREATE TABLE prices (j json)');
    await send(`INSERT INTO prices VALUES (JSON_OBJECT('é": 1.0', JSON_ARRAY(19.90, -0.10, 1e0 / 3, 1e100, 0.000000000000000001,
      123456789012345678901234, '[1.50]', NULL, TRUE, JSON_OBJECT())))`);
    const before = await send('SELECT CAST(j AS CHAR) FROM prices');
    await rewindOver(() => send('DELETE FROM prices'));
    expect(await send('SELECT CAST(j AS CHAR) FROM prices')).toEqual(before);
  });

  test('a new view is named', async () => {
    await rewindOver(() => send('CREATE VIEW v AS SELECT 1'));
    expect(observer.unrewound()).toEqual(['the definitions that changed during the run (views)']);
  });
});

describe('MongoDB', () => {
  useServer(servers.mongodb);

  test('views are rewound, and a dropped index is named', async () => {
    const client = mongoClient(store, address);
    onTestFinished(() => client.close());
    const database = client.db('app');
    const createView = (name: string) => database.createCollection(name, { viewOn: 'notes', pipeline: [] });
    const count = (name: string) => database.collection(name).countDocuments();
    await database.collection('notes').insertOne({ n: 1 });
    const index = await database.collection('notes').createIndex({ n: 1 });
    await createView('old');
    await rewindOver(() => database.dropDatabase());
    await rewindOver(() => createView('new'));
    expect([await count('old'), await count('new'), observer.unrewound()]).toEqual([1, 0, []]);
    await rewindOver(() => database.collection('notes').dropIndex(index));
    expect(observer.unrewound()).toEqual(['the indexes and options of `app.notes`']);
  });
});

describe('Redis 8', { timeout: 120_000 }, () => {
  useServer(latestServers.redis);

  test('a stream is rewound under a waiting consumer, which keeps waiting', async () => {
    await redis('XGROUP CREATE jobs workers $ MKSTREAM');
    const read = () => redis('XREADGROUP GROUP workers one BLOCK 0 STREAMS jobs >');
    let waiting: Promise<unknown> | undefined;
    await rewindOver(async () => {
      await redis('XADD jobs * job first').then(read);
      waiting = read();
      await expect.poll(() => redis('INFO clients').then(String)).toContain('blocked_clients:1');
    });
    expect(await redis('XLEN jobs')).toEqual([0]);
    await redis('XADD jobs * job second');
    expect(String(await waiting)).toContain('second');
  });

  test.each(['HINCRBY seat n 1', 'HPERSIST seat FIELDS 1 hold'])(
    'a field still expires after a rewind over %s',
    async (change) => {
      await redis('HSET seat n 1 hold ann');
      await redis('HEXPIRE seat 1000 FIELDS 1 hold');
      await rewindOver(() => redis(change));
      expect(await redis('HTTL seat FIELDS 2 n hold')).toEqual([[-1, expect.closeTo(1000, -2)]]);
    },
  );

  test('a large key is rewound up to the limit, and beyond it only that key is left out', async () => {
    const fill = (count: number) => send('EVAL', `for i = 1, ${count} do redis.call('ZADD', 'large', i, i) end`, '0');
    await fill(100_000);
    await rewindOver(() => redis('ZREM large 7'));
    expect([await redis('ZCARD large'), observer.unrewound()]).toEqual([[100_000], []]);
    await fill(200_000);
    await rewindOver(() => redis('SET small 1'));
    expect([await redis('ZCARD large'), await redis('EXISTS small')]).toEqual([[200_000], [0]]);
    expect(observer.unrewound()).toEqual(['the keys of db that have more than 100,000 members']);
  });
});
