/**
 * Lets a fault plan cover a system whose services and links it does not know.
 *
 * - `target: 'next'` takes each service in turn.
 * - `role: 'peers'` takes each group of replicas that talk to each other, and drops the fault if there is none.
 * - `node: 'next'`, with `role: 'peers'`, takes each of these replicas in turn, with companions up to half of its group. That puts
 *   the leader in a minority even if nothing says which node leads.
 * - `between: 'next'` takes each link in turn. The nemesis resolves that one (`link-rotation.ts`).
 *
 * When the schedule has ended, such faults are repeated for whatever they have not reached.
 */
import type { Cluster } from '../../core/faults/cluster.ts';
import { linksLeft } from '../../core/faults/link-rotation.ts';
import { membersNamed, serviceOf } from '../../core/faults/topology.ts';
import { isMiss } from '../../core/measure/coverage.ts';
import type { JsonObject, NodeId, ScheduledFault } from '../../core/model/types.ts';
import { defined } from '../../core/util/defined.ts';
import type { Random } from '../../core/util/random.ts';
import type { RecoveryOptions } from '../recovery/between-faults.ts';

export interface Rotation {
  /** The fault with its victim filled in, or undefined if it applies to nothing. */
  resolve(fault: ScheduledFault): Promise<ScheduledFault | undefined>;
  /** One more of each fault that has not reached everything. Their `at` has no meaning. */
  nextRound(): Promise<readonly ScheduledFault[]>;
}

/** A large system has too many links to give each one every fault. After this many extra faults, one for each is enough. */
const maxExtraFaults = 30;
const smallestGroup: Readonly<Record<string, number>> = { bridge: 3, 'majorities-ring': 4 };

/** The fault without the options that `resolve` fills in, which its nemesis would refuse. */
export function withoutRotation(fault: ScheduledFault): ScheduledFault {
  const rotating = fault.options.role === 'peers' ? ['target', 'node'] : ['target'];
  const others = Object.entries(fault.options).filter(([name, value]) => value !== 'next' || !rotating.includes(name));
  return { ...fault, options: Object.fromEntries(others) };
}

export function createRotation({ cluster, clientNodes, soFar }: RecoveryOptions, random: Random): Rotation {
  const rules = new Map<string, { fault: ScheduledFault; turns: number; choices: number }>();
  const services = random.shuffle(
    [...new Set(cluster.nodes.map(serviceOf))].map((name) =>
      random.shuffle(cluster.nodes.filter((node) => serviceOf(node) === name)),
    ),
  );
  let extraFaults = 0;
  let unchecked: ScheduledFault[] = [];

  /** A node that restarts by itself may exit just before its turn. It gets that fault once more. */
  const missedTurns = (): ScheduledFault[] => {
    const history = soFar();
    const missed = unchecked.filter(({ nemesis, options }) =>
      history.faults
        .filter((fault) => fault.nemesis === nemesis && fault.options.target === options.target)
        .every((fault) => isMiss(history, fault)),
    );
    unchecked = [];
    return missed;
  };

  /** Counts a turn of the fault's rule, and returns how many came before. */
  const takeTurn = (fault: ScheduledFault, choices: number): number => {
    const key = JSON.stringify([fault.nemesis, fault.options]);
    const { turns = 0, fault: first = fault } = rules.get(key) ?? {};
    rules.set(key, { fault: first, turns: turns + 1, choices });
    return turns;
  };

  return {
    async resolve(fault) {
      const { options } = fault;
      if (options.between === 'next') takeTurn(fault, 0);
      if (options.target === 'next' && !cluster.nodes.includes('next')) {
        const turn = takeTurn(fault, services.length);
        const replicas = services[turn % services.length] as NodeId[];
        const target = replicas[Math.floor(turn / services.length) % replicas.length] as NodeId;
        const resolved = { ...fault, options: { ...options, target } };
        unchecked.push(resolved);
        return resolved;
      }
      if (options.role !== 'peers') return fault;
      const isNamed = membersNamed('peers', cluster).length > 0;
      const smallest = smallestGroup[String(options.shape)] ?? 2;
      const groups = isNamed ? ['peers'] : await peerGroups(cluster, clientNodes, smallest);
      const choices = groups.flatMap((role) => (options.node === 'next' ? minoritiesOf(role, cluster) : [{ role }]));
      const choice = choices[takeTurn(fault, choices.length) % choices.length];
      return choice && { ...fault, options: { ...options, ...choice, ...defined({ companions: options.companions }) } };
    },
    async nextRound() {
      const hasTime = extraFaults < maxExtraFaults;
      const left = (await linksLeft(cluster)).filter(({ isUntouched }) => hasTime || isUntouched);
      const isDue = ({ nemesis, options: { between, direction = 'both' } }: ScheduledFault): boolean =>
        between === 'next' &&
        left.some(({ faults }) => faults.includes(direction === 'both' ? nemesis : `${nemesis} (${direction})`));
      const due = [...rules.values()].filter(({ fault, turns, choices }) => turns < choices || isDue(fault));
      extraFaults += due.length;
      return [...missedTurns(), ...due.map(({ fault }) => fault)];
    },
  };
}

/** The options of `partition` that cut off each member of the group. Two members can be split in only one way. */
function minoritiesOf(role: string, cluster: Cluster): JsonObject[] {
  const members = membersNamed(role, cluster);
  const companions = Math.floor(members.length / 2) - 1;
  return members.slice(members.length === 2 ? 1 : 0).map((node) => ({ role, node, companions }));
}

/** The client nodes' role and the services with replicas, if each member talks to another. */
async function peerGroups(cluster: Cluster, clientNodes: readonly NodeId[], smallest: number): Promise<string[]> {
  const links = await cluster.links?.();
  const behind = cluster.nodes.filter((node) => !clientNodes.includes(node));
  const names = new Set([...clientNodes.flatMap((node) => cluster.roles[node] ?? []), ...behind.map(serviceOf)]);
  return [...names].filter((name) => {
    const members = membersNamed(name, cluster);
    const among = links?.filter(
      ({ from, to, packets }) => packets > 0 && members.includes(from) && members.includes(to),
    );
    // If the host cannot count packets, assume that they talk.
    const talks = (node: NodeId): boolean => among?.some(({ from, to }) => from === node || to === node) ?? true;
    return members.length >= smallest && members.every(talks);
  });
}
