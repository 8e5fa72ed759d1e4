/** The kinds of round that are about what operators do. */

import type { Role } from '#harness/core/search/round';
import type { Move } from '../moves.ts';
import { type RoundKind, repeat, silence, slowLinks, sometimes } from './kind.ts';
import { after, anyHook, type Draft, onceServed, requests, type Swarm } from './swarm.ts';

/** A node leaves the group and returns, while a leader is lost or another change is under way. */
const changesOfMembers: RoundKind = {
  name: 'changes of members',
  weight: 3,
  trials: { weight: 16, rounds: 1 },
  rates: [0, 0, 0.1, 0.4],
  hookShare: 0.3,
  endings: ['read', 'each-leads', 'each-leaves'],
  isPossible: ({ moves }) => moves.includes('change-members') && moves.includes('leave'),
  draw(swarm) {
    const { random, upTo, nemesis } = swarm;
    const change = (whom?: 'leader' | 'another'): Move => ({ do: 'change-members', ...(whom && { whom }) });
    const leave = (delayMs: number): Draft =>
      after(delayMs, random.pick<Role>(['leader', 'follower']), { do: 'leave', by: nemesis(), othersReturn: true });
    return [
      ...sometimes(swarm, 0.3, slowLinks(swarm)),
      ...sometimes(swarm, 0.4, leave(0)),
      onceServed(upTo(1), 'leader', change(random.chance(0.35) ? 'leader' : undefined)),
      ...sometimes(swarm, 0.2, after(upTo(0.1), random.pick<Role>(['leader', 'follower']), change('another'))),
      ...sometimes(swarm, 0.5, leave(upTo(0.1))),
      ...repeat(random.int(0, 2), () => [
        ...sometimes(swarm, 0.5, ...swarm.anySteps()),
        onceServed(upTo(4), 'leader', change()),
        ...sometimes(swarm, 0.3, leave(upTo(0.1))),
      ]),
    ];
  },
};

/** One node after another gets the next release, with faults while the releases are mixed. Sometimes they go back instead. */
const rollingUpgrades: RoundKind = {
  name: 'rolling upgrades',
  weight: 2,
  trials: { weight: 24, rounds: 1 },
  earlierRounds: 3,
  rates: [0.1, 0.4, 1],
  hookShare: 0.5,
  endings: ['each-leads', 'each-leaves'],
  isPossible: ({ moves }) => moves.includes('upgrade'),
  draw(swarm) {
    const { abilities, random, upTo } = swarm;
    const { upgradedNodes, toleratesRollback, moves } = abilities;
    const role = random.pick<Role>(['follower', 'leader', 'any']);
    const faultShare = moves.includes('leave') ? random.pick([0, 0.5, 1]) : 0;
    const roll = (count: number, back: boolean): Draft[] =>
      repeat(count, () => [
        onceServed(upTo(2), role, { do: 'upgrade', back }),
        ...sometimes(swarm, faultShare, ...swarm.anySteps(), onceServed(0, 'all', { do: 'return' })),
      ]);
    // Only a restart shows whether the new release can read what it has written.
    const restart = (): Draft[] =>
      moves.includes('restart')
        ? sometimes(swarm, 0.75, onceServed(upTo(2), 'all', { do: 'restart', by: 'kill' }))
        : [];
    if (!toleratesRollback || random.chance(0.6))
      return [...roll(upgradedNodes, false), ...restart(), { ...silence, delayMs: upTo(4) }];
    const count = random.int(1, Math.max(1, upgradedNodes - 1));
    return [...roll(count, false), ...roll(count, true)];
  },
};

/** One node after another is stopped gracefully and started again in a new container, while hooks are called. */
const rollingRestarts: RoundKind = {
  name: 'rolling restarts',
  weight: 1,
  trials: { weight: 4, rounds: 1 },
  rates: [0.1, 0.4, 1],
  hookShare: 0.5,
  endings: ['read', 'each-leads'],
  isPossible: ({ moves }) => moves.includes('roll'),
  draw(swarm) {
    const { abilities, random, upTo } = swarm;
    const role = random.pick<Role>(['follower', 'leader', 'any']);
    const recreate = abilities.tolerates.includes('new-address') && random.chance(0.7) ? 'new-address' : 'same-address';
    return [
      ...repeat(abilities.stoppedNodes, () => [
        onceServed(upTo(2), role, { do: 'roll', ...(abilities.recreates && { recreate }) }),
        ...(abilities.isReplicated ? swarm.followUps() : []),
      ]),
      { ...silence, delayMs: upTo(2) },
    ];
  },
};

/** The same with few writes and no hooks in the background, because a snapshot would replace the files that the nodes are to start from. */
export const restartsAfterPowerCuts: RoundKind = {
  ...rollingRestarts,
  name: 'restarts after a power cut',
  rates: [0.1],
  hookShare: 0,
  endings: ['read'],
};

/** The absent node catches up from the leader, or from the follower that replaces it. */
const maintainedRoles: readonly (readonly Role[])[] = [
  ['leader'],
  ['follower'],
  ['follower', 'leader'],
  ['follower', 'leader'],
];

/** A node misses some work, and what the others do afterwards: maintenance, or a restart. Often nothing is written after that, and sometimes the leader is lost before it returns. */
function drawAbsence(swarm: Swarm, work: Move): Draft[] {
  const { abilities, random, nemesis, between } = swarm;
  const { hooks, crashes } = abilities;
  const soon = (move: Move): Draft[] =>
    random.pick(maintainedRoles).map((role) => after(between(0.1, 0.5), role, move));
  const comeBack = random.chance(0.5) ? after : onceServed;
  return [
    onceServed(0, random.pick<Role>(['follower', 'follower', 'leader']), {
      do: 'leave',
      by: nemesis(),
      othersReturn: true,
    }),
    onceServed(0, 'leader', work),
    ...sometimes(swarm, 0.7, silence),
    ...repeat(hooks.length > 0 ? random.int(1, 2) : 0, () => soon(anyHook(swarm))),
    ...(crashes.length > 0 ? sometimes(swarm, 0.3, ...soon({ do: 'restart', by: random.pick(crashes) })) : []),
    ...(random.chance(0.5) ? returnDuringElection(swarm) : [comeBack(between(0.2, 2), 'all', { do: 'return' })]),
    ...sometimes(swarm, 0.2, ...swarm.anySteps()),
  ];
}

/** The node returns when the others have given up their leader. Any earlier, they would ignore it, and then be the first to ask for votes. */
const returnDuringElection = ({ nemesis, between }: Swarm): Draft[] => [
  after(between(0.2, 2), 'leader', { do: 'leave', by: nemesis(), othersReturn: false }),
  after(between(1, 3), 'longest-away', { do: 'return' }),
  onceServed(0, 'all', { do: 'return' }),
];

const quietAbsences: RoundKind = {
  name: 'absences with few writes',
  weight: 1,
  trials: { weight: 12, rounds: 1 },
  rates: [0, 0, 0.1],
  hookShare: 0.1,
  // If only a leader serves reads, nothing else shows what the node has caught up with.
  endings: ['each-leads'],
  isPossible: ({ moves }) => moves.includes('leave'),
  draw: (swarm) => drawAbsence(swarm, requests(swarm.random)),
};

/** Servers keep about 1,000 to 10,000 entries for a follower. One that has missed more needs a snapshot. */
const floodSizes = [1500, 6000, 6000, 11_000];

export const busyAbsences: RoundKind = {
  ...quietAbsences,
  name: 'absences with many writes',
  trials: { weight: 1, rounds: 1, cost: 4 },
  isPossible: ({ moves }) => moves.includes('flood'),
  draw: (swarm) => drawAbsence(swarm, { do: 'flood', count: swarm.random.pick(floodSizes) }),
};

export const operationKinds = [changesOfMembers, rollingUpgrades, rollingRestarts, quietAbsences, busyAbsences];
