/** The kinds of round that are about what operators do. */

import type { Move, Role } from '#harness/core/search/round';
import { allReturn, type RoundKind, repeat, silence, slowLinks, sometimes } from './kind.ts';
import { after, type Draft, onceServed } from './swarm.ts';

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
    if (!toleratesRollback || random.chance(0.6))
      return [...roll(upgradedNodes, false), { ...silence, delayMs: upTo(4) }];
    const count = random.int(1, Math.max(1, upgradedNodes - 1));
    return [...roll(count, false), ...roll(count, true)];
  },
};

/** One node after another is stopped gracefully and started again, while hooks are called. */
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
    return [
      ...repeat(abilities.stoppedNodes, () => [
        onceServed(upTo(2), role, { do: 'roll' }),
        ...(abilities.isReplicated ? swarm.followUps() : []),
      ]),
      { ...silence, delayMs: upTo(2) },
    ];
  },
};

/** Servers keep about 1,000 to 10,000 entries for a follower. One that has missed more needs a snapshot. */
const floodSizes = [1500, 6000, 6000, 11_000];

/** A node is away while the others take thousands of writes. */
export const busyAbsences: RoundKind = {
  name: 'absences with many writes',
  weight: 1,
  trials: { weight: 1, rounds: 1, cost: 4 },
  rates: [0, 0.1],
  hookShare: 0.25,
  endings: ['read', 'each-leads'],
  isPossible: ({ moves }) => moves.includes('flood'),
  draw(swarm) {
    const { random, nemesis, between } = swarm;
    const role = random.pick<Role>(['follower', 'follower', 'leader']);
    return [
      onceServed(0, role, { do: 'leave', by: nemesis(), othersReturn: true }),
      onceServed(0, 'leader', { do: 'flood', count: random.pick(floodSizes) }),
      ...swarm.followUps(),
      ...sometimes(swarm, 0.5, silence),
      allReturn(between(0, 3)),
      ...sometimes(swarm, 0.3, ...swarm.anySteps()),
    ];
  },
};

export const operationKinds = [changesOfMembers, rollingUpgrades, rollingRestarts, busyAbsences];
