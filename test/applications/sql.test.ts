/** `sqlTransactions` against this machine's PostgreSQL, in the simulator. */

import { describe, expect, test } from 'vitest';
import {
  defineService,
  nemeses,
  type Service,
  type SqlTransactionOptions,
  sqlTransactions,
  workloads,
} from '../../api/index.ts';
import { Refusal } from '../../harness/core/util/errors.ts';
import { lacksServers } from '../../harness/worlds/sim/lockstep/testing/available.ts';
import { runsOf } from '../contracts/simulated.ts';
import { lacksOf } from '../testing/witnesses.ts';
import { simulate } from './flows/simulate.ts';

const run = (options: Partial<SqlTransactionOptions>, service: Partial<Service> = {}) =>
  simulate(
    {
      programs: { db: { server: 'postgres', environment: { POSTGRES_PASSWORD: 'p@ss word/1' } } },
      clients: sqlTransactions({
        protocol: 'postgres',
        isolation: 'serializable',
        consistency: 'serializable',
        ...options,
      }),
      scenario: { duration: 2_000_000_000 },
      ...service,
    },
    { registries: { workloads, nemeses } },
  );

describe.skipIf(lacksServers('sqlTransactions'))('sqlTransactions', { timeout: 120_000 }, () => {
  test('checks the promised level, and leaves an existing table of its name alone', async () => {
    const setup: Service['setup'] = ({ sql }) => sql`
      create table pitchpole_lists_1 (key text primary key check (false), value integer[]);
      create type pitchpole_lists_2 as enum ('taken');
      create view keeps_it_from_being_dropped as table pitchpole_lists_1`;
    const { verdicts } = await run({}, { setup });
    expect(verdicts[0]).toMatchObject({ valid: 'valid', details: { consistency: 'serializable' } });
  });

  test('asks for its isolation level, in transactions that overlap at the default rate', async () => {
    const { verdicts } = await run({ isolation: 'read-committed' });
    expect(verdicts[0]?.valid).toBe('invalid');
  });

  test('lacks a witness if the promised power cuts are not possible', async () => {
    const service = defineService({
      name: 'db',
      programs: { db: { server: 'postgres', environment: { POSTGRES_PASSWORD: 'only-for-tests' } } },
      survives: 'power-loss',
      clients: sqlTransactions({ protocol: 'postgres', isolation: 'serializable', consistency: 'serializable' }),
    });
    const move = { do: 'fault', kind: 'power', choice: 0 } as const;
    const steps = [{ stream: 1, trigger: { on: 'time' }, delayMs: 100, role: 'any', move }] as const;
    const rounds = [{ kind: 'single faults', stream: 1, rate: 10, steps, ending: 'read' }] as const;
    const [first] = await runsOf(service, 'generated', 1, { rounds, isTrial: true });
    expect(lacksOf(first?.run ?? {})).toEqual([expect.stringContaining('no power cut came')]);
  });

  test('fails if the table is lost', async () => {
    const hooks: Service['hooks'] = { lose: ({ sql }) => sql`drop table if exists pitchpole_lists_1` };
    const { valid, history } = await run({}, { hooks, faults: ['hooks'], scenario: { rate: 10 } });
    expect(valid).toBe('invalid');
    expect(history.operations.at(-1)?.completion).toMatchObject({ error: expect.stringMatching(/does not exist/) });
  });

  test.each([
    [{ password: 'wrong-password' }, /db refused the user `postgres`.*password authentication failed/],
    [{ database: 'none' }, /database "none" does not exist/],
    [{ protocol: 'mysql' }, /db runs postgres/],
  ] as const)('refuses %j in one sentence', async (options, sentence) => {
    const running = run(options);
    await expect(running).rejects.toThrow(sentence);
    await expect(running).rejects.toBeInstanceOf(Refusal);
  });
});
