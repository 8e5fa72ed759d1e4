import { describe, expect, it } from 'vitest';
import type { Bed } from '../programs/testing/bed.ts';
import { postgresProgram } from './postgres.ts';
import { lacksServers } from './testing/available.ts';
import { connectPostgres } from './testing/clients.ts';
import { postgresEnv as env, postgresHash } from './testing/scenarios.ts';
import { pause, restart, runClient, withServer } from './testing/session.ts';

const query = (bed: Bed, sql: string): Promise<string[]> =>
  runClient(bed, async (machine) => (await connectPostgres(machine))(sql));

describe.skipIf(lacksServers('PostgreSQL in the simulator'))('PostgreSQL in lockstep', () => {
  it('gives one hash per seed, with concurrent writers and crash recovery', async () => {
    const first = await postgresHash(1);
    expect(await postgresHash(1)).toBe(first);
    expect(await postgresHash(2)).not.toBe(first);
  });

  it('checks the password, and detects a deadlock after a simulated second', async () => {
    await withServer(await postgresProgram({ env }), (bed) =>
      runClient(bed, async (machine) => {
        await expect(connectPostgres(machine, { password: 'wrong' })).rejects.toThrow('28P01');
        const [one, other] = await Promise.all([connectPostgres(machine), connectPostgres(machine)]);
        await one('BEGIN; SELECT pg_advisory_xact_lock(1)');
        await other('BEGIN; SELECT pg_advisory_xact_lock(2)');
        const victim = one('SELECT pg_advisory_xact_lock(2)').catch(String);
        await pause(machine, 100);
        await other('SELECT pg_advisory_xact_lock(1)');
        expect(await victim).toContain('40P01');
        expect(bed.nowMs()).toBeGreaterThan(1000);
        expect(bed.nowMs()).toBeLessThan(1200);
      }),
    );
  });

  it('keeps only committed rows after kill -9, and none after a wipe', async () => {
    const server = await postgresProgram({ env });
    await withServer(server, async (bed) => {
      await query(bed, 'CREATE TABLE t (n int); INSERT INTO t VALUES (1)');
      await query(bed, 'BEGIN; INSERT INTO t VALUES (2)');
      await restart(bed, server);
      expect(await query(bed, 'TABLE t')).toEqual(['1']);
      expect(bed.printed('db').join()).toContain('automatic recovery in progress');
      bed.kill('db');
      server.storage?.wipe();
      await restart(bed, server);
      await expect(query(bed, 'TABLE t')).rejects.toThrow('42P01');
    });
  });

  it('shuts down on SIGINT', async () => {
    await withServer(await postgresProgram({ env }), async (bed) => {
      await query(bed, 'BEGIN');
      bed.signal('db', 'SIGINT');
      await bed.runUntil(() => bed.exits.length > 0);
      expect(bed.exits).toMatchObject([{ node: 'db', status: 0 }]);
      expect(bed.printed('db').at(-1)).toContain('database system is shut down');
    });
  });

  it('applies settings from the command, and exits on an unknown one', async () => {
    const args = ['postgres', '-c', 'statement_timeout=2s'];
    await withServer(await postgresProgram({ env, args }), async (bed) => {
      await expect(query(bed, 'SELECT pg_sleep(3)')).rejects.toThrow('57014');
    });
    const unknown = await postgresProgram({ env, args: ['-c', 'no_such_setting=1'] });
    await expect(withServer(unknown, async () => {})).rejects.toThrow('unrecognized configuration parameter');
  });

  it('ends the run if the server starts another program', async () => {
    await withServer(await postgresProgram({ env }), async (bed) => {
      await expect(query(bed, "COPY (SELECT 1) TO PROGRAM 'true'")).rejects.toThrow('tried to run the command `true`');
    });
  });
});
