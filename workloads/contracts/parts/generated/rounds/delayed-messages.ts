/**
 * A node, mostly the leader, is left behind with messages in flight, and the others go on. It then gets those messages in slices, one
 * link ahead of another, and is asked for the newest write before each.
 */
import type { StepControls } from '../../../../../harness/core/model/steps.ts';
import type { Nanos, Operation } from '../../../../../harness/core/model/types.ts';
import { alongside } from '../background.ts';
import { timeUpTo } from '../draws.ts';
import type { Episode, RoundKind } from '../episode.ts';
import { awaitMajority, type Replicas } from '../generation.ts';

const shares = { leader: 0.9, paused: 0.85 };
const slices = 16;
const maxEarlySlices = 4;
/** In parts of `reactsWithin`. All slices together must take less than the node needs to notice its isolation. */
const times = { betweenSlices: 1 / 60, longestSlice: 1 / 5, beforePause: 1 / 10, betweenRounds: 1 / 3 };

export const delayedMessages = (controls: StepControls, replicas: Replicas, reactsWithin: Nanos): RoundKind => ({
  name: 'delayed messages',
  weight: 1,
  overlaps: true,
  whyNot: () => controls.cluster.cannot.get('hold'),
  play: (episode) =>
    episode.withLoad(async () => {
      do await playRound(episode, replicas, reactsWithin);
      while (!episode.isOver());
    }),
});

async function playRound(episode: Episode, replicas: Replicas, reactsWithin: Nanos): Promise<void> {
  const { faultRandom: random, sleep, inject } = episode;
  const nodes = replicas.nodes();
  await awaitMajority(replicas, nodes);
  await sleep(random.unit() * times.betweenRounds * reactsWithin);
  const leader = nodes.find((node) => node === episode.leader());
  const target = leader !== undefined && random.chance(shares.leader) ? leader : random.pick(nodes);
  const isPaused = random.chance(shares.paused);
  episode.announce(
    `Messages to ${episode.nameOf(target)} are held${isPaused ? ', and it is paused' : ''} while the others go on. It then gets them in slices, between reads.`,
  );

  const interval = times.betweenSlices * reactsWithin;
  const drip = await inject('drip', {
    target,
    slices,
    earlySlices: random.int(0, maxEarlySlices),
    everyMs: Math.ceil(interval / 1e6),
    sliceMs: Math.ceil((times.longestSlice * reactsWithin) / 1e6),
  });
  await sleep(timeUpTo(random, times.beforePause * reactsWithin));
  const pause = isPaused ? await inject('pause', { target }) : undefined;
  await replicas.tryWrite(nodes.filter((node) => node !== target));
  await pause?.heal();

  const reader = replicas.readers.includes(target) ? target : random.pick(replicas.readers);
  const reads: Promise<Operation>[] = [];
  async function startRead(): Promise<void> {
    // On a busy host, the heal takes much longer than its slices.
    if (reads.length < 2 * slices) reads.push(replicas.readNewest(reader));
  }
  await startRead();
  await alongside(episode, [{ pause: () => interval, perform: startRead }], drip.heal);
}
