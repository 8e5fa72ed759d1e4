/** Verifies each load fault on containers by the resulting operations. `load.test.ts` does the same for the simulator. */
import { expect, it } from 'vitest';
import { runOnce } from '../../harness/run/run.ts';
import { nemeses } from '../../targets/catalogue.ts';
import { consensus } from '../../targets/mechanisms/consensus/patterns.ts';
import { workloads } from '../../workloads/index.ts';
import { loadFaults, loadScenario } from './faults/load.ts';

const names = Object.keys(loadFaults) as (keyof typeof loadFaults)[];

it.each(names)('%s changes the operations until it is healed', async (nemesis) => {
  const { history, valid, doubts } = await runOnce({
    target: consensus,
    scenario: loadScenario(nemesis),
    seed: 1,
    world: 'docker',
    settings: consensus.reference,
    registries: { workloads, nemeses },
  });
  expect([valid, doubts]).toEqual(['valid', []]);
  loadFaults[nemesis](history);
});
