/** Situations in which two nodes may act as leader, or a new leader may lack what an old one acknowledged. */
import { hasErrorKind } from '#harness/core/measure/outcomes';
import type { NodeId } from '#harness/core/model/types';
import { needsHook, needsPromise } from '../../parts/definition.ts';
import { survivesKill } from '../../parts/promises.ts';
import { elections } from './elections.ts';
import { type Group, names, rejoinsAtOnce } from './group.ts';
import { scenario } from './scenario.ts';

const leaderInMinority = scenario({
  name: 'leader-in-minority',
  about: 'The leader is cut off with a minority, and is asked for what the majority writes.',
  timeouts: 4,
  nemeses: ['partition'],
  shows: ['stepDownWithin'],
  steps: strandLeader,
});

const votersRestart = scenario({
  name: 'voters-restart',
  about: 'The leader is cut off, and the nodes that elected it restart and vote again.',
  needs: [survivesKill],
  timeouts: 7,
  nemeses: ['partition', 'kill'],
  async steps(group) {
    const { leader, followers } = await group.roles();
    // Killed first, so that they cannot move on to a new term while the cut is being made.
    const killed = await group.onEach('kill', followers);
    const cut = await group.cutOff([leader]);
    await killed.heal();
    const proof = await askDeposed(group, [leader]);
    // After a split vote, voters that forget skip the term that they have already voted in.
    const rounds = group.vary(2, 3);
    for (let round = 0; round < rounds; round++) {
      await (await group.onEach('kill', followers)).heal();
      await group.roles(followers);
    }
    await group.readBack(followers);
    await group.wait(0.25);
    await cut.heal();
    return `${names(followers)} restarted ${rounds + 1} times, and ${proof}`;
  },
});

const slowTakeover = scenario({
  name: 'slow-takeover',
  about: 'All nodes restart on slow links, and the new leader is asked for old data from its first moment.',
  needs: [survivesKill],
  timeouts: 4,
  nemeses: ['slow', 'kill'],
  async steps(group) {
    const slow = await group.slowLinks();
    const rounds = group.vary(2, 3);
    for (let round = 0; round < rounds; round++) {
      await group.commit();
      await (await group.onEach('kill', group.clientNodes)).heal();
    }
    await group.commit();
    await slow.heal();
    return `every node was asked for an older write after each of ${rounds} restarts`;
  },
});

const leaderPaused = scenario({
  name: 'leader-paused',
  about: 'The leader is paused until it has been replaced, and gets a read before it hears of that.',
  timeouts: 3,
  nemeses: ['pause', 'partition'],
  async steps(group) {
    const { leader, followers } = await group.roles();
    const paused = await group.onEach('pause', [leader]);
    const cut = await group.cutOff([leader]);
    const written = await group.commit(followers);
    await Promise.all([group.read(leader, written), paused.heal().then(() => group.read(leader, written))]);
    await cut.heal();
    return `${leader} resumed and was asked for a write that ${written.node} had acknowledged meanwhile`;
  },
});

const clockSetBack = scenario({
  name: 'clock-set-back',
  about: 'The leader is cut off while its wall clock goes back, which would extend a lease.',
  needs: [needsPromise('toleratesClockJumps')],
  timeouts: 4,
  nemeses: ['partition', 'clock'],
  steps: strandLeaderInPast,
});

const leaderHandsOver = scenario({
  name: 'leader-hands-over',
  about: 'The leader hands over on slow links, and is cut off before it can learn the outcome.',
  needs: [needsHook('transfer')],
  timeouts: 8,
  nemeses: ['slow', 'partition'],
  async steps(group) {
    const first = await group.roles();
    await askLeader(group, 'transfer', first.followers[0] as NodeId);
    await group.until(group.patience, `\`transfer\` did not move the lead from ${first.leader}`, async () => {
      return (await group.roles()).leader !== first.leader;
    });
    const delays = group.vary([0, 0.1], [0.1, 0], [0, 0.05, 0.1]);
    for (const delay of delays) {
      const { leader, followers } = await group.roles();
      const slow = await group.slowLinks();
      const asked = group.hook({ action: 'transfer', input: followers[0] as NodeId, node: leader });
      await group.wait(delay);
      const deaf = await group.inject('partition', { shape: 'one-way', node: leader, direction: 'deaf' });
      await slow.heal();
      // If the transfer has not begun, its heartbeats would keep the others from electing a successor.
      const cut = group.wait(0.2).then(() => group.cutOff([leader]));
      await askDeposed(group, [leader]);
      await Promise.all([deaf.heal(), (await cut).heal(), asked]);
    }
    return `${first.leader} handed over, and the leader was cut off just after each of ${delays.length} more calls of \`transfer\``;
  },
});

const membersChange = scenario({
  name: 'members-change',
  about: 'A follower leaves and joins again. Then a leader in a minority is asked to remove all the others.',
  needs: [needsHook('leave'), needsHook('join'), rejoinsAtOnce],
  timeouts: 8,
  nemeses: ['partition'],
  removesNodes: true,
  async steps(group) {
    const leaver = (await group.roles()).followers[0] as NodeId;
    await askLeader(group, 'leave', leaver);
    await group.commit(group.except([leaver]));
    await group.cluster.restart([leaver]);
    await askLeader(group, 'join', leaver);
    await group.wait(1);
    const { leader, followers } = await group.roles();
    const cut = await group.cutOff([leader]);
    const asked = followers.map((input) => group.hook({ action: 'leave', input, node: leader }));
    const proof = await askDeposed(group, [leader]);
    await Promise.all([cut.heal(), ...asked]);
    return `${leaver} left and joined, and after requests to remove its peers, ${proof}`;
  },
});

export const splitBrain = [
  leaderInMinority,
  votersRestart,
  slowTakeover,
  leaderPaused,
  ...elections,
  clockSetBack,
  leaderHandsOver,
  membersChange,
];

/** Writes on both sides of a partition, and asks the minority for what the majority has acknowledged. */
async function askDeposed(group: Group, side: readonly NodeId[]): Promise<string> {
  for (const node of side) void group.write(node);
  const majority = group.except(side);
  const written = await group.commit(majority);
  await Promise.all([group.roles(majority), ...side.flatMap((node) => [group.read(node, written), group.write(node)])]);
  return `the old leader ${side[0]} was asked for a write that ${written.node} had acknowledged without it`;
}

async function awaitStepDown(group: Group, leader: NodeId): Promise<void> {
  const { electionTimeout, stepDownWithin = 0 } = group.promises;
  await group.within(2 * Math.max(stepDownWithin, electionTimeout), async () => {
    const state = await group.cluster.inspect(leader);
    return state !== undefined && state.leads === undefined;
  });
}

/** A leader may refuse a change for a while, for example until its last one is committed. */
export async function askLeader(group: Group, action: string, input: NodeId): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const { leader } = await group.roles();
    const outcome = await group.hook({ action, input, node: leader });
    if (outcome.type === 'ok') return;
    if (attempt === 3 || hasErrorKind(outcome, 'timeout'))
      group.giveUp(`the hook \`${action}\` failed (${outcome.error})`);
    await group.wait(1);
  }
}

export async function strandLeader(group: Group): Promise<string> {
  const { leader, followers } = await group.roles();
  const side = [leader, ...followers.slice(0, Math.floor(followers.length / 2) - 1)];
  const cut = await group.cutOff(side);
  const [proof] = await Promise.all([askDeposed(group, side), awaitStepDown(group, leader)]);
  await cut.heal();
  return proof;
}

export async function strandLeaderInPast(group: Group): Promise<string> {
  const { leader } = await group.roles();
  const cut = await group.cutOff([leader]);
  const clock = await group.inject('clock', {
    target: leader,
    direction: 'backwards',
    offsetMs: group.patience / 0.5e6,
  });
  const proof = await askDeposed(group, [leader]);
  await Promise.all([clock.heal(), cut.heal()]);
  return `with its clock set back, ${proof}`;
}
