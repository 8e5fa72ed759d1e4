/**
 * Swarm testing (Groce et al. 2012): each round draws its steps from a random subset of all triggers, roles and moves.
 * With a small subset, the same step comes several times in a row, and one fault does not hide the bug that another
 * would show.
 */

import type { SiteCall } from '#harness/core/faults/crash-sites';
import type { Role, RoundStep, Trigger } from '#harness/core/search/round';
import { assert } from '#harness/core/util/errors';
import type { Random } from '#harness/core/util/random';
import type { Abilities } from '../abilities.ts';
import { fewOf, someOf, timeUpTo, type Weights } from '../draws.ts';
import { drawHook } from '../moves/hook.ts';
import { drawCount } from '../moves/send.ts';
import type { Move } from '../moves.ts';
import { type MoveName, moves } from '../moves.ts';

/** A step that has not been given its random stream yet. */
export type Draft = Omit<RoundStep, 'stream' | 'move'> & { readonly move: Move };

/** A nemesis that takes a node away. */
export type Outage = Extract<Move, { do: 'leave' }>['by'];

/** The swarm configuration of one round: functions that draw from its subset of features. */
export interface Swarm {
  readonly abilities: Abilities;
  readonly random: Random;
  /** Draws milliseconds up to this multiple of `reactsWithin`, on a logarithmic scale. */
  upTo(reactions: number): number;
  /** Draws milliseconds between these two multiples of `reactsWithin`. */
  between(least: number, most: number): number;
  /** Draws the nemesis that takes a node away: a partition, a pause or a crash. */
  nemesis(): Outage;
  /** Draws a step with its follow-ups. An outage is often repeated, for example to lose each new leader in turn. */
  anySteps(): Draft[];
  /** Draws the requests and hooks that directly follow a step, which the affected node may miss or leave unfinished. */
  followUps(): Draft[];
}

const triggerWeights: Weights<Trigger['on']> = { acknowledgement: 6, leader: 5, time: 2, file: 1, line: 1, message: 1 };
const roleWeights: Weights<Role> = { leader: 6, cause: 2, follower: 2, any: 1, 'last-returned': 1 };
/** The moves between outages. */
const mixedMoves = new Map(
  moves.flatMap(({ name, inMixedFaults }) => (inMixedFaults ? [[name, inMixedFaults] as const] : [])),
);
const moveWeights: Weights<MoveName> = Object.fromEntries([...mixedMoves].map(([name, { weight }]) => [name, weight]));

const shares = {
  /** Partitions are preferred: only a partitioned node keeps running, and a restart clears bad state in memory. */
  onlyPartitions: 0.6,
  /** A graceful stop leaves less behind than a crash, and has a kind of round of its own. */
  stops: 0.4,
  outages: 0.6,
  othersReturn: 0.85,
  atOnce: 0.35,
};
const mostHookCalls = 3;
const repetitions = [1, 1, 1, 3, 4];

export const after = (delayMs: number, role: Role, move: Move): Draft => ({
  trigger: { on: 'time' },
  delayMs,
  role,
  move,
});

export const onceServed = (delayMs: number, role: Role, move: Move): Draft => ({
  ...after(delayMs, role, move),
  trigger: { on: 'acknowledgement' },
});

export function drawSwarm(abilities: Abilities, random: Random): Swarm {
  const triggers = fewOf(random, triggerWeights, (on) => abilities.triggers.includes(on));
  const roles = fewOf(random, roleWeights);
  const chosenMoves = fewOf(
    random,
    moveWeights,
    (move) => abilities.moves.includes(move),
    (move) => abilities.tried.moves?.[move] ?? 0,
  );
  const stops: Outage[] = abilities.moves.includes('roll') && random.chance(shares.stops) ? ['stop'] : [];
  const otherNemeses = random.chance(shares.onlyPartitions)
    ? []
    : someOf<Outage>(random, ['pause', ...abilities.crashes, ...stops]);
  const nemeses: Outage[] = ['partition', ...otherNemeses];
  const followUpShares = {
    requests: random.pick([0, 0.5, 1, 1]),
    hook: abilities.hooks.length > 0 ? random.pick([0, 0, 0.7]) : 0,
    members: abilities.moves.includes('change-members') ? random.pick([0, 0, 0, 0.5]) : 0,
  };
  const hookRole = random.pick<Role>(['same', 'leader']);
  const inMs = (reactions: number): number => Math.round(10 * reactions * abilities.reactsWithinMs) / 10;

  const swarm: Swarm = {
    abilities,
    random,
    upTo: (reactions) => timeUpTo(random, 10 * inMs(reactions)) / 10,
    between: (least, most) => inMs(least + (most - least) * random.unit()),
    nemesis: () => random.pick(nemeses),
    anySteps() {
      const trigger = drawTrigger(random, random.pick(triggers));
      const withFollowUps = (action: Pick<Draft, 'role' | 'move'>): Draft[] => [
        { trigger, delayMs: drawDelay(swarm, trigger), ...action },
        ...swarm.followUps(),
      ];
      if (!random.chance(shares.outages)) return withFollowUps(drawMove(swarm, random.pick(chosenMoves)));
      const role = random.pick(roles);
      const move: Move = { do: 'leave', by: swarm.nemesis(), othersReturn: random.chance(shares.othersReturn) };
      const times = move.othersReturn ? random.pick(repetitions) : 1;
      return Array.from({ length: times }, () => withFollowUps({ role, move })).flat();
    },
    followUps() {
      const drafts: Draft[] = [];
      if (random.chance(followUpShares.requests)) drafts.push(after(0, 'same', requests(random)));
      if (random.chance(followUpShares.members)) drafts.push(after(0, 'same', { do: 'change-members' }));
      for (let call = 0; call < mostHookCalls && random.chance(followUpShares.hook); call++) {
        drafts.push(after(swarm.upTo(1), hookRole, anyHook(swarm)));
      }
      return drafts;
    },
  };
  return swarm;
}

export const requests = (random: Random): Move => ({ do: 'send', what: 'requests', count: drawCount(random) });

export const anyHook = (swarm: Swarm): Move => ({ do: 'hook', name: drawHook(swarm) });

function drawTrigger(random: Random, on: Trigger['on']): Trigger {
  if (on === 'message') return { on, nth: random.int(1, 12) };
  if (on !== 'file') return { on };
  const calls = random.pick<SiteCall[]>([['sync'], ['sync'], ['write'], ['create', 'rename', 'remove', 'truncate']]);
  return { on, calls, nth: random.int(1, calls.length === 1 ? 12 : 3) };
}

function drawDelay({ random, upTo }: Swarm, trigger: Trigger): number {
  if (trigger.on === 'time') return upTo(4);
  return random.chance(shares.atOnce) ? 0 : upTo(0.25);
}

function drawMove(swarm: Swarm, name: MoveName): Pick<Draft, 'role' | 'move'> {
  const drawn = mixedMoves.get(name)?.draw(swarm, swarm.random.pick<Role>(['leader', 'follower', 'cause']));
  assert(drawn !== undefined, `\`${name}\` is no move of mixed faults`);
  return { role: drawn.role, move: { do: name, ...drawn.fields } as Move };
}
