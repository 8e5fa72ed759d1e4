/**
 * The lock that Redis' manual describes, `SET … NX PX`, and a list that is to be written by its holder alone. Now and then a client
 * stands still before it writes, as for a collection of garbage: its lease may be over by then.
 *
 * Each grant has a higher number than those before. Where `fencing` is on, the list takes no write with a number below the last one.
 */
import type { ClientFactory } from '../../../harness/core/model/target.ts';
import type { Json } from '../../../harness/core/model/types.ts';
import { sessionClient } from '../parts/session-client.ts';
import { isRefusal } from './client.ts';
import { connect } from './connection.ts';

/** Returns the number, or nothing where it is taken. */
const acquire = `local token = redis.call('incr', KEYS[1] .. ':token')
if redis.call('set', KEYS[1], token, 'NX', 'PX', ARGV[1]) then return token end`;

/** Only by whom it was granted to. */
const release = `if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end`;

/** Returns nothing where the write is refused. */
const write = `if ARGV[3] == 'true' then
  if tonumber(ARGV[1]) < tonumber(redis.call('get', KEYS[1] .. ':written') or 0) then return end
  redis.call('set', KEYS[1] .. ':written', ARGV[1])
end
return redis.call('rpush', KEYS[1] .. ':list', '[' .. ARGV[1] .. ',' .. ARGV[2] .. ']')`;

/** How often a client stands still. */
const pauseShare = 0.3;

export const lockClient: ClientFactory = (cluster, { fencing, clientPauseMs }) => {
  let token = 0;
  const standStill = (): Promise<void> =>
    new Promise((resolve) => {
      if (cluster.random.chance(pauseShare)) cluster.after(Number(clientPauseMs) * 1e6, resolve);
      else resolve();
    });
  return sessionClient(cluster, {
    connect,
    isRefusal,
    async carry({ action, input, key = '' }, { send }) {
      const run = (script: string, ...words: readonly Json[]) => send('EVAL', script, '1', key, ...words.map(String));
      switch (action) {
        case 'acquire': {
          const granted = await run(acquire, input);
          if (granted === null) return { type: 'fail', error: 'taken' };
          token = Number(granted);
          return { type: 'ok', output: { token, ttlMs: input, waitedMs: 0 } };
        }
        case 'write': {
          await standStill();
          const taken = await run(write, token, input, fencing === true);
          return taken === null ? { type: 'fail', error: 'a later holder has written' } : { type: 'ok', output: null };
        }
        case 'release':
          await run(release, token);
          return { type: 'ok', output: null };
        case 'read': {
          const lines = (await send('LRANGE', `${key}:list`, '0', '-1')) as readonly string[];
          return { type: 'ok', output: lines.map((line) => JSON.parse(line)) };
        }
        default:
          throw new Error(`a lock does not know the action ${action}`);
      }
    },
  });
};
