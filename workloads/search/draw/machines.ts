/** The kind of round in which a node goes on running on a machine that fails. Meanwhile, the others may need it. */

import type { Role } from '#harness/core/search/round';
import type { Abilities } from '../abilities.ts';
import { pickOrLeastTried, weighted } from '../draws.ts';
import { type Move, moves } from '../moves.ts';
import { allReturn, type RoundKind, repeat, sometimes } from './kind.ts';
import { after, type Draft, onceServed, requests, type Swarm } from './swarm.ts';

const movesOf = (abilities: Abilities): typeof moves =>
  moves.filter(({ name, onFailingMachine }) => onFailingMachine !== undefined && abilities.moves.includes(name));

const isPromised = ({ needs }: (typeof moves)[number]): boolean =>
  needs.some(({ tolerance }) => tolerance !== undefined);
/** The user has asked for such a move, and other services hardly ever meet it. */
const weightOfPromised = 4;

function drawMove(swarm: Swarm): { readonly move: Move; readonly lastsMs: number } {
  const { abilities, random } = swarm;
  const triesOf = ({ name }: (typeof moves)[number]): number => abilities.tried.moves?.[name] ?? 0;
  const candidates = weighted(movesOf(abilities), (move) => (isPromised(move) ? weightOfPromised : 1));
  const { name, onFailingMachine } = pickOrLeastTried(random, candidates, triesOf);
  const { fields, lastsMs = 0 } = onFailingMachine?.(swarm) ?? {};
  return { move: { do: name, ...fields } as Move, lastsMs };
}

/** Another fault, such as the loss of the leader. A name is looked up only for a new connection. */
function drawOtherFault(swarm: Swarm): Draft[] {
  const { abilities, random, nemesis, upTo } = swarm;
  if (!abilities.isReplicated) return [];
  const leave = after(upTo(1), 'leader', { do: 'leave', by: nemesis(), othersReturn: false });
  return [...swarm.followUps(), ...sometimes(swarm, 0.5, ...(random.chance(0.6) ? [leave] : swarm.anySteps()))];
}

/** What the node does with its backlog shows only under load, and what it has failed to store only after a restart. */
function drawAftermath(swarm: Swarm): Draft[] {
  const { abilities, random, between } = swarm;
  if (!abilities.isReplicated) return [];
  const restarts = abilities.moves.includes('restart') && random.chance(0.25);
  return [restarts ? after(0, 'all', { do: 'restart', by: 'kill' }) : after(between(0, 1), 'leader', requests(random))];
}

export const failingMachines: RoundKind = {
  name: 'failing machines',
  weight: 1,
  trials: { weight: 8, rounds: 1 },
  weightInTrials: (abilities) => (movesOf(abilities).some(isPromised) ? 32 : undefined),
  rates: [0.1, 0.4, 1],
  hookShare: 0.25,
  // What the fault has left behind may show only when the node has another role.
  endings: ['each-leads'],
  isPossible: (abilities) => movesOf(abilities).length > 0,
  draw(swarm) {
    const { random, between } = swarm;
    const { move, lastsMs } = drawMove(swarm);
    return repeat(random.int(1, 2), () => [
      onceServed(between(0, 1), random.pick<Role>(['leader', 'leader', 'follower', 'followers']), move),
      ...drawOtherFault(swarm),
      allReturn(Math.max(lastsMs, random.chance(0.3) ? between(0, 1) : between(1.2, 4))),
      ...drawAftermath(swarm),
    ]);
  },
};
