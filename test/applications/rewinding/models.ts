/** For each store: a schema with awkward values, random changes to it, and a dump that shares no code with rewinding. */
import { Redis } from 'ioredis';
import { BSON, type Document, MongoClient } from 'mongodb';
import type { Random } from '#harness/core/util/random';
import { connect } from '#harness/service/stores/drivers';
import type { Store, StoreKind } from '#harness/service/stores/find';

export interface Model {
  create(): Promise<unknown>;
  change(random: Random): Promise<unknown>;
  dump(): Promise<unknown>;
  /** Sets a note, in a table that `change` leaves alone. */
  put(key: string, value: string): Promise<unknown>;
  add(keys: readonly string[]): Promise<unknown>;
  get(key: string): Promise<unknown>;
  close(): unknown;
}

type Open = (store: Store, address: string) => Model;

interface Dialect {
  readonly schema: readonly string[];
  changes(n: number): readonly (string | readonly string[])[];
  readonly dumps: readonly string[];
  readonly upsert: string;
}

const sqlModel =
  ({ schema, changes, dumps, upsert }: Dialect): Open =>
  (store, address) => {
    const { query, close } = connect(store, address);
    async function run(statements: readonly string[]) {
      const results = [];
      for (const statement of statements) results.push((await query(statement, [])).rows);
      return results;
    }
    return {
      create: () => run([...schema, 'CREATE TABLE notes (name varchar(99) PRIMARY KEY, value text)']),
      change: (random) => run([random.pick(changes(random.int(1, 999)))].flat()),
      dump: () => run(dumps),
      put: (key, value) => run([`INSERT INTO notes VALUES ('${key}', '${value}') ${upsert} value = '${value}'`]),
      add: (keys) => run([`INSERT INTO notes VALUES ${keys.map((key) => `('${key}', '${key}')`)}`]),
      get: async (key) => (await run([`SELECT value FROM notes WHERE name = '${key}'`]))[0]?.[0]?.[0],
      close,
    };
  };

const sharedChanges = (n: number): readonly string[] => [
  `INSERT INTO children (parent) SELECT id FROM parents LIMIT 2`,
  `UPDATE parents SET n = ${n} WHERE id % 3 = ${n % 3}`,
  `DELETE FROM parents WHERE id % 4 = ${n % 4}`,
  `INSERT INTO keyless VALUES (${n % 2}, 'a'), (${n % 2}, 'a'), (${n % 2}, 'A'), (NULL, '')`,
  `DELETE FROM keyless WHERE n = ${n % 2}`,
  'TRUNCATE keyless',
];

const postgresChildren =
  'CREATE TABLE children (id smallserial PRIMARY KEY, parent int REFERENCES parents ON DELETE CASCADE)';
const postgres = sqlModel({
  schema: [
    'CREATE TYPE pair AS (a int, b text)',
    `CREATE TABLE parents (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, n int, twice int GENERATED ALWAYS AS (n * 2) STORED, "1" bytea,
      j json, jb jsonb, f float8, r real, big bigint, at timestamptz, list text[], toasted text, p pair, c char(4), b bool, ip inet, i interval)`,
    postgresChildren,
    'CREATE TABLE keyless (n int, t text)',
    'CREATE UNLOGGED TABLE audit (what text)',
    'CREATE SCHEMA other; CREATE TABLE other."Parts" (n int) PARTITION BY RANGE (n)',
    'CREATE TABLE other."Low" PARTITION OF other."Parts" FOR VALUES FROM (0) TO (500); CREATE TABLE high PARTITION OF other."Parts" DEFAULT',
    'CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO audit VALUES (TG_OP); RETURN NULL; END $$',
    'CREATE TRIGGER note AFTER INSERT OR DELETE ON parents FOR EACH ROW EXECUTE FUNCTION note()',
    'CREATE TRIGGER note AFTER INSERT ON high FOR EACH ROW EXECUTE FUNCTION note(); ALTER TABLE high ENABLE ALWAYS TRIGGER note',
  ],
  changes: (n) => [
    ...sharedChanges(n),
    ...Array(
      3,
    ).fill(`INSERT INTO parents VALUES (DEFAULT, ${n}, DEFAULT, '\\x00ff27', '{"b": 1,  "b": 1e400}', '[9007199254740993]', ${n} / 7.0, '-0',
      9223372036854775807, '2020-01-01 01:02:03.456789+05:45', '[2:4]={NULL,"it''s \\\\ 😀",""}',
      (SELECT string_agg(md5(g::text), '') FROM generate_series(1, 300) g), '(,)', 'a', true, '10.0.0.1', '-1 month 2 days')`),
    `BEGIN; SAVEPOINT s; INSERT INTO other."Parts" VALUES (${n}); SET LOCAL synchronous_commit = off; COMMIT`,
    'UPDATE other."Parts" SET n = 999 - n',
    'BEGIN; TRUNCATE parents, audit RESTART IDENTITY CASCADE; SAVEPOINT s; INSERT INTO parents (n) VALUES (0); COMMIT',
    ['DROP TABLE children', postgresChildren],
  ],
  dumps: [
    ...['parents', 'children', 'keyless', 'audit', 'other."Parts"'].map(
      (table) => `SELECT x::text FROM ${table} x ORDER BY 1`,
    ),
    'SELECT sequencename, last_value FROM pg_sequences ORDER BY 1',
  ],
  upsert: 'ON CONFLICT (name) DO UPDATE SET',
});

const mysqlChildren = `CREATE TABLE children (id smallint AUTO_INCREMENT PRIMARY KEY, parent int,
  FOREIGN KEY (parent) REFERENCES parents (id) ON DELETE CASCADE)`;
const mysql = sqlModel({
  schema: [
    `CREATE TABLE parents (id int AUTO_INCREMENT PRIMARY KEY, n int, twice int AS (n * 2) STORED, bytes blob, j json, f double, r float,
      big bigint unsigned, d decimal(40, 20), at timestamp(6) NULL, t text CHARSET utf8mb4, l char(4) CHARSET latin1, b bit(64), e enum('2', '1'),
      s set('a', 'b'), p point, y year, changed timestamp(6) DEFAULT now(6) ON UPDATE now(6))`,
    mysqlChildren,
    'CREATE TABLE keyless (n int, t text) ENGINE MyISAM',
    'CREATE TABLE audit (what text)',
    'CREATE TABLE parts (n bigint, t varchar(9) COLLATE utf8mb4_bin, PRIMARY KEY (n, t)) PARTITION BY HASH (n) PARTITIONS 2',
    'CREATE TRIGGER raise_n BEFORE INSERT ON parents FOR EACH ROW SET NEW.n = NEW.n + 1',
    "CREATE TRIGGER note AFTER DELETE ON parents FOR EACH ROW BEGIN INSERT INTO audit VALUES ('it''s gone'); END",
    "SET NAMES utf8mb4, time_zone = '+05:45' /*!80003 , information_schema_stats_expiry = 0 */",
  ],
  changes: (n) => [
    ...sharedChanges(n),
    ...Array(
      3,
    ).fill(`INSERT INTO parents VALUES (NULL, ${n}, DEFAULT, X'00ff27', '{"b":  [9007199254740993, 1.0, "é"]}', ${n} / 7e0, ${n} / 7e0,
      18446744073709551615, 1234567890123456789.00000000000000000001, '2020-01-01 01:02:03.456789', 'it''s \\\\ 😀', 'é', ~0, '1', 'a,b', point(1, 0.1), 2001, DEFAULT)`),
    `REPLACE INTO parts VALUES (9007199254740992 + ${n % 9}, '${n % 2 ? 'a' : 'A'}')`,
    'TRUNCATE children',
    ['DROP TABLE children', mysqlChildren],
  ],
  dumps: [
    'SELECT *, CAST(r AS DOUBLE), CAST(j AS CHAR) FROM parents ORDER BY 1',
    'SELECT * FROM keyless ORDER BY n, hex(t)',
    ...['children', 'parts'].map((table) => `SELECT * FROM ${table} ORDER BY 1, 2`),
    'SELECT * FROM audit',
    'SELECT table_name, coalesce(auto_increment, 1) FROM information_schema.tables WHERE table_schema = database() ORDER BY 1',
  ],
  upsert: 'ON DUPLICATE KEY UPDATE',
});

const mongodb: Open = (_, address) => {
  const client = new MongoClient(`mongodb://${address}`, { directConnection: true });
  const collection = (name: string) => client.db('app').collection(name);
  const create = () => collection('a.b').createIndex({ n: 1 }, { sparse: true });
  const values = (n: number): Document => ({
    n,
    numbers: [
      new BSON.Double(1),
      BSON.Long.fromInt(1),
      BSON.Long.MAX_VALUE,
      new BSON.Decimal128('1.10'),
      -0,
      Number.NaN,
    ],
    others: [
      new BSON.Binary(Buffer.of(0, 255), 128),
      new BSON.BSONRegExp('a', 'x'),
      new BSON.Timestamp(5n),
      new BSON.MinKey(),
    ],
    ordered: new Map<string, unknown>([
      ['b', new Date(n)],
      ['2', null],
      ['1', '😀'],
    ]),
  });
  return {
    create,
    change(random) {
      const [one, n] = [collection(random.pick(['a.b', 'c'])), random.int(1, 999)];
      return random.pick<() => Promise<unknown>>([
        ...Array(4).fill(() => one.insertOne(values(n))),
        () => one.updateOne({ n: { $lt: n } }, { $inc: { n: 1 } }),
        () => one.deleteOne({ n: { $gt: n } }),
        () => one.drop().then(async () => n % 2 === 0 && one.collectionName === 'a.b' && create()),
      ])();
    },
    dump: () =>
      Promise.all(
        ['a.b', 'c'].map(async (name) => {
          const documents = await collection(name).find<Buffer>({}, { raw: true }).toArray();
          return (
            documents.length > 0 && [documents.map((bytes) => bytes.toString('hex')), await collection(name).indexes()]
          );
        }),
      ),
    put: (key, value) => collection('notes').updateOne({ key }, { $set: { value } }, { upsert: true }),
    add: (keys) => collection('notes').insertMany(keys.map((key) => ({ key, value: key }))),
    get: async (key) => (await collection('notes').findOne({ key }))?.value,
    close: () => client.close(),
  };
};

const redis: Open = (_, address) => {
  const client = new Redis(`redis://${address}`, { protocol: 2 });
  return {
    create: () => client.ping(),
    change(random) {
      const n = random.int(1, 999);
      const bytes = Buffer.of(0, 255, 34, 92, 127, n % 5);
      const many = Array.from({ length: 1200 }, (_unused, index) => `m${index + n}`);
      const batch = client.pipeline().select(n % 2);
      random.pick([
        () => batch.set(bytes, bytes),
        () => batch.set(`session${n % 3}`, '', 'EX', 1000 + n),
        () => batch.hset('hash', n, bytes).hset('large', many),
        () => batch.sadd('set', many).sadd('numbers', n).pfadd('count', n),
        () => batch.lpush('list', bytes, n),
        () => batch.zadd('zset', n / 7, bytes, '-inf', n),
        () => batch.xadd('stream', '*', 'n', bytes).xgroup('CREATE', 'stream', 'group', 0),
        () => batch.xreadgroup('GROUP', 'group', `reader${n % 3}`, 'COUNT', 1, 'STREAMS', 'stream', '>'),
        () => batch.expire('hash', 1000).persist('session0').del('list'),
        () => (n % 3 === 0 ? batch.flushall() : batch),
      ])();
      return batch.select(0).exec();
    },
    // The digest covers which keys expire, but not the groups of a stream.
    async dump() {
      const batch = client.pipeline().call('debug', 'digest');
      for (const database of [1, 0]) batch.select(database).xinfo('STREAM', 'stream', 'FULL').hkeys('hash');
      return (await batch.exec())?.map(([, reply]) => reply);
    },
    put: (key, value) => client.set(key, value),
    add: (keys) => client.mset(keys.flatMap((key) => [key, key])),
    get: async (key) => (await client.get(key)) ?? undefined,
    close: () => client.disconnect(),
  };
};

export const models: Readonly<Record<StoreKind, Open>> = { postgres, mysql, mongodb, redis };
