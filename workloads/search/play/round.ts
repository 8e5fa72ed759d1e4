/** The player: starts the load of a round, makes each move when its trigger fires, and ends the round. */

import { formatDuration } from '#harness/core/measure/format';
import { milliseconds } from '#harness/core/model/define';
import type { Nanos } from '#harness/core/model/types';
import { type Round, type RoundStep, type StepNote, stepNote } from '#harness/core/search/round';
import { assert } from '#harness/core/util/errors';
import { createRandom } from '#harness/core/util/random';
import { definitionOf } from '../moves.ts';
import { Disruptions } from './disruptions.ts';
import { endRound } from './endings/end-round.ts';
import { startLoad } from './load.ts';
import { nodesOfStep } from './roles.ts';
import { testSecondLeader } from './second-leader.ts';
import { type MoveContext, type PlayState, presentNodes, type RoundState } from './state.ts';
import { awaitTrigger, type Firing } from './triggers.ts';
import { awaitEvents } from './watch-checks.ts';

/**
 * Plays a round, and resolves to whether anything happened. The promises or the world may have ruled out each of its moves.
 *
 * @param deadline the steps that have not begun by then are left out, once the round has made a move
 */
export async function playRound(search: PlayState, plan: Round, deadline = Number.POSITIVE_INFINITY): Promise<boolean> {
  const start = search.now();
  const round = beginRound(search, plan);
  const { watches } = search.generation;
  const endWatches =
    watches && search.watchers.start(search, watches.nodes, createRandom(plan.stream).split('watches'));
  try {
    let movesMade = 0;
    for (const step of plan.steps) {
      if (search.endedBecause !== undefined || (movesMade > 0 && search.now() >= deadline)) break;
      movesMade += Number(await playStep(round, step));
    }
    if (plan.steps.length > 0 && movesMade === 0 && search.now() - start < milliseconds(1)) return false;
    search.tally.countRound(plan);
    if (search.endedBecause !== undefined) await round.load.finish();
    else await endRound(round, plan.ending, start, createRandom(plan.stream).split('ending'));
    if (watches !== undefined && search.endedBecause === undefined) await awaitEvents(search, watches);
    return true;
  } finally {
    round.load.stop();
    if (endWatches !== undefined) await endWatches();
  }
}

const beginRound = (search: PlayState, plan: Round): RoundState => ({
  search,
  disruptions: new Disruptions(),
  load: startLoad(search, plan),
  openHooks: new Set(),
  removals: [],
  rolled: new Set(),
  lastMoveAt: search.now(),
  lastNodes: [],
});

/** Resolves to whether the move was made. */
async function playStep(round: RoundState, step: RoundStep): Promise<boolean> {
  const { search } = round;
  const { trigger, delayMs, role, move } = step;
  const random = createRandom(step.stream);
  const formerLeader = search.leaders.among(presentNodes(round));
  const firing = await awaitTrigger(round, trigger, random.split('trigger'));
  if (trigger.on !== 'time') search.tally.count('triggers', firing === undefined ? 'missed' : trigger.on);
  if (delayMs > 0) await search.sleep(milliseconds(delayMs));
  const wasPutOff = await testSecondLeader(round);
  // A node that was leading already has not begun to lead, so the delay counts from the step before.
  const wasLeading = trigger.on === 'leader' && firing?.node === formerLeader;
  const event = wasPutOff || wasLeading ? undefined : firing;
  const opening = describeMoment(event, event === undefined ? search.now() - round.lastMoveAt : milliseconds(delayMs));
  const nodes = await nodesOfStep(round, step, firing?.node, random.split('role'));
  assert(new Set(nodes).size === nodes.length, 'a role names each node once');
  let isMade = false;
  function tell(clause: string, more: Omit<StepNote, 'text'> = {}): void {
    search.note(stepNote, { text: `${isMade ? 'Then' : opening} ${clause}.`, ...more });
    if (!isMade) search.tally.count('moves', move.do);
    isMade = true;
  }
  const faultsBefore = step.source === undefined ? 0 : search.soFar().faults.length;
  await makeMove({ round, search, step, random, nodes, tell });
  if (step.source !== undefined) {
    const faults = search.soFar().faults.slice(faultsBefore);
    search.writtenSteps.count(step, { hasFired: trigger.on === 'time' || firing !== undefined, isMade, faults });
  }
  if (isMade) round.lastMoveAt = search.now();
  if (role !== 'all') round.lastNodes = nodes;
  return isMade;
}

function describeMoment(firing: Firing | undefined, wait: Nanos): string {
  const isAtOnce = wait < milliseconds(0.1);
  if (firing === undefined) return isAtOnce ? 'Now' : `After ${formatDuration(wait)},`;
  return isAtOnce ? `As soon as ${firing.clause},` : `${formatDuration(wait)} after ${firing.clause},`;
}

async function makeMove(context: MoveContext): Promise<void> {
  const { move } = context.step;
  return definitionOf(move).play(context, move);
}
