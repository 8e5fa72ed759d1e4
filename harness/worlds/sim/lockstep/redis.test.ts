import { describe, expect, it } from 'vitest';
import type { Bed } from '../programs/testing/bed.ts';
import { redisProgram } from './redis.ts';
import { lacksServers } from './testing/available.ts';
import { connectRedis } from './testing/clients.ts';
import { redisHash } from './testing/scenarios.ts';
import { pause, restart, runClient, withServer } from './testing/session.ts';

const send = (bed: Bed, ...words: string[]): Promise<string | null> =>
  runClient(bed, async (machine) => (await connectRedis(machine))(...words));

describe.skipIf(lacksServers('Redis in the simulator'))('Redis in lockstep', () => {
  it('gives one hash per seed, with background threads, forks and a restart', async () => {
    const first = await redisHash(1);
    expect(await redisHash(1)).toBe(first);
    expect(await redisHash(2)).not.toBe(first);
  });

  it("expires keys by the node's clock", async () => {
    await withServer(await redisProgram(), async (bed) => {
      await send(bed, 'SET', 'lease', 'mine', 'EX', '60');
      await bed.run(5000);
      expect(await send(bed, 'GET', 'lease')).toBe('mine');
      bed.host('db').clock.shift(60e9);
      expect(await send(bed, 'GET', 'lease')).toBe(null);
    });
  });

  it.each([
    { args: ['--appendonly', 'yes'], survivor: '1' },
    { args: ['redis-server'], survivor: null },
  ])('after kill -9 with $args, a key is $survivor', async ({ args, survivor }) => {
    const server = await redisProgram({ args });
    await withServer(server, async (bed) => {
      await send(bed, 'SET', 'key', '1');
      await restart(bed, server);
      expect(await send(bed, 'GET', 'key')).toBe(survivor);
    });
  });

  it('saves and exits on SIGTERM, and starts empty after a wipe', async () => {
    const server = await redisProgram();
    await withServer(server, async (bed) => {
      await send(bed, 'SET', 'key', '1');
      bed.signal('db', 'SIGTERM');
      await bed.runUntil(() => bed.exits.length > 0);
      expect(bed.exits).toMatchObject([{ node: 'db', status: 0 }]);
      await restart(bed, server);
      expect(await send(bed, 'GET', 'key')).toBe('1');
      bed.kill('db');
      server.storage?.wipe();
      await restart(bed, server);
      expect(await send(bed, 'GET', 'key')).toBe(null);
    });
  });

  it('answers only after a pause', async () => {
    await withServer(await redisProgram(), async (bed) => {
      bed.pause('db');
      bed.at(3000, () => bed.resume('db'));
      expect(await send(bed, 'PING')).toBe('PONG');
      expect(bed.nowMs()).toBeGreaterThan(3000);
    });
  });

  it('listens on its port and checks the password', async () => {
    await withServer(await redisProgram({ args: ['--port', '7000', '--requirepass', 'a "b"'] }), (bed) =>
      runClient(bed, async (machine) => {
        await expect(connectRedis(machine)).rejects.toThrow('ECONNREFUSED');
        const redis = await connectRedis(machine, 7000);
        await expect(redis('AUTH', 'wrong')).rejects.toThrow('WRONGPASS');
        expect(await redis('AUTH', 'a "b"')).toBe('OK');
      }),
    );
  });

  it('carries values that are larger than every buffer, to a slow reader too', async () => {
    const value = Array.from({ length: 200_000 }, (_, i) => i).join();
    await withServer(await redisProgram(), (bed) =>
      runClient(bed, async (machine) => {
        const redis = await connectRedis(machine);
        await redis('SET', 'big', value);
        redis.socket.setReading(false);
        const reply = redis('GET', 'big');
        await pause(machine, 500);
        redis.socket.setReading(true);
        expect((await reply) === value).toBe(true);
      }),
    );
  });

  it('ends the run if the server connects out', async () => {
    await withServer(await redisProgram(), async (bed) => {
      const replicate = send(bed, 'REPLICAOF', '127.0.0.1', '6380').then(() => bed.run(2000));
      await expect(replicate).rejects.toThrow(/on db tried to connect to 127.0.0.1, which cannot be simulated/);
    });
  });

  it('ends the run if a script never returns', async () => {
    await withServer(await redisProgram({ hangTimeout: 1e9 }), async (bed) => {
      await expect(send(bed, 'EVAL', 'while true do end', '0')).rejects.toThrow('ran for 1 s of real time');
    });
  });
});
