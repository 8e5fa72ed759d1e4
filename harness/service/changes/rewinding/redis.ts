/**
 * Rewinds Redis or Valkey, by reading all keys. A row has a key, its type, its time to live and its content, with one character for
 * each byte. A key that is written back gets the time to live that it had when it was first seen.
 */
import type { Redis } from 'ioredis';
import { redisClient } from '../../stores/drivers.ts';
import { maxRows, tooLarge } from '../snapshots.ts';
import { cellsOf, replacing } from './cells.ts';
import { Journal, type Row } from './journal.ts';
import { type Edit, rewinderOf } from './rows.ts';
import { type OpenRewinder, replica, withRetries } from './session.ts';

/** `DUMP` is for streams and the types of modules. Its bytes cannot be renamed, and differ between equal sets. */
const dump = `
redis.call('SELECT', ARGV[1])
local readers = { string = {'MGET'}, hash = {'HGETALL'}, set = {'SMEMBERS'}, list = {'LRANGE', 0, -1}, zset = {'ZRANGE', 0, -1, 'WITHSCORES'} }
local found = {}
for _, key in ipairs(redis.call('KEYS', '*')) do
  local kind, life, ends = redis.call('TYPE', key).ok, redis.call('PTTL', key), 0
  local reader = readers[kind]
  if life >= 0 then ends = redis.pcall('PEXPIRETIME', key) end
  if type(ends) ~= 'number' then
    local now = redis.call('TIME')
    ends = now[1] * 1000 + now[2] / 1000 + life
  end
  local content = reader and redis.call(reader[1], key, unpack(reader, 2)) or {redis.call('DUMP', key)}
  local isUnordered = kind == 'set' or kind == 'hash' and redis.call('OBJECT', 'ENCODING', key) == 'hashtable'
  found[#found + 1] = cjson.encode({key, reader and kind or 'dump', life, ends, isUnordered, content})
end
return '[' .. table.concat(found, ',') .. ']'`;

type Entry = readonly [
  key: string,
  type: string,
  lifeMs: number,
  endsAt: number,
  isUnordered: boolean,
  content: string[],
];
type Expiries = Map<string, { readonly lifeMs: number; readonly endsAt: number }>;

const writers: Readonly<Record<string, string>> = {
  string: 'set',
  hash: 'hset',
  set: 'sadd',
  list: 'rpush',
  zset: 'zadd',
  dump: 'restore',
};
/** A key must live long enough to be checked. */
const minLifeMs = 1000;
/** Before Redis 7, the end of a key's life is computed from two readings of the clock. */
const toleranceMs = 50;
const commandTimeoutMs = 10_000;

export const rewindRedis: OpenRewinder = async ({ store, container, opened }) => {
  let client: Redis | undefined;
  opened(() => client?.disconnect());
  async function connected(): Promise<Redis> {
    if (client !== undefined && client.status !== 'end') return client;
    const { hostname: host, port } = new URL(`tcp://${await container.address(store.port)}`);
    client = redisClient(store, { host, port: Number(port), commandTimeout: commandTimeoutMs }).on('error', () => {});
    return client;
  }
  const server = await connected();
  const isReplicaOrSentinel = /^role:slave|_mode:sentinel/m.test(await server.info());
  if (isReplicaOrSentinel) return replica;
  const journal = new Journal();
  const skipped = new Map<string, string>();
  /** Each database that has had a key, by a name such as `db0`. */
  const databases = new Map<string, Expiries>();
  const numberOf = (database: string): string => database.slice('db'.length);

  async function pull(): Promise<void> {
    const redis = await connected();
    for (const [, name = '', keys] of (await redis.info('keyspace')).matchAll(/^(db\d+):keys=(\d+)/gm)) {
      if (Number(keys) > maxRows) skipped.set(name, tooLarge(`${store.node}/${numberOf(name)}`));
      if (!databases.has(name)) databases.set(name, new Map());
    }
    for (const [name, before] of [...databases].filter(([one]) => !skipped.has(one))) {
      const reply = (await redis.callBuffer('eval', dump, 0, numberOf(name))) as Buffer;
      const entries: readonly Entry[] = JSON.parse(reply.toString('latin1'));
      const expiries: Expiries = new Map();
      for (const [key, , lifeMs, endsAt] of entries) {
        const known = before.get(key);
        if (lifeMs >= 0)
          expiries.set(key, known && Math.abs(known.endsAt - endsAt) < toleranceMs ? known : { lifeMs, endsAt });
      }
      databases.set(name, expiries);
      const texts = entries.map(([key, type, , , isUnordered, content]) =>
        JSON.stringify([
          key,
          type,
          String(expiries.get(key)?.lifeMs ?? ''),
          ...(isUnordered ? sorted(type, content) : content),
        ]),
      );
      journal.replace(name, texts);
    }
  }
  async function write(edits: readonly Edit[]): Promise<void> {
    const redis = await connected();
    const [seconds, microseconds] = await redis.time();
    const now = Number(seconds) * 1000 + Math.round(Number(microseconds) / 1000);
    const transaction = redis.multi();
    const add = (command: string, values: readonly string[]): void =>
      void transaction.call(
        command,
        values.map((value) => Buffer.from(value, 'latin1')),
      );
    for (const { table, gone, back } of edits) {
      transaction.select(numberOf(table));
      add(
        'del',
        [...gone, ...back].map((row) => partsOf(row).key),
      );
      for (const { key, type, life, content } of back.map(partsOf)) {
        // `ZADD` takes each score before its member.
        add(writers[type] as string, [
          key,
          ...(type === 'dump' ? ['0'] : []),
          ...(type === 'zset' ? content.toReversed() : content),
        ]);
        if (life === '') continue;
        const endsAt = now + Math.max(Number(life), minLifeMs);
        add('pexpireat', [key, String(endsAt)]);
        databases.get(table)?.set(key, { lifeMs: Number(life), endsAt });
      }
    }
    for (const [error] of (await transaction.exec()) ?? []) if (error !== null) throw error;
  }
  await withRetries(pull);
  return rewinderOf({ journal, skipped, write, renaming, pull: () => withRetries(pull) });
};

function renaming(renames: ReadonlyMap<string, string>): (row: Row) => string {
  const replace = replacing(renames, ['latin1']);
  return (row) => {
    const { key, type, life, content } = partsOf(row);
    const renamed = type === 'dump' ? content : content.map(replace);
    // The text must be the one that the next reading gives.
    const mayMove = type !== 'list' && renamed.some((item, index) => item !== content[index]);
    return JSON.stringify([replace(key), type, life, ...(mayMove ? sorted(type, renamed) : renamed)]);
  };
}

function partsOf(row: Row): { key: string; type: string; life: string; content: readonly string[] } {
  const [key = '', type = '', life = '', ...content] = cellsOf(row) as readonly string[];
  return { key, type, life, content };
}

function sorted(type: string, content: readonly string[]): readonly string[] {
  if (type !== 'hash' && type !== 'zset') return content.toSorted();
  const scoreOf = (value = ''): number => (type === 'zset' ? Number(value.replace('inf', 'Infinity')) : 0);
  return content
    .flatMap((name, index) => (index % 2 === 0 ? [[name, content[index + 1] ?? ''] as const] : []))
    .sort((a, b) => scoreOf(a[1]) - scoreOf(b[1]) || (a[0] < b[0] ? -1 : 1))
    .flat();
}
