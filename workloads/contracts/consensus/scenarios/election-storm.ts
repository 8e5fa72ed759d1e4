/** Situations that may cause more elections than are needed. Any number is legal, so only a promise can fail here. */
import { formatDuration } from '#harness/core/measure/format';
import { needsPromise } from '../../parts/definition.ts';
import { settlingTimeouts } from '../rules/periods.ts';
import { type Group, names } from './group.ts';
import { scenario } from './scenario.ts';

const leaderDies = scenario({
  name: 'leader-dies',
  about: 'The leader is lost, and the time until the next acknowledged write is measured.',
  timeouts: 3,
  nemeses: ['kill', 'partition'],
  isUndisturbed: true,
  shows: ['failoverWithin'],
  steps: loseLeader,
});

const candidatesTie = scenario({
  name: 'candidates-tie',
  about: 'The followers lose the leader while they are paused, and so stand for election at the same moment.',
  timeouts: 5,
  nemeses: ['slow', 'pause'],
  isUndisturbed: true,
  shows: ['failoverWithin'],
  async steps(group) {
    const slow = await group.slowLinks();
    const { leader, followers } = await group.roles();
    // A pause is in place sooner than a partition. The wait lets the last heartbeat arrive.
    const silent = await group.onEach('pause', [leader]);
    await group.wait(0.1);
    const paused = await group.onEach('pause', followers);
    await group.wait(1.1);
    await paused.heal();
    await group.commit(followers);
    await group.roles(followers);
    await Promise.all([silent.heal(), slow.heal()]);
    return `${names(followers)} resumed together, after more than an election timeout`;
  },
});

const followerRejoins = scenario({
  name: 'follower-rejoins',
  about: 'A follower is cut off for longer than its timeout, and returns to a healthy leader.',
  timeouts: 10,
  nemeses: ['partition'],
  isUndisturbed: true,
  shows: ['stableLeader'],
  steps: rejoinFollower,
});

const linksJitter = scenario({
  name: 'links-jitter',
  about: 'Each packet is delayed by a random time, up to the promised one.',
  needs: [needsPromise('toleratedDelay')],
  timeouts: 9,
  nemeses: ['slow'],
  isUndisturbed: true,
  shows: ['toleratedDelay'],
  steps: jitterLinks,
});

export const electionStorm = [leaderDies, candidatesTie, followerRejoins, linksJitter];

export async function loseLeader(group: Group): Promise<string> {
  const { leader, followers } = await group.roles();
  const down = await group.takeDown([leader]);
  const written = await group.commit(followers);
  await down.heal();
  return `the leader ${leader} was lost, and ${written.node} then acknowledged a write`;
}

export async function rejoinFollower(group: Group): Promise<string> {
  const rounds = group.promises.stableLeader ? 3 : 1;
  for (let round = 0; round < rounds; round++) {
    const cut = await group.cutOff((await group.roles()).followers.slice(0, 1));
    await group.wait(group.vary(1.5, 2, 2.5));
    await cut.heal();
    await group.wait(settlingTimeouts);
  }
  await group.roles();
  return `a follower returned from a partition ${rounds === 1 ? 'once' : `${rounds} times`}`;
}

export async function jitterLinks(group: Group): Promise<string> {
  const { toleratedDelay = 0 } = group.promises;
  const half = toleratedDelay / 2e6;
  const slow = await group.inject('slow', { target: 'all', meanMs: half, jitterMs: half });
  await group.wait(8);
  await slow.heal();
  await group.roles();
  return `packets were delayed by up to ${formatDuration(toleratedDelay)}`;
}
