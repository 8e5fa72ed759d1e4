/** The rounds that put the promises, operations and hooks to the test. A search draws them first, because a pass needs their witnesses. */

import { groupsOf } from '#harness/core/util/groups';
import type { Random } from '#harness/core/util/random';
import type { Abilities } from '../abilities.ts';
import type { Move } from '../moves.ts';
import type { Means } from '../witnesses/aims.ts';
import type { Wanted } from '../witnesses/witnesses.ts';
import { allReturn, type RoundKind, repeat, silence } from './kind.ts';
import { after, type Draft, onceServed, type Swarm } from './swarm.ts';

/** No hooks run in the background, and nothing overlaps, so that each situation comes about for sure. */
const promiseTests: Omit<RoundKind, 'draw'> = {
  name: 'tests of promises',
  weight: 0,
  trials: { weight: 0, rounds: 1 },
  rates: [0.3],
  hookShare: 0,
  endings: ['read'],
  isPossible: () => true,
};

/** All nodes get the next release, without other faults. */
export const plainUpgrade: RoundKind = {
  ...promiseTests,
  name: 'rolling upgrades',
  rates: [0.1],
  draw: ({ abilities }) =>
    repeat(abilities.upgradedNodes, () => [onceServed(0, 'any', { do: 'upgrade', back: false })]),
};

/** The more is written before a crash, the likelier it loses something. Other faults last long, and need little load. */
export const kindFor = (means: Means): RoundKind => ({
  ...promiseTests,
  ...(means.do === 'fault' && means.hitsAll && { rates: [1] }),
  draw: (swarm) => stepsFor(swarm, means),
});

/** It is a round of its own, so that the data is read before it, from the new release. */
const rollback: RoundKind = {
  ...promiseTests,
  draw: ({ between }) => [onceServed(between(0.5, 1), 'any', { do: 'upgrade', back: true })],
};

function kindsOf(means: Means): RoundKind[] {
  if (means.do === 'roll-back') return [kindFor(means), rollback];
  return [...(means.after ?? []), means].map(kindFor);
}

/** The rounds for each means, stage after stage. */
export function kindsFor(wanted: readonly Wanted[]): RoundKind[] {
  const ofStage = (stage: Wanted['stage']): RoundKind[] =>
    groupsOf(
      wanted.filter((one) => one.stage === stage),
      ({ means }) => JSON.stringify(means),
    ).flatMap(([{ means }]) => kindsOf(means));
  const upgraded = ofStage('new');
  return [...ofStage('old'), ...(upgraded.length > 0 ? [plainUpgrade, ...upgraded] : []), ...ofStage('last')];
}

/** Those that are missing, and the restart that they may need before them. */
export function stillWanted({ wanted, tried }: Abilities, seen = tried.witnesses ?? {}): Wanted[] {
  const missing = wanted.filter(({ id }) => !seen[id]);
  return wanted.filter(
    (one) => missing.includes(one) || (one.isRestart && missing.some(({ stage }) => stage === one.stage)),
  );
}

/** A witness that does not come, as of a hook that always fails, must not take the whole search. */
const retries = { eagerRoundsForEach: 4, eagerShare: 0.5, lateShare: 0.05 };

/** What the next trial of a search should be about. Empty if it is free to draw any round. */
export function wantedInTrial(abilities: Abilities, random: Random): Wanted[] {
  const { witnesses, rounds } = abilities.tried;
  const missing = witnesses === undefined ? [] : stillWanted(abilities);
  const played = rounds?.[promiseTests.name] ?? 0;
  if (missing.length === 0 || played === 0) return missing;
  const isEager = played < retries.eagerRoundsForEach * kindsFor(abilities.wanted).length;
  return random.chance(isEager ? retries.eagerShare : retries.lateShare) ? missing : [];
}

function stepsFor({ abilities, random, between }: Swarm, means: Means): Draft[] {
  switch (means.do) {
    case 'fault': {
      const candidates = abilities.faults.filter((one) => one.kind === means.kind && (one.hitsAll || !means.hitsAll));
      const { kind, choice = random.pick(candidates).choice } = means;
      // A store may refuse a torn record, and then nothing would show what it has lost.
      const whole = kind === 'power' && means.hitsAll && ({ tears: false } as const);
      return [
        after(random.int(1000, 2000), 'any', { do: 'fault', kind, choice, ...whole }),
        // New writes would cover up what a crash has lost.
        ...(means.hitsAll ? [silence] : []),
        allReturn(between(0.5, 1.5)),
      ];
    }
    case 'damage':
      return [onceServed(between(0.5, 2), 'any', { do: 'damage', by: means.by })];
    case 'move':
      if (means.move.do === 'roll') return rollOfFirstGroup(abilities, means.move, between(0.5, 1));
      return [onceServed(between(0.5, 1), 'leader', means.move), allReturn(Math.max(1000, between(0.5, 1.5)))];
    case 'lose-leader':
      return [
        onceServed(0, 'leader', { do: 'leave', by: 'partition', othersReturn: false }),
        onceServed(between(0.5, 1), 'all', { do: 'return' }),
      ];
    case 'call-each':
      return [after(random.int(100, 500), 'any', { do: 'call-each' })];
    case 'change-members':
      return [onceServed(between(0, 1), 'leader', { do: 'change-members' }), { ...silence, delayMs: between(0.5, 1) }];
    case 'roll-back':
      return [onceServed(between(0.5, 1), 'any', { do: 'upgrade', back: false })];
  }
}

/** A node that caches addresses may never need that of one moved node, and forgets them all if it restarts too. */
function rollOfFirstGroup({ groups: [first], stoppedNodes }: Abilities, move: Move, delayMs: number): Draft[] {
  const step = { ...onceServed(delayMs, 'any', move), ...(first && { group: first.name }) };
  return repeat(first?.nodes.length ?? stoppedNodes, () => [step]);
}
