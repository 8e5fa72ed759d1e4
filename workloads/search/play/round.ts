/** The player: starts the load of a round, makes each move when its trigger fires, and ends the round. */

import { formatDuration } from '#harness/core/measure/format';
import { milliseconds } from '#harness/core/model/define';
import type { Nanos } from '#harness/core/model/types';
import { type Round, type RoundStep, stepNote } from '#harness/core/search/round';
import { createRandom } from '#harness/core/util/random';
import { callEach } from '../moves/call-each.ts';
import { damage } from '../moves/damage.ts';
import { flood } from '../moves/flood.ts';
import { cutLinks, holdMessages, loseAnswers, slowDown, stallConnections } from '../moves/links.ts';
import { changeMembers } from '../moves/members.ts';
import { bringBack, hangDisk, leave, restart, restartWithout } from '../moves/outages.ts';
import { crashAtNextSite, injectOwnFault } from '../moves/own-faults.ts';
import { upgrade } from '../moves/redeploy.ts';
import { callHook, endLoad, sendRequests } from '../moves/requests.ts';
import { roll } from '../moves/roll.ts';
import { Disruptions } from './disruptions.ts';
import { endRound } from './endings/end-round.ts';
import { startLoad } from './load.ts';
import { nodesWith } from './roles.ts';
import type { MoveContext, PlayState, RoundState } from './state.ts';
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
    search.tally.count('rounds', `of ${plan.kind}`);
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
  const firing = await awaitTrigger(round, trigger, random.split('trigger'));
  if (trigger.on !== 'time') search.tally.count('triggers', firing === undefined ? 'that did not come' : trigger.on);
  if (delayMs > 0) await search.sleep(milliseconds(delayMs));
  const opening = describeMoment(
    firing,
    firing === undefined ? search.now() - round.lastMoveAt : milliseconds(delayMs),
  );
  const nodes = nodesWith(round, role, firing?.node, random.split('role'));
  let isMade = false;
  function tell(clause: string): void {
    search.note(stepNote, `${isMade ? 'Then' : opening} ${clause}.`);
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
  switch (move.do) {
    case 'leave':
      return leave(context, move);
    case 'return':
      return bringBack(context);
    case 'restart':
      return restart(context, move);
    case 'restart-without':
      return restartWithout(context, move);
    case 'cut':
      return cutLinks(context, move);
    case 'hold':
      return holdMessages(context);
    case 'stall':
      return stallConnections(context);
    case 'lose-answers':
      return loseAnswers(context, move);
    case 'slow':
      return slowDown(context, move);
    case 'send':
      return sendRequests(context, move);
    case 'silence':
      return endLoad(context);
    case 'call-each':
      return callEach(context);
    case 'hook':
      return callHook(context, move);
    case 'change-members':
      return changeMembers(context, move);
    case 'roll':
      return roll(context);
    case 'hang-disk':
      return hangDisk(context);
    case 'flood':
      return flood(context, move);
    case 'upgrade':
      return upgrade(context, move);
    case 'damage':
      return damage(context, move);
    case 'crash-at-site':
      return crashAtNextSite(context, move);
    case 'fault':
      return injectOwnFault(context, move);
  }
}
