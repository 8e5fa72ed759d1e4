/** The options `between` and `direction`, which aim a network nemesis at one link. */
import type {
  ActiveFault,
  Cluster,
  FaultContext,
  FaultSpec,
  Grudge,
  Topology,
} from '../../harness/core/faults/cluster.ts';
import { type LinkEnds, nextLink } from '../../harness/core/faults/link-rotation.ts';
import { membersNamed, withServices } from '../../harness/core/faults/topology.ts';
import { countingTraffic } from '../../harness/core/faults/traffic.ts';
import type { JsonObject, NodeId } from '../../harness/core/model/types.ts';
import { choiceOption, refuse } from '../options.ts';

export const linkOptions = ['between', 'direction'] as const;

const directions = ['both', 'requests', 'replies'] as const;

/** Options that select nodes, and so contradict `between`. */
const nodeOptions = ['target', 'count', 'spare', 'role', 'patienceMs', 'shape', 'companions', 'node', 'of'];

export interface SelectedLink {
  /** The containers at each end. */
  readonly callers: readonly NodeId[];
  readonly callees: readonly NodeId[];
  /** The senders and receivers in each affected direction. */
  readonly flows: readonly { readonly nodes: readonly NodeId[]; readonly peers: readonly NodeId[] }[];
  /** The same as a grudge. */
  readonly grudge: Grudge;
  /** Records the fault, as in `api ↔ db: cut`. */
  record(effect: string): void;
  /** Like `context.inflict`, and counts the traffic that the fault affects. */
  inflict(fault: FaultSpec): Promise<ActiveFault>;
  /** Tells `between: 'next'` that the fault affected no traffic. */
  markIdle(): void;
}

/** @throws HarnessError if `between` is malformed, names something unknown or is combined with a choice of nodes */
export function readBetween(options: JsonObject, topology: Topology): LinkEnds | 'next' | undefined {
  const { between } = options;
  if (between === undefined) return undefined;
  choiceOption(options, 'direction', directions, 'both');
  const other = nodeOptions.find((name) => options[name] !== undefined);
  if (other !== undefined) {
    const oneWay = options.shape === 'one-way' ? " For one way, set `direction` to 'requests' or 'replies'." : '';
    refuse(other, options[other], `Remove it: \`between\` already selects the link.${oneWay}`);
  }
  if (between === 'next') return between;
  if (!Array.isArray(between) || between.length !== 2 || between.some((name) => typeof name !== 'string')) {
    return refuse('between', between, "Give two names, such as ['api', 'db'], or 'next' for each link in turn.");
  }
  const ends = between as unknown as LinkEnds;
  const unknown = ends.find((name) => membersNamed(name, topology).length === 0);
  if (unknown !== undefined) {
    const { roles, helpers = [] } = topology;
    const names = withServices([...Object.keys(roles), ...helpers]).join(', ');
    const roleNames = [...new Set(Object.values(roles))].join(', ');
    refuse('between', between, `There is no \`${unknown}\`. Choose from ${names}, or from the roles ${roleNames}.`);
  }
  if (new Set(ends.flatMap((name) => membersNamed(name, topology))).size < 2) {
    refuse('between', between, 'Both names stand for the same node. Name two different ones.');
  }
  return ends;
}

/** Like `readBetween`, for nemeses in which `direction` has no other meaning. */
export function validateLink(options: JsonObject, topology: Topology): void {
  if (readBetween(options, topology) !== undefined || options.direction === undefined) return;
  refuse('direction', options.direction, "Add the link that it applies to, such as `between: ['api', 'db']`.");
}

/** Resolves the `between` option, which must be set. Skips the fault if it is `next` and no link carries traffic. */
export async function selectLink(
  context: FaultContext,
  nemesis: string,
  options: JsonObject,
): Promise<SelectedLink | undefined> {
  const { cluster } = context;
  const between = readBetween(options, cluster) ?? 'next';
  const direction = choiceOption(options, 'direction', directions, 'both');
  const kind = direction === 'both' ? nemesis : `${nemesis} (${direction})`;
  const chosen = between === 'next' ? await nextLink(cluster, kind) : { ends: between, markIdle: () => {} };
  if (chosen === undefined) {
    const isCounted = (await cluster.links?.()) !== undefined;
    context.skip(isCounted ? 'no traffic between containers' : 'cannot count packets here: name the link in `between`');
    return undefined;
  }
  const { ends, markIdle } = chosen;
  const [caller, callee] = ends;
  const [callers, callees] = [membersNamed(caller, cluster), membersNamed(callee, cluster)];
  const flows = [
    ...(direction === 'replies' ? [] : [{ nodes: callers, peers: callees }]),
    // Among the replicas of one service, the first flow already covers both directions.
    ...(direction === 'requests' || (direction === 'both' && caller === callee)
      ? []
      : [{ nodes: callees, peers: callers }]),
  ];
  const grudge = new Map<NodeId, NodeId[]>();
  for (const { nodes, peers } of flows) {
    for (const to of peers) grudge.set(to, [...new Set([...(grudge.get(to) ?? []), ...nodes])]);
  }
  const [from, to] = direction === 'replies' ? [callee, caller] : [caller, callee];
  const link = { from, to, isOneWay: direction !== 'both' };
  // For mechanisms the simulator does not count the traffic of every fault, because that would change stored histories.
  const inject = usesTcp(cluster) ? cluster.inject : countingTraffic(cluster);
  const affected = cluster.nodes.filter((node) => callers.includes(node) || callees.includes(node));
  return {
    callers,
    callees,
    flows,
    grudge,
    markIdle,
    record: (effect) => context.record(affected, `${from} ${link.isOneWay ? '→' : '↔'} ${to}: ${effect}`, { link }),
    async inflict(fault) {
      const watched = async (active: ActiveFault): Promise<ActiveFault> => ({
        ...active,
        async heal() {
          const evidence = await active.heal();
          if (evidence.affected === 0) markIdle();
          return evidence;
        },
      });
      return context.inflict(inject(fault).then(watched));
    },
  };
}

/** Whether the nodes have TCP connections. The cluster then counts the traffic of every fault on links. */
export const usesTcp = ({ world, simulatesPrograms }: Cluster): boolean =>
  world === 'docker' || simulatesPrograms === true;
