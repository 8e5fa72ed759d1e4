/** What a node receives is queued. When it returns, it gets that in slices, between reads. */

import { whileReading } from '../load.ts';
import type { MoveContext } from '../play/state.ts';
import { nameOf } from '../play/words.ts';
import type { MoveDefinition } from './definition.ts';
import { replicas, worldWith } from './needs.ts';
import { undisturbedNode } from './parts/outages.ts';

export const hold: MoveDefinition<'hold'> = {
  name: 'hold',
  about: "a node's packets are held, and delivered in batches",
  fields: {},
  needs: [replicas, worldWith('hold', 'a world that can hold messages')],
  nemeses: ['drip'],
  inMixedFaults: { weight: 1, draw: (_, role) => ({ role, fields: {} }) },
  goal: { rounds: 'delayed messages', capability: 'hold' },
  // Held messages come with dozens of reads, and often only keep the node away.
  cheaper: () => ({ move: { do: 'leave', by: 'partition', othersReturn: false }, gain: 1.5 }),
  reaches: 'any group',
  play,
};

const slices = 16;
const maxEarlySlices = 4;
/** In parts of `reactsWithin`. All slices together must take less than the node needs to notice its isolation. */
const times = { betweenSlices: 1 / 60, longestSlice: 1 / 5 };

async function play(context: MoveContext): Promise<void> {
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
