/** Busy runs whose hashes must depend only on the seed. They ask for everything that could leak from the real machine. */
import type { Machine } from '../../programs/machine.ts';
import type { Bed } from '../../programs/testing/bed.ts';
import { postgresProgram } from '../postgres.ts';
import { redisProgram } from '../redis.ts';
import type { ServerProgram } from '../types.ts';
import { connectPostgres, connectRedis, type PostgresClient } from './clients.ts';
import { pause, restart, runClient, withServer } from './session.ts';

export const postgresEnv = { POSTGRES_PASSWORD: 'secret' };

export async function redisHash(seed: number): Promise<string> {
  const server = await redisProgram({ args: ['--appendonly', 'yes', '--lazyfree-lazy-user-del', 'yes'] });
  const fillSet = "for i = 1, 300 do redis.call('SADD', KEYS[1], 'm' .. i) end return tostring({})";
  const work = async (machine: Machine): Promise<void> => {
    const redis = await connectRedis(machine);
    for (const background of ['BGSAVE', 'BGREWRITEAOF']) {
      await redis('EVAL', fillSet, '1', 'set');
      await redis('SPOP', 'set');
      await redis(background);
      await redis('DEL', 'set');
      await pause(machine, 1100);
      await redis('INFO', 'everything');
      await redis('CLIENT', 'LIST');
    }
  };
  return hashAcrossRestart(server, work, seed);
}

export async function postgresHash(seed: number): Promise<string> {
  const server = await postgresProgram({ env: postgresEnv });
  const work = async (machine: Machine): Promise<void> => {
    const clients = await Promise.all([1, 2, 3].map(() => connectPostgres(machine)));
    await clients[0]?.('CREATE TABLE IF NOT EXISTS t (id uuid PRIMARY KEY, at timestamptz, n float)');
    const write = async (sql: PostgresClient): Promise<void> => {
      for (let i = 0; i < 10; i++) {
        await sql('INSERT INTO t VALUES (gen_random_uuid(), clock_timestamp(), random()) RETURNING *, xmin, ctid');
        await sql('UPDATE t SET n = n + 1 WHERE id = (SELECT id FROM t ORDER BY id LIMIT 1) RETURNING n');
      }
      await sql('SELECT *, pg_current_wal_lsn() FROM pg_stat_activity');
      await sql('SHOW data_directory');
    };
    await Promise.all(clients.map(write));
  };
  return hashAcrossRestart(server, work, seed);
}

function hashAcrossRestart(
  server: ServerProgram,
  work: (machine: Machine) => Promise<void>,
  seed: number,
): Promise<string> {
  const run = async (bed: Bed): Promise<string> => {
    await runClient(bed, work);
    await restart(bed, server);
    await runClient(bed, work);
    return bed.hash();
  };
  return withServer(server, run, seed);
}
