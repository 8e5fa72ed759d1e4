/**
 * The faults that the simulator and the process world support, and how, or why not. This does not depend on the host.
 * Container faults have to be probed (`harness/worlds/docker/doctor.ts`).
 */
import type { Capability } from '../harness/core/faults/cluster.ts';
import type { LoadAbility } from '../harness/core/faults/load.ts';
import { membershipMethod } from '../harness/core/faults/membership.ts';
import type { WorldKind } from '../harness/core/model/types.ts';
import { loadCapabilities } from '../harness/run/load.ts';
import type { Diagnosis } from '../harness/worlds/docker/doctor.ts';
import * as process from '../harness/worlds/process/cluster.ts';
import * as sim from '../harness/worlds/sim/cluster.ts';

export const staticFaultFindings = (): Diagnosis[] => [
  ...rows(
    'sim',
    [
      ...sim.supportedFaults,
      ['control', 'the node’s own control handler: a slow or failing dependency'],
      ['membership', membershipMethod],
    ],
    sim.unsupportedFaults,
  ),
  ...loadFaultFindings('sim'),
  ...rows('process', process.capabilities, process.unsupportedCapabilities),
  ...loadFaultFindings('process'),
];

/** Load faults act on the run's own clients, so every world supports them. */
export const loadFaultFindings = (world: WorldKind): Diagnosis[] => rows(world, loadCapabilities, []);

type Descriptions = Iterable<readonly [name: Capability | LoadAbility, text: string]>;

const rows = (world: WorldKind, means: Descriptions, lacking: Descriptions): Diagnosis[] => [
  ...[...means].map(([name, how]): Diagnosis => ({ name, ok: true, means: how, world })),
  ...[...lacking].map(([name, why]): Diagnosis => ({ name, ok: false, means: why, world, never: true })),
];
