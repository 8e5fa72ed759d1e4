/** Waits for the trigger of a step. */

import type { NodeActivity } from '#harness/core/faults/activity';
import type { NodeId } from '#harness/core/model/types';
import type { Trigger } from '#harness/core/search/round';
import type { Random } from '#harness/core/util/random';
import { type PlayState, presentNodes, quorumOf, type RoundState } from './state.ts';
import { awaitWriteAndAskAbsent } from './writes/await-write.ts';

export interface Firing {
  readonly node: NodeId;
  /** What happened: "n1 acknowledges a write". */
  readonly clause: string;
}

/** How long to wait for a leader, and for an activity, in multiples of `reactsWithin`. */
const timeouts = { leader: 4, activity: 2 };
/** The chance that a line fires when it is first seen. */
const newLineShare = 0.4;
/**
 * The most requests that are sent to provoke a trigger. They cause the dozen messages or syncs that it may wait for.
 */
const maxRequests = 3;

/** Waits for the trigger. Resolves to undefined for `time`, after a timeout, or if this world cannot observe it. */
export async function awaitTrigger(round: RoundState, trigger: Trigger, random: Random): Promise<Firing | undefined> {
  const { search } = round;
  const present = presentNodes(round);
  switch (trigger.on) {
    case 'time':
      return undefined;
    case 'acknowledgement': {
      const write = await awaitWriteAndAskAbsent(round);
      return write && { node: write.node, clause: `${write.node} acknowledges a write` };
    }
    case 'leader':
      return awaitLeader(search, present);
    case 'line':
      return awaitRareLine(search, present, random);
    case 'file':
    case 'message':
      return awaitActivity(round, trigger, random);
  }
}

async function awaitLeader(search: PlayState, nodes: readonly NodeId[]): Promise<Firing | undefined> {
  const { leaders, cluster, generation } = search;
  const { reactsWithin, replicas } = generation;
  const election = Math.max(timeouts.leader * reactsWithin, replicas?.failsOverWithin ?? 0);
  // A node may win without logging it, and by the next periodic sample it has told the others.
  const stop = cluster.activities?.kinds.includes('message')
    ? await cluster.activities.watch('message', ({ node }) => leaders.suspect(node))
    : undefined;
  const node = await leaders.awaitAmong(nodes, nodes.length < quorumOf(search) ? reactsWithin : election).finally(stop);
  return node === undefined ? undefined : { node, clause: `${node} leads` };
}

async function awaitRareLine(search: PlayState, nodes: readonly NodeId[], random: Random): Promise<Firing | undefined> {
  const firing = new Promise<Firing>((fire) => {
    search.lines.listener = (node, shape, count) => {
      // The draw depends on the line alone, so the step fires at the same one under another timing.
      const fires = nodes.includes(node) && random.split(shape).chance(newLineShare / Math.sqrt(count));
      if (fires) fire({ node, clause: `${node} logs a rare line` });
    };
  });
  const fired = await inTime(search, firing);
  search.lines.listener = undefined;
  return fired;
}

async function awaitActivity(
  round: RoundState,
  trigger: Extract<Trigger, { nth: number }>,
  random: Random,
): Promise<Firing | undefined> {
  const { search, load } = round;
  const { activities } = search.cluster;
  if (!activities?.kinds.includes(trigger.on)) return undefined;
  const present = presentNodes(round);
  let fire = (_: Firing): void => {};
  const firing = new Promise<Firing>((resolve) => {
    fire = resolve;
  });
  let count = 0;
  const stop = await activities.watch(trigger.on, (activity) => {
    const clause = present.includes(activity.node) ? describeMatch(trigger, activity) : undefined;
    if (clause === undefined) return;
    count++;
    if (count === trigger.nth) fire({ node: activity.node, clause });
  });
  // A settled group would write nothing, and exchange only heartbeats.
  const leader = search.leaders.among(present);
  for (let sent = 0; leader !== undefined && sent < Math.min(trigger.nth, maxRequests); sent++)
    load.send(leader, random);
  return inTime(search, firing).finally(stop);
}

function describeMatch(trigger: Trigger, activity: NodeActivity): string | undefined {
  if (activity.kind === 'message') return `${activity.node} receives a message from ${activity.from}`;
  const matches = activity.kind === 'file' && trigger.on === 'file' && trigger.calls.includes(activity.call);
  return matches ? `${activity.node} begins its \`${activity.site}\`` : undefined;
}

const inTime = ({ sleep, generation }: PlayState, firing: Promise<Firing>): Promise<Firing | undefined> =>
  Promise.race([firing, sleep(timeouts.activity * generation.reactsWithin).then(() => undefined)]);
