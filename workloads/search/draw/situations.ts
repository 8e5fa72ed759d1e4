/**
 * A situation is a step that changes which nodes are present, together with what the steps before it have left behind. Some need several
 * steps in one order and no write in between, so a free drawing rarely has them. A search counts them, and prefers the rare ones.
 */

import { minBy } from 'es-toolkit';
import type { Tried } from '#harness/core/model/types';
import type { Role, Round, RoundStep } from '#harness/core/search/round';

interface State {
  readonly isLoaded: boolean;
  readonly isOneAway: boolean;
  /** A node that is away has missed a write. */
  readonly isOneBehind: boolean;
  /** What has happened since the last write, which would have hidden its effect. */
  readonly sinceWrite: readonly string[];
}

const changesOfPresence: readonly string[] = ['leave', 'return', 'restart', 'restart-without'];
const writingTriggers: readonly string[] = ['acknowledgement', 'file', 'message'];

/** Such as `leave leader: behind, hook follower`. */
export function situationsIn({ rate, steps }: Round): string[] {
  const situations = new Set<string>();
  let state: State = { isLoaded: rate > 0, isOneAway: false, isOneBehind: false, sinceWrite: [] };
  for (const step of steps) {
    if (state.isLoaded || writingTriggers.includes(step.trigger.on)) state = afterWrite(state);
    const before = [...(state.isOneBehind ? ['behind'] : []), ...state.sinceWrite];
    if (changesOfPresence.includes(step.move.do)) situations.add(`${nameOf(step)}: ${before.join(', ')}`);
    state = afterMove(state, step);
  }
  return [...situations];
}

const afterWrite = (state: State): State => ({ ...state, isOneBehind: state.isOneAway, sinceWrite: [] });

function afterMove(state: State, step: RoundStep): State {
  const { move } = step;
  const sinceWrite = [nameOf(step)];
  switch (move.do) {
    case 'send':
    case 'flood':
      return 'what' in move && move.what === 'reads' ? state : afterWrite(state);
    case 'silence':
      return { ...state, isLoaded: false };
    case 'leave':
    case 'restart-without':
      return { ...state, isOneAway: true, isOneBehind: false, sinceWrite };
    case 'return':
      return { ...state, isOneAway: false, isOneBehind: false, sinceWrite };
    case 'hook':
    case 'restart':
    case 'change-members':
      return { ...state, sinceWrite };
    default:
      return state;
  }
}

const namedRoles: readonly Role[] = ['leader', 'follower', 'all'];

const nameOf = ({ move, role }: RoundStep): string => `${move.do} ${namedRoles.includes(role) ? role : 'any'}`;

/**
 * The first of the rounds that have the situation which the search has had least often. If the very first has no situation, it is
 * about something else and is taken, so that such rounds keep their share.
 */
export function withRarestSituation(rounds: readonly Round[], { situations = {} }: Tried): Round | undefined {
  const [first] = rounds;
  if (first !== undefined && situationsIn(first).length === 0) return first;
  return minBy(rounds, (round) => Math.min(...situationsIn(round).map((name) => situations[name] ?? 0)));
}
