/** Which faults a cluster supports and how, or why not, given the host, the run and the target. */

import type { Capability, Nemesis } from '#harness/core/faults/cluster';
import { membershipMethod } from '#harness/core/faults/membership';
import { hasNodeCode, isSystem } from '#harness/core/model/target-kinds';
import type { WorldOptions } from '#harness/core/model/world';
import { diskFaultKinds, diskFaults } from '../agent/disk/disk-faults.ts';
import type { Ability } from '../agent/protocol.ts';
import type { EngineResources } from '../engine/resources.ts';
import type { ClusterParts } from './injector.ts';

/** The faults that need dedicated disks. See `DockerOptions.powerCuttable`. */
const dedicatedDiskFaults: readonly Capability[] = [
  'power',
  'torn-write',
  ...diskFaultKinds.filter((kind) => diskFaults[kind].needs === 'disk'),
];

/** Whether the run may inject one of them. A planned crash point may end in a power cut. Steps that do that also list `power`. */
export function needsDedicatedDisks(
  { recorder, laterNemeses = [] }: WorldOptions,
  nemeses: Readonly<Record<string, Nemesis>>,
): boolean {
  const needsOf = (name: string): Nemesis['needs'] => nemeses[name]?.needs ?? [];
  const planned = recorder.header.schedule.flatMap(({ nemesis }) => needsOf(nemesis));
  const all = [...planned, ...laterNemeses.flatMap(needsOf)];
  return planned.includes('crash-point') || dedicatedDiskFaults.some((need) => all.includes(need));
}

/** Whether the run may lose answers. A relay costs time for each request, so other runs have none. */
export const needsRelays = ({ recorder, laterNemeses = [] }: WorldOptions): boolean =>
  laterNemeses.includes('reset') ||
  recorder.header.schedule.some(({ nemesis, options }) => nemesis === 'reset' && options.answers !== undefined);

/** The faults that do not need the fault agent. */
export const engineAbilities = ({ canLimitCpu, canLimitMemory }: EngineResources) =>
  ({
    stop: { means: 'the engine sends the stop signal, and SIGKILL after the stop timeout (default: SIGTERM, 10 s)' },
    upgrade: { means: 'the engine recreates the container from the other image, keeping its volume and address' },
    cpu: limitAbility('CPU', canLimitCpu),
    memory: limitAbility('memory', canLimitMemory),
    connections: { means: 'idle connections from the controller to the published port on loopback' },
  }) satisfies Partial<Record<Capability, Ability>>;

const limitAbility = (controller: string, isPresent: boolean): Ability =>
  isPresent
    ? { means: 'the engine updates the container (cgroup)' }
    : { reason: `this engine has no ${controller} controller, which is usual for rootless Docker` };

export function capabilitiesOf(parts: ClusterParts) {
  const { target } = parts;
  const abilities = { ...engineAbilities(parts.resources), ...parts.abilities };
  const can = new Map<Capability, string>();
  const cannot = new Map<Capability, string>();
  for (const [name, ability] of Object.entries(abilities) as [Capability, Ability][]) {
    const reason = whyUnsupported(parts, name);
    if (reason !== undefined) cannot.set(name, reason);
    else if ('means' in ability) can.set(name, ability.means);
    else cannot.set(name, ability.reason);
  }
  if (!hasNodeCode(target) && target.system?.control === undefined) {
    cannot.set('control', `${target.name} has no control handler`);
  } else can.set('control', 'a request to the node');
  if (!isSystem(target)) {
    can.delete('upgrade');
    cannot.set('upgrade', `${target.name} has no image of its own to upgrade`);
  }
  if (parts.clientProgram !== undefined) can.set('lost-answers', 'iptables drops them, and the connections are reset');
  else if (parts.clientPorts.hasRelays)
    can.set('lost-answers', 'a relay on loopback drops them, and resets the connection');
  else cannot.set('lost-answers', 'this run was started without relays for its clients');
  if (target.membership === undefined) cannot.set('membership', `${target.name} has a fixed membership`);
  else can.set('membership', membershipMethod);
  return { can, cannot };
}

/** Why this cluster does not support a fault that the host may support. */
function whyUnsupported({ target, disks }: ClusterParts, name: Capability): string | undefined {
  const needsDisk = dedicatedDiskFaults.includes(name);
  if (needsDisk && !disks) return 'this run was started without dedicated disks';
  // The kernel refuses while a file is open for writing, and every real system keeps one open.
  if (name === 'disk-read-only' && isSystem(target)) {
    return `${target.name} keeps files open for writing, so its file system cannot be made read-only`;
  }
  return undefined;
}
