/**
 * Which faults the simulator and the world of processes can do, by which means, or why not: neither needs anything of the
 * machine, so this is known without trying. What containers can do has to be found out (`harness/docker/doctor.ts`).
 */
import type { Capability } from '../harness/core/faults/cluster.ts';
import type { LoadAbility } from '../harness/core/faults/load.ts';
import { membershipMeans } from '../harness/core/faults/membership.ts';
import type { WorldKind } from '../harness/core/model/types.ts';
import type { Diagnosis } from '../harness/docker/doctor.ts';
import * as process from '../harness/process/cluster.ts';
import { loadMeans } from '../harness/run/load.ts';
import * as sim from '../harness/sim/cluster.ts';

export const faultsKnown = (): Diagnosis[] => [
  ...rows(
    'sim',
    [
      ...sim.means,
      ['control', 'the node’s own control handler: a slow or failing dependency'],
      ['membership', membershipMeans],
    ],
    sim.lacking,
  ),
  ...faultsOfLoad('sim'),
  ...rows('process', process.means, process.lacking),
  ...faultsOfLoad('process'),
];

/** The clients are the run's own, so these can be done wherever a run can. */
export const faultsOfLoad = (world: WorldKind): Diagnosis[] => rows(world, loadMeans, []);

type Told = Iterable<readonly [name: Capability | LoadAbility, text: string]>;

const rows = (world: WorldKind, means: Told, lacking: Told): Diagnosis[] => [
  ...[...means].map(([name, how]): Diagnosis => ({ name, ok: true, means: how, world })),
  ...[...lacking].map(([name, why]): Diagnosis => ({ name, ok: false, means: why, world, never: true })),
];
