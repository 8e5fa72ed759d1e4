/** Situations that may cause more elections than are needed. Any number is legal, so only a promise can fail here. */
import { takeoversOf } from '../../../checkers/coordination/leadership.ts';
import { formatDuration } from '../../../harness/core/measure/format.ts';
import type { Interval } from '../../../harness/core/measure/phases.ts';
import type { Nanos, NodeId } from '../../../harness/core/model/types.ts';
import type { Checker } from '../../../harness/core/model/verdict.ts';
import { needsPromise } from '../parts/definition.ts';
import { limit, type Measurement, noiseOf, notesOf } from '../parts/limits.ts';
import { type Group, names, noCommit } from './group.ts';
import type { Promises } from './options.ts';
import { scenario } from './scenario.ts';

const leaderDies = scenario({
  name: 'leader-dies',
  about: 'The leader is lost, and the time until the next acknowledged write is measured.',
  timeouts: 3,
  nemeses: ['kill', 'partition'],
  limit: failoverTime,
  async steps(group) {
    const { leader, followers } = await group.roles();
    const down = await group.takeDown([leader]);
    await measureFailover(group, followers, down.since);
    await down.heal();
    return `the leader ${leader} was lost and replaced`;
  },
});

const candidatesTie = scenario({
  name: 'candidates-tie',
  about: 'The followers lose the leader while they are paused, and so stand for election at the same moment.',
  timeouts: 5,
  nemeses: ['slow', 'pause'],
  limit: failoverTime,
  async steps(group) {
    const slow = await group.slowLinks();
    const { leader, followers } = await group.roles();
    // A pause is in place sooner than a partition. The wait lets the last heartbeat arrive.
    const silent = await group.onEach('pause', [leader]);
    await group.wait(0.1);
    const paused = await group.onEach('pause', followers);
    await group.wait(1.1);
    await paused.heal();
    // The tie costs any design one election, which the promise need not cover.
    await measureFailover(group, followers, group.now() + group.promises.electionTimeout);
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
  limit: (promises) => leaderChanges('stableLeader', promises),
  async steps(group) {
    const from = group.now();
    const rounds = group.promises.stableLeader ? 3 : 1;
    for (let round = 0; round < rounds; round++) {
      const cut = await group.cutOff((await group.roles()).followers.slice(0, 1));
      await group.wait(1.5);
      await cut.heal();
      await group.wait(1.5);
    }
    await group.roles();
    group.note('healthy-majority', { from, to: group.now() });
    return `a follower returned from a partition ${rounds === 1 ? 'once' : `${rounds} times`}`;
  },
});

const linksJitter = scenario({
  name: 'links-jitter',
  about: 'Each packet is delayed by a random time, up to the promised one.',
  needs: [needsPromise('toleratedDelay')],
  timeouts: 9,
  nemeses: ['slow'],
  limit: (promises) => leaderChanges('toleratedDelay', promises),
  async steps(group) {
    const { toleratedDelay = 0 } = group.promises;
    const half = toleratedDelay / 2e6;
    const slow = await group.inject('slow', { target: 'all', meanMs: half, jitterMs: half });
    await group.wait(8);
    await slow.heal();
    await group.roles();
    group.note('healthy-majority', { from: slow.since, to: group.now() });
    return `packets were delayed by up to ${formatDuration(toleratedDelay)}`;
  },
});

export const electionStorm = [leaderDies, candidatesTie, followerRejoins, linksJitter];

async function measureFailover(group: Group, among: readonly NodeId[], from: Nanos): Promise<void> {
  const written = await group.tryCommit(among);
  const to = written?.returnedAt ?? group.now();
  const value = to - from - group.retryInterval;
  const seen = `the failover took ${written ? '' : 'more than '}${formatDuration(value)}`;
  if (value > 0) group.note('failover', { value, from, to, seen, operations: written ? [written.index] : [] });
  if (written === undefined) noCommit(group, among);
}

function failoverTime({ failoverWithin: atMost }: Promises): Checker {
  return limit({
    promise: 'failoverWithin',
    atMost,
    unit: 'time',
    anomaly: 'slow-failover',
    measure: (history) => notesOf<Measurement>(history, 'failover'),
  });
}

function leaderChanges(promise: 'stableLeader' | 'toleratedDelay', promises: Promises): Checker {
  const { electionTimeout } = promises;
  return limit({
    promise,
    atMost: promises[promise] ? 0 : undefined,
    unit: 'changes',
    anomaly: 'election-storm',
    measure: (history) =>
      notesOf<Interval>(history, 'healthy-majority').map(({ from, to }) => {
        const changes = takeoversOf(history).filter((at) => at > from);
        const afterStalls = changes.filter(
          (at) => noiseOf(history, { from: at - 2 * electionTimeout, to: at }) > electionTimeout / 2,
        );
        const seen = `the leader changed ${changes.length === 1 ? 'once' : `${changes.length} times`} while its majority was healthy`;
        // A stall of one node or its disk is invisible to the controller, so one change is never proof.
        return { from, to: changes.at(-1) ?? to, seen, value: changes.length, noise: Math.max(1, afterStalls.length) };
      }),
  });
}
