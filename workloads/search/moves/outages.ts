/** The moves that take nodes away, and bring them back. */

import type { JsonObject, NodeId } from '#harness/core/model/types';
import { aimedAt, canInject } from '../faults.ts';
import { type Disruption, runningAmong } from '../play/disruptions.ts';
import { surplusOf } from '../play/roles.ts';
import {
  type MoveContext,
  type MoveOf,
  majorityOf,
  presentNodes,
  type RoundState,
  replicaNodes,
  without,
} from '../play/state.ts';
import { describeEnds, describeLeaving, nameOf } from '../play/words.ts';

/** The share of partitions that cut a node off together with others, if they can still be a minority. */
const withCompanionsShare = 0.4;

export async function leave(context: MoveContext, move: MoveOf<'leave'>): Promise<void> {
  const { round, search, tell } = context;
  const { disruptions } = round;
  const by = allowedNemesis(context, move.by);
  const chosen = context.nodes.filter((node) => canLeave(round, node, by));
  if (chosen.length === 0) return;
  const companions = by === 'partition' && chosen.length === 1 ? companionsOf(context) : [];
  const nodes = [...chosen, ...companions];
  const returning = without(surplusOf(search, [...without(disruptions.away, nodes), ...nodes]), nodes);
  const isOver = (one: Disruption): boolean =>
    one.kind === 'links' || one.nodes.some((node) => returning.includes(node));
  const ending = move.othersReturn ? disruptions.active.filter(isOver) : [];
  const leaving = `${describeLeaving(search, nodes, by)}${companions.length > 0 ? ' together' : ''}`;
  tell(ending.length === 0 ? leaving : `${leaving}, and ${describeEnds(ending)}`);
  await (companions.length > 0 ? cutOff(round, nodes) : takeAway(round, nodes, by));
  // Not awaited: the next step may have to reach the isolated node before that node notices its isolation.
  round.load.track(disruptions.end(ending));
}

export async function bringBack({ round, search, step, nodes, tell }: MoveContext): Promise<void> {
  const ending = round.disruptions.active.filter(
    (one) => step.role === 'all' || one.nodes.some((node) => nodes.includes(node)),
  );
  if (ending.length === 0) return;
  // After any other trigger, the moment matters.
  if (step.trigger.on === 'time' && search.generation.watches !== undefined)
    await search.watchers.moveTo(search, runningAmong(ending));
  tell(describeEnds(ending));
  await endDisruptions(round, ending);
}

export async function restart(context: MoveContext, move: MoveOf<'restart'>): Promise<void> {
  const { round, search, tell } = context;
  const by = allowedNemesis(context, move.by);
  const nodes = context.nodes.filter((node) => canLeave(round, node, by));
  if (nodes.length === 0 || !isCrash(by)) return;
  tell(`${describeLeaving(search, nodes, by)}, and ${nodes.length === 1 ? 'starts' : 'start'} again`);
  await endDisruptions(round, await takeAway(round, nodes, by));
}

export async function restartWithout(context: MoveContext, move: MoveOf<'restart-without'>): Promise<void> {
  const {
    round,
    search,
    nodes: [last],
    tell,
  } = context;
  const by = allowedNemesis(context, move.by);
  const nodes = replicaNodes(search).filter((node) => canLeave(round, node, by));
  if (last === undefined || !nodes.includes(last) || !isCrash(by)) return;
  tell(`${describeLeaving(search, nodes, by)}, and all but ${last} return`);
  const crashes = await takeAway(round, nodes, by);
  const staying = crashes.find((crash) => crash.nodes.includes(last));
  await endDisruptions(
    round,
    round.disruptions.active.filter((one) => one !== staying),
  );
}

export async function hangDisk({ round, search, nodes, tell }: MoveContext): Promise<void> {
  const target = nodes.find((node) => round.disruptions.at(node).length === 0 && canLeave(round, node, 'pause'));
  if (target === undefined) return;
  const fault = await search.tryInject('disk-slow', { target, hangs: 'yes', byMs: 1 });
  if (fault === undefined) return;
  tell(`the disk of ${nameOf(search, [target])} hangs`);
  const end = `the disk of ${target} goes on`;
  round.disruptions.add({ kind: 'outage', nemesis: 'disk-slow', nodes: [target], end, heal: fault.heal });
}

/** Cuts the nodes off from the others, but not from each other. */
export const cutOff = (round: RoundState, side: readonly NodeId[]): Promise<Disruption[]> =>
  beginOutage(round, side, 'partition', { side });

export async function takeAway(round: RoundState, nodes: readonly NodeId[], by: string): Promise<Disruption[]> {
  const outages = await Promise.all(nodes.map((node) => beginOutage(round, [node], by, aimedAt(by, node))));
  return outages.flat();
}

async function beginOutage(
  round: RoundState,
  nodes: readonly NodeId[],
  nemesis: string,
  options: JsonObject,
): Promise<Disruption[]> {
  const { search, disruptions } = round;
  const fault = await search.tryInject(nemesis, options);
  if (fault === undefined) return [];
  if (nemesis !== 'partition') nodes.forEach(search.leaders.forget);
  const heal = async (): Promise<void> => {
    // A node could not start on a disk that hangs.
    const hangs = nodes.flatMap((node) => disruptions.at(node)).filter((one) => one.nemesis === 'disk-slow');
    if (isCrash(nemesis) && hangs.length > 0) await disruptions.end(hangs);
    await fault.heal();
    readBeforeCatchUp(round, nodes);
  };
  const outage: Disruption = { kind: 'outage', nemesis, nodes, heal };
  disruptions.add(outage);
  return [outage];
}

/** Asks the nodes that have just returned for the newest write, if followers serve reads. They have not had time to catch up. */
function readBeforeCatchUp({ search, load }: RoundState, nodes: readonly NodeId[]): void {
  const { replicas } = search.generation;
  if (!replicas?.electsLeader || !search.allServeReads) return;
  for (const node of replicas.readers.filter((reader) => nodes.includes(reader))) load.track(replicas.readNewest(node));
}

/**
 * Heals the given disruptions. If others remain, it waits at most twice `reactsWithin`, because a node may not become
 * ready without a majority.
 */
export async function endDisruptions(round: RoundState, ending: readonly Disruption[]): Promise<void> {
  const { search, disruptions, load } = round;
  const healing = disruptions.end(ending);
  if (disruptions.active.length === 0) return healing;
  load.track(healing);
  await Promise.race([healing, search.sleep(2 * search.generation.reactsWithin)]);
}

const isCrash = (nemesis: string): boolean => ['kill', 'power', 'stop'].includes(nemesis);

/** Whether the nemesis can take the node away now. A process takes only one pause or crash at a time. */
export function canLeave({ disruptions, removals }: RoundState, node: NodeId, by: string): boolean {
  if (removals.some((removal) => removal.node === node && removal.down !== undefined)) return false;
  if (by === 'partition')
    return !disruptions.away.includes(node) && !disruptions.at(node).some(({ nemesis }) => isCrash(nemesis));
  return disruptions.at(node).every(({ nemesis }) => nemesis !== 'pause' && !isCrash(nemesis));
}

/**
 * Returns `by` if that nemesis is allowed now, and otherwise `kill` or `pause`. The promises may have changed since the
 * step was stored, or may depend on earlier faults.
 */
function allowedNemesis({ search, step }: MoveContext, by: string): string {
  if (!isCrash(by) || step.role === 'backend') return by;
  const crashes = search.generation.replicas?.crashes() ?? [];
  // A node that does not stop in time is killed.
  if (by === 'stop' && crashes.includes('kill') && canInject(search, by)) return by;
  return [by, 'kill'].find((crash) => crashes.includes(crash) && canInject(search, crash)) ?? 'pause';
}

function companionsOf({ round, search, nodes, random }: MoveContext): NodeId[] {
  if (!random.chance(withCompanionsShare)) return [];
  const others = without(presentNodes(round), nodes).filter((node) => canLeave(round, node, 'partition'));
  return random.shuffle(others).slice(0, Math.max(0, replicaNodes(search).length - majorityOf(search) - 1));
}
