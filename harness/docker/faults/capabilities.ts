/** What can be done to this cluster, by which means, and why not where it cannot: of the machine, of the run, and of the target. */
import type { Capability } from '../../core/faults/cluster.ts';
import { membershipMeans } from '../../core/faults/membership.ts';
import { diskFaultKinds, diskFaults } from '../agent/disk/disk-faults.ts';
import type { Abilities, Ability } from '../agent/protocol.ts';
import { noCpuController } from '../engine/resources.ts';
import type { ClusterParts } from './injector.ts';

/** What a run has to be given disks of its own for: see `DockerOptions.powerCuttable`. */
export const ownDiskNeeded: readonly Capability[] = [
  'power',
  'torn-write',
  ...diskFaultKinds.filter((kind) => diskFaults[kind].needs === 'disk'),
];

/** What needs no fault agent. */
export const byEngine = [
  ['stop', 'the engine sends the stop signal, and SIGKILL after the stop timeout (default: SIGTERM, 10 s)'],
  ['upgrade', 'the engine makes the container anew from the other image, with its volume and its address'],
  ['cpu', 'the engine updates the container (cgroup)'],
  ['memory', 'the engine updates the container (cgroup)'],
  ['connections', 'idle connections from the controller to the published port on loopback'],
] as const satisfies readonly (readonly [Capability, string])[];

export function capabilitiesOf(parts: ClusterParts) {
  const { target, abilities } = parts;
  const can = new Map<Capability, string>(byEngine);
  const cannot = new Map<Capability, string>();
  for (const [name, ability] of Object.entries(abilities) as [keyof Abilities, Ability][]) {
    const lacking = lackingHere(parts, name);
    if (lacking !== undefined) cannot.set(name, lacking);
    else if ('means' in ability) can.set(name, ability.means);
    else cannot.set(name, ability.reason);
  }
  if (!parts.resources.canLimitCpu) {
    can.delete('cpu');
    cannot.set('cpu', noCpuController);
  }
  if (target.node === undefined && target.system?.control === undefined) {
    cannot.set('control', `${target.name} takes no commands of ours`);
  } else can.set('control', 'a request to the node');
  if (target.system === undefined) {
    can.delete('upgrade');
    cannot.set('upgrade', `${target.name} runs from no image of its own`);
  }
  if (target.membership === undefined) cannot.set('membership', `the members of ${target.name} stay the same`);
  else can.set('membership', membershipMeans);
  return { can, cannot };
}

/** What the machine could do, but not to this cluster. */
function lackingHere({ target, disks }: ClusterParts, name: Capability): string | undefined {
  const needsDisk = ownDiskNeeded.includes(name);
  if (needsDisk && !disks) return 'this run was started without disks of its own';
  // The kernel refuses while a file is open for writing, and every real system keeps one open.
  if (name === 'disk-read-only' && target.system !== undefined) {
    return `${target.name} keeps files open for writing, and so its file system cannot be made read-only`;
  }
  return undefined;
}
