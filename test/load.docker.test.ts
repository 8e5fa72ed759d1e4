/** Every fault of load on containers, by the operations that come of it. The simulator's variant is `load.test.ts`. */
import { expect, it } from 'vitest';
import { runOnce } from '../harness/run/run.ts';
import { nemeses } from '../targets/catalogue.ts';
import { consensus } from '../targets/mechanisms/consensus/patterns.ts';
import { workloads } from '../workloads/index.ts';
import { loadFaults, loadScenario } from './faults/load.ts';

const names = Object.keys(loadFaults) as (keyof typeof loadFaults)[];

it.each(names)('%s is seen in the operations while it stands, and no more when it is healed', async (nemesis) => {
  const { history, valid, doubts } = await runOnce({
    target: consensus,
    ...{ scenario: loadScenario(nemesis), seed: 1, world: 'docker', variant: consensus.reference },
    registries: { workloads, nemeses },
  });
  expect([valid, doubts]).toEqual(['valid', []]);
  loadFaults[nemesis](history);
});
