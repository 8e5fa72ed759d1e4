/** The kinds of round that are about faults. */

import type { Role } from '#harness/core/search/round';
import type { Abilities } from '../abilities.ts';
import type { Move } from '../moves.ts';
import { allReturn, type RoundKind, repeat, silence, slowLinks, sometimes } from './kind.ts';
import { after, type Draft, type Outage, onceServed, requests, type Swarm } from './swarm.ts';

/**
 * Heals all outages, and then restarts all nodes if they may crash. A restart exposes data that is wrong only on disk.
 */
const restartOfAll = ({ abilities, random }: Swarm): Draft[] =>
  abilities.crashes.length === 0
    ? []
    : [allReturn(0), onceServed(0, 'all', { do: 'restart', by: random.pick(abilities.crashes) })];

export const singleFaults: RoundKind = {
  name: 'single faults',
  weight: 3,
  trials: { weight: 2, rounds: 2 },
  weightInTrials: ({ needsSingleFaults }) => (needsSingleFaults ? 30 : undefined),
  rates: [0.1, 0.3, 1],
  hookShare: 0.75,
  endings: ['read'],
  isPossible: ({ moves }) => moves.includes('fault'),
  draw(swarm, turn) {
    const { abilities, random } = swarm;
    const { kind, choice, restarts } = itemAt(
      abilities.faults.filter(({ endsRun }) => !endsRun),
      turn,
    );
    const move: Move = { do: 'fault', kind, choice };
    const length = random.pick([0.1, 0.5, 1.5, 2.5]) * abilities.reactsWithinMs;
    // New work could wake a service that is stuck.
    const isSilent = random.chance(0.4);
    return [
      after(random.int(300, 1500), 'any', move),
      ...(isSilent ? [silence] : []),
      allReturn(Math.round(length)),
      ...sometimes(swarm, restarts ? 0.25 : 0, after(random.int(0, 100), 'any', move), allReturn(0)),
      ...(isSilent ? [] : [{ ...silence, delayMs: random.int(0, 500) }]),
    ];
  },
};

export const faultsOfPrimary = ({ faults }: Abilities): Abilities['faults'] =>
  faults.filter(({ hitsPrimary }) => hitsPrimary);

/** Single faults that hit a primary. A failover can lose writes, and `singleFaults` would rarely cause one. */
export const lostPrimaries: RoundKind = {
  ...singleFaults,
  name: 'lost primaries',
  rates: [1],
  weight: 9,
  trials: { weight: 24, rounds: 2 },
  weightInTrials: () => undefined,
  isPossible: (abilities) => faultsOfPrimary(abilities).length > 0,
  draw: ({ abilities, ...swarm }, turn) =>
    singleFaults.draw({ ...swarm, abilities: { ...abilities, faults: faultsOfPrimary(abilities) } }, turn),
};

const lastFaultsOf = ({ faults }: Abilities): Abilities['faults'] => faults.filter(({ endsRun }) => endsRun);

/** The service need not go on after such a fault, so a long run has none. Each hits other bytes, and one is rarely enough. */
const lastFaults: RoundKind = {
  ...singleFaults,
  name: 'faults that end a trial',
  weight: 0,
  trials: { weight: 8, rounds: 1 },
  weightInTrials: () => undefined,
  isPossible: (abilities) => lastFaultsOf(abilities).length > 0,
  draw({ abilities, random }, turn) {
    const { kind, choice } = itemAt(lastFaultsOf(abilities), turn);
    return [after(random.int(0, 500), 'any', { do: 'fault', kind, choice })];
  },
};

/** Any trigger, role and move. */
const mixedFaults: RoundKind = {
  name: 'mixed faults',
  weight: 4,
  trials: { weight: 48, rounds: 1 },
  rates: [0, 0, 0, 0, 0.03, 0.1, 0.4],
  hookShare: 0.15,
  endings: ['each-leads', 'each-leads', 'each-leaves'],
  isPossible: ({ moves }) => moves.includes('leave'),
  draw: (swarm) => [
    ...sometimes(swarm, 0.3, slowLinks(swarm)),
    after(0, 'leader', requests(swarm.random)),
    ...repeat(swarm.random.int(3, 6), swarm.anySteps),
    ...sometimes(swarm, 0.15, ...restartOfAll(swarm)),
  ],
};

/** A node alone cannot win a vote of its peers, but other nodes may decide for it. */
const staleReturnShare = ({ groups }: Abilities): number => (groups.length > 1 ? 0.5 : 0.1);

/** A node misses some writes, and returns when all that have them have been away for too long to be waited for. */
function returnAlone({ abilities, random, between }: Swarm): Draft[] {
  const leave = (): Move => {
    const by = random.pick<Outage>(['partition', 'pause', 'pause', ...abilities.crashes.slice(0, 1)]);
    return { do: 'leave', by, othersReturn: false };
  };
  return [
    onceServed(0, random.pick<Role>(['leader', 'leader', 'follower']), leave()),
    onceServed(between(0, 0.5), 'all', leave()),
    after(between(1, 2), 'same', { do: 'return' }),
    allReturn(between(0.5, 1.5)),
  ];
}

/** The next node leaves before the last has caught up, so each bare majority must carry the data alone. */
const overlappingOutages: RoundKind = {
  name: 'overlapping outages',
  weight: 4,
  trials: { weight: 8, rounds: 1 },
  rates: [0.1, 0.3, 1],
  hookShare: 0.5,
  endings: ['read', 'each-leads'],
  isPossible: ({ moves }) => moves.includes('leave'),
  draw(swarm) {
    const { random, upTo, between, nemesis } = swarm;
    const leave = (): Move => ({ do: 'leave', by: nemesis(), othersReturn: false });
    const oneReturns = (delayMs: number): Draft => after(delayMs, 'longest-away', { do: 'return' });
    // The followers' logs end at the same entry. They usually stay away until the leader considers them dead.
    const leaveTogether = (): Draft[] => [
      allReturn(0),
      onceServed(between(0, 0.5), 'followers', leave()),
      oneReturns(between(0.5, 2)),
    ];
    if (random.chance(staleReturnShare(swarm.abilities))) return returnAlone(swarm);
    return repeat(random.int(2, 5), () => [
      ...sometimes(swarm, 0.5, onceServed(0, 'leader', requests(random)), ...leaveTogether()),
      onceServed(upTo(0.5), random.chance(0.85) ? 'leader' : 'any', leave()),
      ...swarm.followUps(),
      oneReturns(upTo(2)),
    ]);
  },
};

/** A node is left behind with messages in flight, and gets them after the others have gone on. */
const delayedMessages: RoundKind = {
  name: 'delayed messages',
  weight: 4,
  trials: { weight: 8, rounds: 1 },
  rates: [0.3, 1],
  hookShare: 0.25,
  endings: ['read'],
  isPossible: ({ moves }) => moves.includes('hold'),
  draw: (swarm) => [
    ...sometimes(swarm, 0.85, slowLinks(swarm)),
    ...repeat(swarm.random.int(2, 5), () => [
      onceServed(swarm.between(0, 1 / 3), swarm.random.chance(0.9) ? 'leader' : 'any', { do: 'hold' }),
      ...sometimes(swarm, 0.85, after(swarm.upTo(0.1), 'same', { do: 'leave', by: 'pause', othersReturn: false })),
      onceServed(0, 'all', { do: 'return' }),
    ]),
  ],
};

/**
 * Crashes a node at a file operation. The first round only discovers the crash sites. No hooks run in the background,
 * because their file operations would be attributed to the load.
 */
const crashesAtSites: RoundKind = {
  name: 'crashes at file operations',
  weight: 6,
  trials: { weight: 1, rounds: 5, cost: 2 },
  rates: [0.2, 0.2, 1],
  hookShare: 0,
  endings: ['read'],
  isPossible: ({ moves }) => moves.includes('crash-at-site'),
  draw: () => [after(0, 'any', { do: 'crash-at-site' })],
};

/** An outage lasts until periodic work comes due, attempts to connect run out, and a failure detector gives the node up. */
export const longOutages: RoundKind = {
  name: 'long outages',
  weight: 1,
  trials: { weight: 2, rounds: 1, cost: 2 },
  rates: [0.3],
  hookShare: 0.5,
  endings: ['each-leads'],
  isPossible: ({ moves, hasBackends }) => hasBackends || moves.includes('leave'),
  draw({ abilities, random, nemesis, between }, turn) {
    const role = abilities.hasBackends ? 'backend' : random.pick<Role>(['leader', 'follower', 'followers']);
    const by = abilities.hasBackends ? 'kill' : nemesis();
    const leave = after(1000, role, { do: 'leave', by, othersReturn: false });
    const length = Math.max(random.int(12_000, 20_000), between(3, 6));
    // An idle worker waits in another call than a busy one.
    const start =
      turn % 2 === 0 ? [silence, leave] : [leave, { ...silence, delayMs: abilities.hasBackends ? 0 : between(0, 4) }];
    return [...start, allReturn(length)];
  },
};

const damagedReplicas: RoundKind = {
  name: 'damaged replicas',
  weight: 4,
  trials: { weight: 24, rounds: 1 },
  rates: [0.3, 1],
  hookShare: 0.5,
  endings: ['each-leads'],
  isPossible: ({ moves }) => moves.includes('damage'),
  draw: ({ abilities, between }, turn) => [
    onceServed(between(0.5, 2), 'any', { do: 'damage', by: itemAt(abilities.damages, turn) }),
  ],
};

/** Drops answers to clients. A driver may then retry, even at the next leader, which must not apply a request twice. */
const lostAnswers: RoundKind = {
  name: 'lost answers',
  weight: 1,
  trials: { weight: 2, rounds: 1 },
  rates: [1],
  hookShare: 0,
  endings: ['read'],
  isPossible: ({ moves }) => moves.includes('lose-answers'),
  draw({ abilities, random, nemesis }) {
    const lose = after(0, 'all', { do: 'lose-answers', share: random.pick([0.1, 0.2, 0.3]) });
    const length = random.int(2000, 4000);
    const losesLeader = abilities.electsLeader && abilities.moves.includes('leave') && random.chance(0.3);
    return [
      lose,
      losesLeader ? after(length, 'leader', { do: 'leave', by: nemesis(), othersReturn: true }) : allReturn(length),
    ];
  },
};

/** A node goes on exchanging messages, but cannot finish a sync for longer than the others wait for it. */
const hangingDisks: RoundKind = {
  name: 'hanging disks',
  weight: 1,
  trials: { weight: 4, rounds: 1 },
  rates: [0.1, 0.4, 1],
  hookShare: 0.25,
  endings: ['read', 'each-leads'],
  isPossible: ({ moves }) => moves.includes('hang-disk'),
  draw: (swarm) =>
    repeat(swarm.random.int(1, 2), () => [
      onceServed(swarm.between(0, 1), swarm.random.chance(0.8) ? 'leader' : 'any', { do: 'hang-disk' }),
      ...swarm.followUps(),
      // A power cut shows what the node has acknowledged without its disk.
      ...(swarm.abilities.crashes.includes('power') && swarm.random.chance(0.25)
        ? [after(swarm.between(0.2, 1), 'all', { do: 'restart', by: 'power' }), allReturn(0)]
        : [allReturn(swarm.between(1.5, 5))]),
      // What the node does with its backlog shows only under load.
      after(swarm.between(0, 1), 'leader', requests(swarm.random)),
    ]),
};

export const faultKinds = [
  singleFaults,
  lostPrimaries,
  mixedFaults,
  crashesAtSites,
  delayedMessages,
  overlappingOutages,
  damagedReplicas,
  longOutages,
  lostAnswers,
  hangingDisks,
  lastFaults,
];

const itemAt = <Item>(items: readonly Item[], turn: number): Item => items[turn % items.length] as Item;
