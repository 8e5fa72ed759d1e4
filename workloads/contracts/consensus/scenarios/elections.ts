/** Elections that a voter must decide rightly: against an outdated log, and for only one candidate. */
import { milliseconds } from '#harness/core/model/define';
import type { InjectedFault } from '#harness/core/model/steps';
import type { NodeId } from '#harness/core/model/types';
import { alongside } from '#workloads/search/background';
import { type Group, names } from './group.ts';
import { scenario } from './scenario.ts';

const followerBehind = scenario({
  name: 'follower-behind',
  about: 'Followers that have missed writes return just as the leader is lost, and may stand for election.',
  timeouts: 10,
  nemeses: ['partition'],
  async steps(group) {
    const rounds = group.vary(3, 4);
    for (let round = 0; round < rounds; round++) {
      const { leader, followers, spare, needed } = await group.roles();
      const behind = await group.cutOff(spare);
      await group.commit([leader, ...needed]);
      // Their timers then run out before those of the others.
      await group.wait(0.25);
      const cut = await group.cutOff([leader]);
      await behind.heal();
      await group.readBack(followers);
      await cut.heal();
    }
    return `the leader was lost ${rounds} times while some voters lacked acknowledged writes`;
  },
});

interface Stranding extends InjectedFault {
  /** A clause that says how many writes the leader may have in its log alone. */
  describe(): string;
}

/** Cuts the leader off, and sends it more entries than the majority adds during one election. */
export async function strandWrites(group: Group, leader: NodeId): Promise<Stranding> {
  const wanted = group.vary(150, 200);
  let unacknowledged = 0;
  let refused = 0;
  async function write(): Promise<void> {
    unacknowledged++;
    const { type } = (await group.write(leader)).completion;
    if (type === 'ok') unacknowledged--;
    if (type === 'fail') refused++;
  }
  function writeUpTo(count: number): void {
    for (let sent = 0; sent < count && unacknowledged < wanted; sent++) void write();
  }
  // On containers, a leader may have stepped down by the time that the partition is confirmed.
  const early = { pause: () => group.promises.electionTimeout / 100, perform: async () => writeUpTo(4) };
  const cut = await alongside(group, [early], () => group.cutOff([leader]));
  writeUpTo(wanted);
  return {
    ...cut,
    describe: () =>
      `${leader} was cut off with ${unacknowledged} unacknowledged writes, of which it refused ${refused}`,
  };
}

const deposedLeaderReturns = scenario({
  name: 'deposed-leader-returns',
  about:
    'A leader that is cut off gets many writes. It returns with that long, outdated log just as its successor is lost.',
  timeouts: 5,
  nemeses: ['partition', 'lull'],
  async steps(group) {
    const { leader, followers } = await group.roles();
    const quiet = await group.inject('lull');
    const cut = await strandWrites(group, leader);
    const { leader: successor } = await group.roles(followers);
    const lost = await group.cutOff([successor]);
    await Promise.all([cut.heal(), quiet.heal()]);
    await group.readBack(group.except([successor]));
    await lost.heal();
    return `${cut.describe()}, and then took part in the election after ${successor}`;
  },
});

const candidatesShareVoter = scenario({
  name: 'candidates-share-voter',
  about: 'Two followers that cannot reach each other time out at the same moment, and both can ask the same voter.',
  timeouts: 7,
  nemeses: ['partition', 'lull', 'slow', 'pause', 'kill'],
  async steps(group) {
    const { survives, electionTimeout } = group.promises;
    const rivals = new Set<string>();
    // With pre-vote, a leader votes for nobody, unless a restart has made it a follower.
    for (const nemesis of survives === 'nothing' ? ['pause'] : ['pause', 'kill']) {
      const { leader, followers } = await group.roles();
      const [one = '', other = ''] = followers;
      // Without writes, all logs become equal, so the voter has no other reason to refuse.
      const quiet = await group.inject('lull');
      await group.wait(0.2);
      const apart = await group.inject('partition', { between: [one, other] });
      const slow = await group.slowLinks();
      const silent = await group.onEach('pause', [leader]);
      await group.wait(0.1);
      const paused = await group.onEach('pause', followers);
      await group.wait(1.1);
      if (nemesis === 'kill') {
        const killed = await group.onEach('kill', [leader]);
        await silent.heal();
        await killed.heal();
      }
      await Promise.all([paused.heal(), silent.heal()]);
      await group.sleep(electionTimeout / 2 + milliseconds(300));
      await Promise.all([apart, slow, quiet].map(({ heal }) => heal()));
      rivals.add(names([one, other]));
    }
    return `${[...rivals].join(' and then ')} resumed together after their timeouts, with no link between them`;
  },
});

export const elections = [followerBehind, deposedLeaderReturns, candidatesShareVoter];
