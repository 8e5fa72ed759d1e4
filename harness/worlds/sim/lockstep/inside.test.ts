import { describe, expect, it } from 'vitest';
import { foldStacks } from '#harness/core/trace/fold-stacks';
import { hasGdb } from '../native/gdb.ts';
import { postgresProgram } from './postgres.ts';
import { lacksServers } from './testing/available.ts';
import { connectPostgres } from './testing/clients.ts';
import { postgresEnv as env } from './testing/scenarios.ts';
import { pause, runClient, withServer } from './testing/session.ts';

describe.skipIf(lacksServers('the stacks of PostgreSQL') || !hasGdb())('inside PostgreSQL in lockstep', () => {
  it('shows the backend that waits for a lock first, and the data folder', { timeout: 120_000 }, async () => {
    const server = await postgresProgram({ env });
    await withServer(server, async (bed) => {
      await runClient(bed, async (machine) => {
        const [one, other] = await Promise.all([connectPostgres(machine), connectPostgres(machine)]);
        await one('SELECT pg_advisory_lock(1)');
        other('SELECT pg_advisory_lock(1)').catch(String);
        await pause(machine, 100);
      });
      const [first] = foldStacks(server.inside?.threads() ?? []);
      expect(first?.frames.slice(0, 3).map(({ name }) => name)).toEqual(['WaitEventSetWait', 'WaitLatch', 'ProcSleep']);
      expect([...(server.inside?.files() ?? [])].map(({ path }) => path)).toContain('global/pg_control');
    });
  });
});
