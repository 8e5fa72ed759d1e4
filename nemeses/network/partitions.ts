/**
 * One partition after the other, aimed at whoever leads: cut off until another leads, and back again before that one is cut
 * off in turn. What a change of leaders leaves behind comes to light when a former leader is elected again, and that takes
 * many changes in a short time.
 *
 * It learns how long an election takes, and then slows packets by a part of that, and keeps two of the others from hearing
 * each other. So both stand for the same term, or lead in it, and neither knows of the other.
 *
 * Option: `role`, only nodes of this role are parted. Where nobody leads, or nobody can tell who does, the partitions are of all shapes (`partition`), short and long by turns.
 */
import type { ActiveFault, FaultContext } from '../../harness/core/faults/cluster.ts';
import { defineNemesis } from '../../harness/core/model/define.ts';
import type { Nanos, NodeId } from '../../harness/core/model/types.ts';
import { candidates, endOf, primaryOf } from '../aim.ts';
import { apart } from './grudge.ts';
import { partition } from './partition.ts';

const ms: Nanos = 1_000_000;
const pollEvery: Nanos = 30 * ms;
/** So long somebody who leads is waited for: at first, when nobody was found once, and when nobody was found again. */
const patience: readonly Nanos[] = [1000 * ms, 3000 * ms, 300 * ms];
const longestElection: Nanos = 5000 * ms;

export const partitions = defineNemesis({
  name: 'partitions',
  about: 'one partition after the other: whoever leads is cut off until another does, again and again',
  needs: ['cut', 'slow'],
  options: ['role'],
  async inject(context, options) {
    const nodes = candidates(context.cluster, options);
    if (nodes.length < 2) {
      context.skip('one node has no network between nodes');
      return undefined;
    }
    context.record(nodes, 'whoever leads is cut off until another does, again and again');
    // The first one here, so that its evidence is that of the whole.
    return endOf(changing(context, await open(context, nodes, undefined, 0), nodes));
  },
});

/** A partition that stands, and who was cut off, if that is known. */
interface Standing {
  readonly faults: readonly ActiveFault[];
  /** What slows the packets that still get through. */
  readonly slowness?: ActiveFault | undefined;
  readonly deposed?: NodeId;
  readonly since: Nanos;
}

async function changing(context: FaultContext, first: Standing, nodes: readonly NodeId[]): Promise<void> {
  const { cluster, random, over } = context;
  const sleep = (least: number, most: number): Promise<void> => pause(context, random.int(least * ms, most * ms));
  let standing = first;
  let election: Nanos | undefined;
  let misses = first.deposed === undefined ? 1 : 0;
  while (!over()) {
    const { deposed, since } = standing;
    if (deposed === undefined) {
      // Every other one is as long as Maelstrom's are on the average, so that nodes and clients give each other up.
      await (misses % 2 === 1 ? sleep(1000, 2000) : sleep(5000, 15_000));
    } else {
      const limit = election === undefined ? longestElection : Math.min(longestElection, 3 * election);
      const next = await leader(context, since, limit, deposed);
      // The shortest, since slow packets make them longer, and these are slowed by it.
      if (next !== undefined) election = Math.min(election ?? Infinity, cluster.now() - since);
      // Both sides take requests for a while, and one of them in vain: as many as can be.
      await standing.slowness?.heal();
      await sleep(300, 900);
    }
    for (const active of [...standing.faults].reverse()) await active.heal();
    await sleep(100, 700);
    if (over()) return;
    standing = await open(context, nodes, election, misses);
    misses = standing.deposed === undefined ? misses + 1 : 0;
  }
}

async function open(
  context: FaultContext,
  nodes: readonly NodeId[],
  election: Nanos | undefined,
  misses: number,
): Promise<Standing> {
  const { cluster, random } = context;
  const wait = patience[Math.min(misses, 2)] as Nanos;
  const leading = nodes.length < 3 ? undefined : await leader(context, undefined, wait);
  const faults: ActiveFault[] = [];
  const inflict = async (pending: Promise<ActiveFault>): Promise<ActiveFault> => {
    const active = await context.inflict(pending);
    faults.push(active);
    return active;
  };
  if (leading === undefined) {
    const shapes = ['halves', 'isolate-random', 'one-way', ...(nodes.length > 3 ? ['majorities-ring', 'bridge'] : [])];
    const shape = nodes.length < 3 ? 'halves' : random.pick(shapes);
    await partition.inject({ ...context, inflict, record: () => {} }, { shape });
    return { faults, since: cluster.now() };
  }
  const others = random.shuffle(nodes.filter((node) => node !== leading));
  const grudge = new Map(apart([[leading], others]));
  let slowness: ActiveFault | undefined;
  if (election !== undefined && random.chance(0.7)) {
    const [one, other, ...voters] = others as [NodeId, NodeId, ...NodeId[]];
    // Of three nodes the two that are left have to hear each other, or nobody leads.
    const rivals = voters.length > 1;
    if (rivals) {
      grudge.set(one, [leading, other]);
      grudge.set(other, [leading, one]);
    }
    // Those whose requests for votes come late are rarely elected, and the rivals have time to stand both.
    const delay = Math.round(election / (rivals ? 4 : 8));
    slowness = await inflict(
      cluster.inject({ kind: 'slow', nodes: rivals ? voters : nodes, mean: delay, jitter: delay }),
    );
  }
  await inflict(cluster.inject({ kind: 'cut', grudge }));
  return { faults, slowness, deposed: leading, since: cluster.now() };
}

/** Who leads, by what happened since then, but for one; undefined where that is not known in time. */
async function leader(
  { cluster, over }: FaultContext,
  since: Nanos | undefined,
  limit: Nanos,
  but?: NodeId,
): Promise<NodeId | undefined> {
  const end = cluster.now() + limit;
  while (!over()) {
    const found = await primaryOf(cluster, since);
    if (found !== undefined && found !== but) return found;
    if (cluster.now() >= end) return undefined;
    await cluster.sleep(pollEvery);
  }
  return undefined;
}

/** Ends early when the fault does. */
async function pause({ cluster, over }: FaultContext, time: Nanos): Promise<void> {
  const end = cluster.now() + time;
  while (!over() && cluster.now() < end) await cluster.sleep(Math.min(pollEvery, end - cluster.now()));
}
