/** Whole runs of the toy system under the built-in nemeses. */
import { expect, it } from 'vitest';
import { seconds } from '#harness/core/model/define';
import type { Fault, JsonObject } from '#harness/core/model/types';
import { answering, quiet, run } from '#harness/run/run.fixture';
import { nemeses } from '#nemeses/index';
import { notebook, workloads } from '#targets/catalogue/notebook.fixture';
import { toyDeployment, toyRoles } from './testing/toy-system.ts';
import { createProgramWorld } from './world.ts';

async function runWith(nemesis: string, options: JsonObject) {
  const client = answering(() => ({ type: 'ok', output: null }));
  const { history, doubts } = await run({
    target: { ...notebook, roles: () => toyRoles, clients: { idle: client } },
    scenario: { ...quiet, workload: 'idle', checkers: [], rate: 5, duration: seconds(4) },
    registries: { workloads, nemeses },
    schedule: [{ nemesis, options, at: seconds(1), lasts: seconds(2) }],
    createWorld: (world) => createProgramWorld(world, toyDeployment()),
  });
  return { fault: history.faults[0] as Fault, doubts };
}

const supported =
  'partition stall clog slow loss duplicate reorder bandwidth reset kill stop pause power clock drift disk-full cpu';

it.each(supported.split(' '))('%s takes effect and is healed', async (nemesis) => {
  const { fault, doubts } = await runWith(nemesis, { target: 'api' });
  expect(fault.skipped).toBeUndefined();
  expect(fault.healed[0]?.took).toBe(true);
  expect(doubts).toEqual([]);
});

it.each(['corrupt'])('%s is skipped with a reason', async (nemesis) => {
  expect((await runWith(nemesis, {})).fault.skipped).toMatch(/^cannot \S+ here: \w/);
});

it('`reset` with a share resets connections at that share of the segments', async () => {
  const { fault, doubts } = await runWith('reset', { between: ['api', 'db'], share: 0.3 });
  expect(fault.what).toBe('api ↔ db: 30% of the segments reset their connection');
  expect(fault.healed[0]?.affected).toBeGreaterThan(0);
  expect(doubts).toEqual([]);
});
