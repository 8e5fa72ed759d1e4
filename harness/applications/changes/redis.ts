/** Observes Redis or Valkey by snapshots. A key that expires is taken for a cache entry, a lock or a session, and is left out. */
import { formatCount } from '../../core/measure/format.ts';
import type { Json } from '../../core/model/types.ts';
import { maxRows, snapshots } from './snapshots.ts';
import { type Observe, reconnecting } from './source.ts';

/** Each reading copies every key, and blocks the server meanwhile. */
const maxMembers = 100_000;
/** The name of a key may be a session's token. */
export const largeKeysOf = (node: string): string =>
  `the keys of ${node} that have more than ${formatCount(maxMembers)} members`;

/** Defines a Lua function. */
export const isTooLarge = `
local sizes = { hash = 'HLEN', set = 'SCARD', list = 'LLEN', zset = 'ZCARD', stream = 'XLEN' }
local function isTooLarge(key, kind) return sizes[kind] and redis.call(sizes[kind], key) > ${maxMembers} end`;

/** Returns the name, type and content of each key in a database. A script sees no half-done command. */
const dump = `
redis.call('SELECT', ARGV[1])
${isTooLarge}
local readers = { string = {'GET'}, hash = {'HGETALL'}, set = {'SMEMBERS'}, list = {'LRANGE', 0, -1},
  zset = {'ZRANGE', 0, -1, 'WITHSCORES'}, stream = {'XLEN'} }
local found = {}
for _, key in ipairs(redis.call('KEYS', '*')) do
  local kind = redis.call('TYPE', key).ok
  local reader = readers[kind]
  if reader and redis.call('TTL', key) == -1 then
    if isTooLarge(key, kind) then found[#found + 1] = {key, 'large', 0}
    else found[#found + 1] = {key, kind, redis.call(reader[1], key, unpack(reader, 2))} end
  end
  if #found > ${maxRows} then break end
end
return found`;

type Entry = readonly [key: string, type: string, content: string | number | readonly string[]];

export const observeRedis: Observe = async (store, address, opened) => {
  const { query, close } = reconnecting(store, address);
  opened(close);
  const call = async (command: string, ...values: readonly string[]) => (await query(command, values)).rows[0]?.[0];
  let drains = 0;
  const nameOf = (database: string): string => `${store.node}${database === '0' ? '' : `/${database}`}`;
  let hasLargeKeys = false;
  const source = await snapshots({
    async versions(skipped) {
      const databases = String(await call('INFO', 'keyspace')).match(/(?<=^db)\d+/gm) ?? [];
      drains++;
      return new Map(databases.map(nameOf).flatMap((name) => (skipped.has(name) ? [] : [[name, String(drains)]])));
    },
    async rows(name) {
      const entries = (await call('EVAL', dump, '0', name.split('/')[1] ?? '0')) as readonly Entry[];
      if (entries.some(([, type]) => type === 'large')) hasLargeKeys = true;
      return entries.map(([key, type, content]) => ({ [key]: contentOf(type, content) }));
    },
  });
  return {
    ...source,
    get unseen() {
      return [...(source.unseen ?? []), ...(hasLargeKeys ? [largeKeysOf(store.node)] : [])];
    },
  };
};

function contentOf(type: string, content: Entry[2]): Json {
  if (typeof content !== 'object' || type === 'list') return content;
  if (type === 'set') return content.toSorted();
  const pairs = content.flatMap((field, index) => (index % 2 === 0 ? [[field, content[index + 1] ?? null]] : []));
  return Object.fromEntries(pairs.sort());
}
