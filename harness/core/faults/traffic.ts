/**
 * Measures how much of the system's own traffic a network fault acted on. A probe shows that a link is broken, but breaking a
 * link that nothing uses tests nothing.
 */
import { sumBy } from 'es-toolkit';
import { formatCount } from '../measure/format.ts';
import { coreFault, type Evidence, type Fault, type History, type NodeId } from '../model/types.ts';
import type { ActiveFault, Cluster, LinkTraffic } from './cluster.ts';
import type { FaultSpec } from './faults.ts';
import { linksInUse } from './link-rotation.ts';

/** Whether a fault applies to the packets that `from` sends to `to`. */
export type LinkFilter = (from: NodeId, to: NodeId) => boolean;

/** TCP data in the opposite direction counts too, because its acknowledgements travel on the selected links. */
export const packetsOn = (links: readonly LinkTraffic[], isSelected: LinkFilter): number =>
  sumBy(links, ({ from, to, packets, tcpPackets = 0 }) =>
    isSelected(from, to) ? packets : isSelected(to, from) ? tcpPackets : 0,
  );

function filterOf(fault: FaultSpec, nodes: readonly NodeId[]): LinkFilter | undefined {
  switch (fault.kind) {
    case 'cut':
    case 'hold':
      return (from, to) => fault.grudge.get(to)?.includes(from) === true;
    case 'slow':
    case 'loss':
    case 'duplication':
    case 'reordering':
    case 'bandwidth':
    case 'corruption':
      return (from, to) => fault.nodes.includes(from) && (fault.peers ?? nodes).includes(to);
    default:
      return undefined;
  }
}

function takenDownBy(fault: FaultSpec): readonly NodeId[] {
  switch (fault.kind) {
    case 'kill':
    case 'stop':
    case 'power':
    case 'wipe':
    case 'disk-rot':
    case 'upgrade':
      return fault.nodes;
    default:
      return [];
  }
}

/**
 * Wraps `inject` so that the heal of a fault on links reports the packets that were sent on them meanwhile.
 *
 * @param nodesKeepCounts the two ends of a link keep its count, so it is lost if a fault takes both down
 * @param cutsFirst a cut does not wait for the first count. The packets that it drops meanwhile are counted when they are sent again.
 */
export function countingTraffic(
  { inject, links, nodes }: Pick<Cluster, 'inject' | 'links' | 'nodes'>,
  { nodesKeepCounts = false, cutsFirst = false } = {},
): Cluster['inject'] {
  const takenDown: NodeId[] = [];
  return async (fault) => {
    if (nodesKeepCounts) takenDown.push(...takenDownBy(fault));
    const isSelected = filterOf(fault, nodes);
    if (isSelected === undefined || links === undefined) return inject(fault);
    const earlier = takenDown.length;
    // Counting runs beside the injection and the heal, so that it delays neither.
    const count = () => links().catch(() => undefined);
    const countsLate = cutsFirst && fault.kind === 'cut';
    const [early, active] = await Promise.all([countsLate ? undefined : count(), inject(fault)]);
    const late = countsLate ? count() : undefined;
    const healAndCount = async (): Promise<Evidence> => {
      const [after, evidence] = await Promise.all([count(), active.heal()]);
      const before = late === undefined ? early : await late;
      const uncounted = { ...evidence, how: `${evidence.how}; the traffic on these links could not be counted` };
      if (before === undefined || after === undefined) return uncounted;
      const affected = packetsOn(after, isSelected) - packetsOn(before, isSelected);
      const lost = takenDown.slice(earlier);
      if (affected === 0 && lost.some((from) => lost.some((to) => from !== to && isSelected(from, to))))
        return uncounted;
      const sent = `the system sent ${formatCount(affected)} packets on these links during the fault`;
      const inUse = linksInUse(after).map(({ ends }) => ends.join(' ↔ '));
      const how = affected > 0 ? sent : `no traffic: ${sent} (links in use: ${inUse.join(', ') || 'none'})`;
      return { ...evidence, affected, how: `${how}; ${evidence.how}` };
    };
    let healed: Promise<Evidence> | undefined;
    const heal: ActiveFault['heal'] = () => {
      healed ??= healAndCount();
      return healed;
    };
    return { ...active, heal };
  };
}

/** Whether the traffic on the fault's links was counted, and there was none. */
function isIdle({ healed }: Fault): boolean {
  const counts = healed.flatMap(({ affected }) => affected ?? []);
  return counts.length > 0 && counts.every((count) => count === 0);
}

/**
 * Why the run's network faults tested nothing, or undefined if they did.
 *
 * One idle fault among several proves little, since random cuts may miss. But each link that the plan names must have carried
 * traffic during at least one of its faults.
 *
 * @param isSystem whether the target runs its own images. Its idle partitions are reported even if other faults took effect.
 */
export function whyNoTraffic(
  { faults }: Pick<History, 'faults'>,
  { isSystem }: { readonly isSystem: boolean },
): string | undefined {
  const injected = faults.filter(({ nemesis, skipped }) => nemesis !== coreFault && skipped === undefined);
  const ruleOf = ({ options }: Fault): string => JSON.stringify(options);
  const onStubs = injected.filter(({ nemesis }) => nemesis === 'dependency');
  const unused = onStubs.find((fault) => onStubs.filter((other) => ruleOf(other) === ruleOf(fault)).every(isIdle));
  if (unused !== undefined) {
    return `dependency (${unused.what}) affected no request: name a stub that the actions use, or make the fault last longer`;
  }
  const keyOf = ({ options }: Fault): string => JSON.stringify([options.between].flat().sort());
  const named = injected.find(
    (fault) =>
      Array.isArray(fault.options.between) && injected.filter((other) => keyOf(other) === keyOf(fault)).every(isIdle),
  );
  if (named !== undefined) {
    return `${named.nemesis} (${named.what}) affected no traffic: name two services that talk to each other in \`between\`, or make the fault last longer`;
  }
  const counted = injected.filter(({ healed }) => healed.some(({ affected }) => affected !== undefined));
  const [first] = counted;
  if (first === undefined || !counted.every(isIdle)) return undefined;
  // A single cut among other faults may have isolated a node that was down.
  if (counted.length < injected.length && !(isSystem && counted.length > 1)) return undefined;
  if (first.nemesis === 'dns')
    return `dns (${first.what}) met no lookup: a node looks up names only for new connections, so add the nemesis \`reset\``;
  const others = counted.length === 1 ? '' : ', nor did any other network fault';
  return `${first.nemesis} (${first.what}) affected no traffic${others}: break a link that is in use, with the option \`between: ['api', 'db']\` or \`between: 'next'\``;
}
