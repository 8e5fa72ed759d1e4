/**
 * The kind of round in which a fault comes in the middle of something: an election, a hook, a node's catching up, or a large write. Each takes a few
 * messages, so mixed faults rarely hit one. The group is then made to rely on what the interruption has left behind.
 */

import type { Role, Trigger } from '#harness/core/search/round';
import type { Abilities } from '../abilities.ts';
import type { Move } from '../moves.ts';
import { allReturn, type RoundKind, repeat, slowLinks, sometimes } from './kind.ts';
import { after, anyHook, type Draft, type Outage, onceServed, requests, type Swarm } from './swarm.ts';

const leave = (by: Outage): Move => ({ do: 'leave', by, othersReturn: true });

/** A crash shows what a node has not stored, and a partition what it has not sent. */
function interruption({ abilities: { crashes }, random }: Swarm): Move {
  if (crashes.length === 0) return leave('partition');
  const by = random.pick(crashes);
  return random.pick<Move>([leave('partition'), leave(by), { do: 'restart', by }]);
}

/** Makes the move at one of these triggers, or else some time into the activity. */
function inTheMiddle(
  swarm: Swarm,
  wanted: readonly ('leader' | 'line')[],
  reactions: number,
  step: Pick<Draft, 'role' | 'move'>,
): Draft {
  const { abilities, random, between } = swarm;
  const on = random.pick([...wanted.filter((one) => abilities.triggers.includes(one)), 'time' as const]);
  return { trigger: { on }, delayMs: on === 'time' ? between(0, reactions) : 0, ...step };
}

/** The leader is lost, and the vote is interrupted, or its winner is before it has told the others. */
function election(swarm: Swarm): Draft[] {
  const { abilities, random, nemesis } = swarm;
  const crashesAll = abilities.crashes.length > 0 && random.chance(0.5);
  const move: Move = crashesAll ? { do: 'restart-without', by: random.pick(abilities.crashes) } : interruption(swarm);
  return [
    onceServed(0, 'leader', leave(nemesis())),
    inTheMiddle(swarm, ['leader', 'leader', 'line'], 1.5, { role: 'cause', move }),
  ];
}

/** A follower gets what a hook sends only after the others have gone on. */
function hook(swarm: Swarm): Draft[] {
  const { abilities, random, between } = swarm;
  const delays: Move[] = abilities.moves.includes('hold') ? [{ do: 'hold' }, leave('pause')] : [leave('pause')];
  return [
    onceServed(0, 'all', { do: 'return' }),
    onceServed(between(0.2, 0.5), 'follower', random.pick(delays)),
    ...repeat(random.int(1, 2), () => [after(0, 'leader', anyHook(swarm))]),
    after(between(0.5, 1.5), 'leader', requests(random)),
    onceServed(0, 'all', { do: 'return' }),
  ];
}

/** A follower returns from an absence, and is interrupted before it has caught up. */
function catchUp(swarm: Swarm): Draft[] {
  const { abilities, random, between } = swarm;
  return [
    onceServed(0, 'follower', leave(random.pick<Outage>(['partition', ...abilities.crashes]))),
    after(0, 'leader', requests(random)),
    ...repeat(abilities.hooks.length > 0 ? random.int(1, 2) : 0, () => [onceServed(0, 'leader', anyHook(swarm))]),
    onceServed(between(0, 0.5), 'all', { do: 'return' }),
    inTheMiddle(swarm, ['line'], 0.3, { role: 'last-returned', move: interruption(swarm) }),
    allReturn(between(0.2, 1.5)),
    // One follower leaves after the other, so that the leader needs each.
    ...repeat(2, () => [onceServed(0, 'follower', leave('partition'))]),
  ];
}

/** A node crashes when the replicas have a part of a write. At a random time, a simulated node would nearly always be idle. */
function largeWrite({ abilities, random, upTo }: Swarm): Draft[] {
  const trigger: Trigger = random.chance(0.75)
    ? { on: 'file', calls: ['sync'], nth: random.int(1, 8) }
    : { on: 'file', calls: ['write'], nth: random.int(1, 100) };
  const role = random.pick<Role>(['leader', 'leader', 'leader', 'cause']);
  return [
    onceServed(upTo(0.1), 'leader', { do: 'send', what: 'large-writes', count: 1 }),
    { trigger, delayMs: 0, role, move: { do: 'restart', by: random.pick(abilities.crashes) } },
  ];
}

function activitiesOf(abilities: Abilities): ((swarm: Swarm) => Draft[])[] {
  const { electsLeader, hooks, hasLargeWrites, triggers, moves } = abilities;
  const ofLeaders = electsLeader ? [election, catchUp, ...(hooks.length > 0 ? [hook] : [])] : [];
  const mayCrashInWrite = hasLargeWrites && triggers.includes('file') && moves.includes('restart');
  return moves.includes('leave') ? [...ofLeaders, ...(mayCrashInWrite ? [largeWrite] : [])] : [];
}

export const interruptions: RoundKind = {
  name: 'interruptions',
  weight: 2,
  trials: { weight: 24, rounds: 1 },
  rates: [0],
  hookShare: 0,
  endings: ['read', 'each-leads'],
  isPossible: (abilities) => activitiesOf(abilities).length > 0,
  draw(swarm) {
    const { abilities, random } = swarm;
    const activity = random.pick(activitiesOf(abilities));
    // Slow links make a few messages take long enough. A large write does so by itself.
    const slowShare = activity === largeWrite ? 0.2 : 0.85;
    return [...sometimes(swarm, slowShare, slowLinks(swarm)), ...repeat(random.int(2, 4), () => activity(swarm))];
  },
};
