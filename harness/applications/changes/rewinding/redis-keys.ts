/** Reads all keys of a Redis database at one moment, with one character for each byte. */
import type { Redis } from 'ioredis';
import { isTooLarge } from '../redis.ts';

export interface Entry {
  readonly key: string;
  /** `dump` for the types of modules, and `large` for a key that is not read. */
  readonly type: string;
  readonly isUnordered: boolean;
  /** Of a stream, only a digest. */
  readonly content: readonly string[];
  /** Of a stream. */
  readonly dump?: string;
  /** Without a field, it is that of the key. */
  readonly expiries?: readonly { readonly field?: string; readonly lifeMs: number; readonly endsAt: number }[];
}

/**
 * `DUMP` is for streams and the types of modules. Its bytes cannot be renamed, and differ between equal sets. Those of a stream also
 * have the time at which each consumer last asked, so a stream is compared by its entries, its groups and what is pending in them.
 */
const script = `
redis.call('SELECT', ARGV[1])
${isTooLarge}
local readers = { string = {'MGET'}, hash = {'HGETALL'}, set = {'SMEMBERS'}, list = {'LRANGE', 0, -1}, zset = {'ZRANGE', 0, -1, 'WITHSCORES'} }
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)

local function valueIn(reply, name)
  for i = 1, #reply, 2 do
    if reply[i] == name then return reply[i + 1] end
  end
end

local function digestOf(key)
  local parts = {redis.call('XRANGE', key, '-', '+'), valueIn(redis.call('XINFO', 'STREAM', key), 'last-generated-id')}
  for _, group in ipairs(redis.call('XINFO', 'GROUPS', key)) do
    local name = valueIn(group, 'name')
    table.insert(parts, {name, valueIn(group, 'last-delivered-id')})
    for _, pending in ipairs(redis.call('XPENDING', key, name, '-', '+', valueIn(group, 'pending') + 1)) do
      local id, consumer, _idle, deliveries = unpack(pending)
      table.insert(parts, {id, consumer, deliveries})
    end
  end
  return redis.sha1hex(cjson.encode(parts))
end

local function addExpiry(entry, expiry)
  entry.expiries = entry.expiries or {}
  table.insert(entry.expiries, expiry)
end

local function addFieldExpiries(entry)
  local fields = redis.call('HKEYS', entry.key)
  for first = 1, #fields, 1000 do
    local last = math.min(first + 999, #fields)
    -- An older server answers with an error, which has no items.
    for i, ends in ipairs(redis.pcall('HPEXPIRETIME', entry.key, 'FIELDS', last - first + 1, unpack(fields, first, last))) do
      if ends >= 0 then addExpiry(entry, {field = fields[first + i - 1], lifeMs = ends - now, endsAt = ends}) end
    end
  end
end

local function entryOf(key)
  local kind = redis.call('TYPE', key).ok
  if isTooLarge(key, kind) then return {key = key, type = 'large', isUnordered = false, content = {''}} end
  local reader, entry = readers[kind], {key = key, type = kind, isUnordered = kind == 'set'}
  if reader then entry.content = redis.call(reader[1], key, unpack(reader, 2))
  elseif kind == 'stream' then entry.content, entry.dump = {digestOf(key)}, redis.call('DUMP', key)
  else entry.type, entry.content = 'dump', {redis.call('DUMP', key)} end
  local life = redis.call('PTTL', key)
  if life >= 0 then
    local ends = redis.pcall('PEXPIRETIME', key)
    if type(ends) ~= 'number' then
      local clock = redis.call('TIME')
      ends = clock[1] * 1000 + clock[2] / 1000 + life
    end
    addExpiry(entry, {lifeMs = life, endsAt = ends})
  end
  local encoding = kind == 'hash' and redis.call('OBJECT', 'ENCODING', key)
  if encoding == 'hashtable' or encoding == 'listpackex' then
    entry.isUnordered = true
    addFieldExpiries(entry)
  end
  return entry
end

local found = {}
for _, key in ipairs(redis.call('KEYS', '*')) do
  local entry = entryOf(key)
  -- All fields of a hash may have expired.
  if #entry.content > 0 then table.insert(found, cjson.encode(entry)) end
end
return '[' .. table.concat(found, ',') .. ']'`;

export async function readKeys(redis: Redis, database: string): Promise<readonly Entry[]> {
  const reply = (await redis.callBuffer('eval', script, 0, database)) as Buffer;
  return JSON.parse(reply.toString('latin1'));
}
