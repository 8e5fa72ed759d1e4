/** A program for tests that need another process or thread. `hashes N` prints the distinct hashes of N repeats, and `idle` keeps both servers running. */
import { postgresProgram } from '../postgres.ts';
import { redisProgram } from '../redis.ts';
import { postgresEnv, postgresHash, redisHash } from './scenarios.ts';
import { withServer } from './session.ts';

const [mode, repeats] = process.argv.slice(2);

if (mode === 'hashes') {
  const hashes = new Set<string>();
  for (let i = 0; i < Number(repeats); i++) hashes.add(`${await redisHash(7)} ${await postgresHash(7)}`);
  console.log([...hashes].join(', '));
} else {
  const [postgres, redis] = await Promise.all([postgresProgram({ env: postgresEnv }), redisProgram()]);
  const idle = (): Promise<void> => {
    console.log('running');
    return new Promise((resolve) => setTimeout(resolve, 600_000));
  };
  await withServer(postgres, () => withServer(redis, idle));
}
