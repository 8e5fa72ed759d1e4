/** Decides which rounds of sequences a search plays, and for how long it goes on. */

import { milliseconds } from '#harness/core/model/define';
import type { StepControls } from '#harness/core/model/steps';
import type { Random } from '#harness/core/util/random';
import type { PreparedService, Sequences } from './definition.ts';
import type { Disturbance } from './disturbance.ts';
import { drawBursts, drawSequence, drawShortSequence, type Scale, type Sequence } from './draw.ts';
import { drawDelay } from './inputs.ts';

export interface Extent {
  readonly scale: Scale;
  /** Without the times that are long, so that calls also overlap. */
  readonly quickScale: Scale;
  /** 1 by default, and 2 for twice the default `--duration`. */
  readonly effort: number;
}

export interface Draws<Move> extends Extent {
  readonly controls: StepControls;
  readonly sequences: Sequences<Move>;
  readonly service: PreparedService<Move>;
  readonly random: Random;
}

export interface DrawnRound<Move> {
  readonly sequences: readonly Sequence<Move>[];
  readonly disturbance?: Disturbance;
}

/** In the simulator, operations cost time and waiting does not. The search leaves a share of the idle time for what follows it. */
const simulated = { operations: 1500, sequences: 100, idleTimeLeft: 0.7 };
/** One in this many rounds has the quick scale. */
const quickEvery = 5;
const latestPauseStart = milliseconds(100);
const usualPauses = [100, 400, 1000].map(milliseconds);
/** How many rounds have a pause, with one lane in the simulator and otherwise. */
const pauseCounts = { cheap: 6, usual: 2 };
/** Libraries that bound their tables keep more keys than these. The crowd lasts for this share of the shortest time. */
const crowd = { keys: 300, sequences: 2, share: 0.6 };

/** Long and short sequences take turns. Each round is drawn when the one before it has been played. */
export function* plainRounds<Move>(draws: Draws<Move>): Generator<DrawnRound<Move>> {
  const { controls, service, random, effort } = draws;
  for (const move of service.firstMoves ?? []) yield { sequences: [[{ at: 0, move }]] };
  const end = controls.now() + controls.duration;
  const maxOperations = controls.soFar().operations.length + effort * simulated.operations;
  function goesOn(rounds: number): boolean {
    if (rounds === 0 || controls.now() < end) return true;
    if (!controls.skipsIdleTime) return false;
    // The first round had the quick scale.
    if (rounds === 1) return true;
    if (controls.idleTimeLeft() < simulated.idleTimeLeft) return false;
    return controls.soFar().operations.length < maxOperations && rounds * service.lanes < effort * simulated.sequences;
  }
  for (let round = 0; goesOn(round); round++) {
    const scale = controls.skipsIdleTime && round % quickEvery === 0 ? draws.quickScale : draws.scale;
    const sequences = Array.from({ length: service.lanes }, (_, lane) => {
      const isShort = (round + lane) % 2 === 1;
      const draw = isShort ? drawShortSequence : drawSequence;
      return draw(random, scale, draws.sequences.moveMix);
    });
    yield { sequences };
  }
}

export function crowdedRounds<Move>(draws: Draws<Move>): DrawnRound<Move>[] {
  const { service, random, quickScale } = draws;
  if (service.visit === undefined) return [];
  const lasts = crowd.share * Math.min(...quickScale.times);
  const length = Math.min(service.lanes, crowd.sequences);
  const sequences = Array.from({ length }, () => drawBursts(random, quickScale, draws.sequences.moveMix, lasts));
  return [{ sequences, disturbance: { kind: 'crowd', keys: crowd.keys, lasts } }];
}

/** A pause begins just after a step, so that it often meets an open call. */
export function pausedRounds<Move>(draws: Draws<Move>): DrawnRound<Move>[] {
  const { controls, service, random, scale, quickScale, effort } = draws;
  const simulatedRounds = Math.ceil(effort * (service.lanes === 1 ? pauseCounts.cheap : pauseCounts.usual));
  // In real time, these rounds come on top of `--duration`.
  const length = controls.skipsIdleTime ? simulatedRounds : pauseCounts.usual;
  const ownPauses = (draws.sequences.pauses ?? []).filter((pause) => pause <= scale.length);
  return Array.from({ length }, () => {
    const sequences = Array.from({ length: service.lanes }, () =>
      drawShortSequence(random, quickScale, draws.sequences.moveMix),
    );
    const at = random.pick(sequences.flat()).at + drawDelay(random, latestPauseStart);
    const lasts = random.pick(ownPauses.length > 0 ? ownPauses : usualPauses);
    return { sequences, disturbance: { kind: 'pause', node: random.pick(controls.clientNodes), at, lasts } };
  });
}
