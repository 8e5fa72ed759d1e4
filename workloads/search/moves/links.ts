/** The moves that drop or delay some of the messages between nodes, or to clients. */

import { percent } from '#harness/core/measure/format';
import { milliseconds } from '#harness/core/model/define';
import type { NodeId } from '#harness/core/model/types';
import { whileReading } from '../load.ts';
import { type MoveContext, type MoveOf, presentNodes, without } from '../play/state.ts';
import { nameOf } from '../play/words.ts';

const slices = 16;
const maxEarlySlices = 4;
/** In parts of `reactsWithin`. All slices together must take less than the node needs to notice its isolation. */
const times = { betweenSlices: 1 / 60, longestSlice: 1 / 5 };

export async function cutLinks(context: MoveContext, { what }: MoveOf<'cut'>): Promise<void> {
  const { round, search, random, tell } = context;
  const node = undisturbedNode(context);
  const [other] = random.shuffle(without(presentNodes(round), [node]));
  if (node === undefined || other === undefined) return;
  const isLink = what === 'link';
  const fault = await search.tryInject(
    'partition',
    isLink ? { between: [node, other] } : { shape: 'one-way', node, direction: what },
  );
  if (fault === undefined) return;
  const messages = { deaf: `to ${node}`, mute: `from ${node}`, link: `between ${node} and ${other}` }[what];
  tell(`all messages ${messages} are dropped`);
  const end = `messages ${messages} arrive again`;
  round.disruptions.add({ kind: 'links', nemesis: 'partition', nodes: [node], end, heal: fault.heal });
}

export async function stallConnections(context: MoveContext): Promise<void> {
  const { round, search, tell } = context;
  const target = undisturbedNode(context);
  if (target === undefined) return;
  const fault = await search.tryInject('stall', { target });
  if (fault === undefined) return;
  tell(`the open connections to ${nameOf(search, [target])} stall, while new ones work`);
  const end = `${target} gets the old messages`;
  round.disruptions.add({ kind: 'links', nemesis: 'stall', nodes: [target], end, heal: fault.heal });
}

export async function holdMessages(context: MoveContext): Promise<void> {
  const { round, search, random, tell } = context;
  const { replicas, reactsWithin } = search.generation;
  const target = undisturbedNode(context);
  if (target === undefined || replicas === undefined) return;
  const interval = times.betweenSlices * reactsWithin;
  const options = {
    target,
    slices,
    earlySlices: random.int(0, maxEarlySlices),
    everyMs: Math.ceil(interval / 1e6),
    sliceMs: Math.ceil((times.longestSlice * reactsWithin) / 1e6),
  };
  const nearest = replicas.readers.includes(target) ? [target] : random.shuffle(replicas.readers).slice(0, 1);
  const readers = search.allServeReads ? replicas.readers : nearest;
  const drip = await whileReading(search, replicas, readers, interval, () => search.tryInject('drip', options));
  if (drip === undefined) return;
  tell(`all messages to ${nameOf(search, [target])} are held`);
  round.disruptions.add({
    kind: 'outage',
    nemesis: 'drip',
    nodes: [target],
    end: `${target} gets the held messages in slices, between reads`,
    heal: () => whileReading(search, replicas, nearest, interval, drip.heal),
  });
}

export async function slowDown({ round, search, tell }: MoveContext, { byMs }: MoveOf<'slow'>): Promise<void> {
  if (round.slowLinks !== undefined) return;
  const fault = await search.tryInject('slow', { target: 'all', meanMs: byMs, jitterMs: 0 });
  if (fault === undefined) return;
  round.slowLinks = { ...fault, by: milliseconds(byMs) };
  tell(`all links become slower by ${byMs} ms`);
}

export async function loseAnswers(
  { round, search, tell }: MoveContext,
  { share }: MoveOf<'lose-answers'>,
): Promise<void> {
  const fault = await search.tryInject('reset', { target: 'all', answers: share });
  if (fault === undefined) return;
  tell(`${percent(share)} of the answers to clients are lost, and their connections break`);
  const end = 'clients get all answers again';
  round.disruptions.add({ kind: 'links', nemesis: 'reset', nodes: [], end, heal: fault.heal });
}

const undisturbedNode = ({ round, nodes }: MoveContext): NodeId | undefined =>
  nodes.find((node) => round.disruptions.at(node).length === 0);
