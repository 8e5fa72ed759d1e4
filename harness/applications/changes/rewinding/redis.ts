/**
 * Rewinds Redis or Valkey, by reading all keys. A row has a key, its type, its times to live and its content, with one character for
 * each byte. A key that is written back gets the time to live that it had when it was first seen.
 */

import type { Redis } from 'ioredis';
import { redisClient } from '#harness/service/stores/drivers';
import { largeKeysOf } from '../redis.ts';
import { maxRows, tooLarge } from '../snapshots.ts';
import { replacing } from './cells.ts';
import { Journal, type Row } from './journal.ts';
import { type Entry, readKeys } from './redis-keys.ts';
import { type Edit, rewinderOf } from './rows.ts';
import { type OpenRewinder, replica, withRetries } from './session.ts';

/** The text of a row, parsed. */
interface Key extends Pick<Entry, 'key' | 'type' | 'content'> {
  /** In milliseconds. The field is null for the key itself. */
  readonly lives: readonly (readonly [field: string | null, lifeMs: number])[];
}

interface Database {
  /** By `expiryId`. */
  expiries: Map<string, { readonly lifeMs: number; readonly endsAt: number }>;
  /** The present streams, by their digests. */
  dumps: ReadonlyMap<string, string>;
}

const writers: Readonly<Record<string, string>> = {
  string: 'set',
  hash: 'hset',
  set: 'sadd',
  list: 'rpush',
  zset: 'zadd',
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
  const databases = new Map<string, Database>();
  const markedDumps = new Map<string, string>();
  let hasLargeKeys = false;
  const numberOf = (database: string): string => database.slice('db'.length);

  async function pull(): Promise<void> {
    const redis = await connected();
    for (const [, name = '', keys] of (await redis.info('keyspace')).matchAll(/^(db\d+):keys=(\d+)/gm)) {
      if (Number(keys) > maxRows) skipped.set(name, tooLarge(`${store.node}/${numberOf(name)}`));
      if (!databases.has(name)) databases.set(name, { expiries: new Map(), dumps: new Map() });
    }
    for (const [name, database] of [...databases].filter(([one]) => !skipped.has(one))) {
      const all = await readKeys(redis, numberOf(name));
      const entries = all.filter(({ type }) => type !== 'large');
      if (entries.length < all.length) hasLargeKeys = true;
      database.dumps = new Map(
        entries.flatMap(({ content, dump }) => (dump === undefined ? [] : [[String(content), dump]])),
      );
      database.expiries = expiriesOf(entries, database);
      journal.replace(
        name,
        entries.map((entry) => textOf(keyOf(entry, database))),
      );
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
      for (const { key } of [...gone, ...back].map(parse)) add('del', [key]);
      for (const { key, type, lives, content } of back.map(parse)) {
        if (type === 'stream') add('restore', [key, '0', markedDumps.get(String(content)) as string]);
        else if (type === 'dump') add('restore', [key, '0', ...content]);
        // `ZADD` takes each score before its member.
        else add(writers[type] as string, [key, ...(type === 'zset' ? content.toReversed() : content)]);
        for (const [field, lifeMs] of lives) {
          const endsAt = now + Math.max(lifeMs, minLifeMs);
          if (field === null) add('pexpireat', [key, String(endsAt)]);
          else add('hpexpireat', [key, String(endsAt), 'FIELDS', '1', field]);
          databases.get(table)?.expiries.set(expiryId(key, field), { lifeMs, endsAt });
        }
      }
    }
    for (const [error] of (await transaction.exec()) ?? []) if (error !== null) throw error;
  }
  await withRetries(pull);
  const rows = rewinderOf({ journal, skipped, write, renaming, pull: () => withRetries(pull) });
  return {
    unrewound: () => [...rows.unrewound(), ...(hasLargeKeys ? [largeKeysOf(store.node)] : [])],
    async mark() {
      const restore = await rows.mark();
      for (const { dumps } of databases.values()) for (const [digest, dump] of dumps) markedDumps.set(digest, dump);
      return restore;
    },
  };
};

const expiryId = (key: string, field: string | null): string => JSON.stringify([key, field]);
const parse = ({ text }: Row): Key => JSON.parse(text);
const textOf = ({ key, type, lives, content }: Key): string =>
  JSON.stringify({ key, type, lives: lives.toSorted(), content });

/** An expiry keeps its first time to live for as long as its end stays. */
function expiriesOf(entries: readonly Entry[], before: Database): Database['expiries'] {
  const found: Database['expiries'] = new Map();
  for (const { key, expiries = [] } of entries) {
    for (const { field = null, ...expiry } of expiries) {
      const known = before.expiries.get(expiryId(key, field));
      found.set(expiryId(key, field), known && Math.abs(known.endsAt - expiry.endsAt) < toleranceMs ? known : expiry);
    }
  }
  return found;
}

const keyOf = ({ key, type, isUnordered, content, expiries = [] }: Entry, database: Database): Key => ({
  key,
  type,
  lives: expiries.map(({ field = null }) => [field, database.expiries.get(expiryId(key, field))?.lifeMs as number]),
  content: isUnordered ? sorted(type, content) : content,
});

function renaming(renames: ReadonlyMap<string, string>): (row: Row) => string {
  const replace = replacing(renames, ['latin1']);
  return (row) => {
    const { key, type, lives, content } = parse(row);
    const renamed = type in writers ? content.map(replace) : content;
    // The text must be the one that the next reading gives.
    const mayMove = type !== 'list' && renamed.some((item, index) => item !== content[index]);
    return textOf({
      key: replace(key),
      type,
      lives: lives.map(([field, lifeMs]) => [field && replace(field), lifeMs]),
      content: mayMove ? sorted(type, renamed) : renamed,
    });
  };
}

function sorted(type: string, content: readonly string[]): readonly string[] {
  if (type !== 'hash' && type !== 'zset') return content.toSorted();
  const scoreOf = (value = ''): number => (type === 'zset' ? Number(value.replace('inf', 'Infinity')) : 0);
  return content
    .flatMap((name, index) => (index % 2 === 0 ? [[name, content[index + 1] ?? ''] as const] : []))
    .sort((a, b) => scoreOf(a[1]) - scoreOf(b[1]) || (a[0] < b[0] ? -1 : 1))
    .flat();
}
