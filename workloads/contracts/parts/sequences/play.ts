/** Plays sequences side by side on fresh keys, and has the model check each. */

import { milliseconds } from '#harness/core/model/define';
import type { StepControls } from '#harness/core/model/steps';
import type { Nanos, Operation } from '#harness/core/model/types';
import type { Anomaly, Checker } from '#harness/core/model/verdict';
import { groupBy } from '#harness/core/util/groups';
import type { Player, PreparedService } from './definition.ts';
import { type Disturbance, playCrowd, playPause } from './disturbance.ts';
import type { Sequence, TimedMove } from './draw.ts';
import { only, type Part } from './part.ts';

/** One execution of a sequence. */
export interface Play<Move> {
  /** Without the steps that the player skipped. */
  readonly sequence: Sequence<Move>;
  readonly disturbance: Disturbance | undefined;
  readonly part: Part;
  /** The time of its first step. */
  readonly startedAt: Nanos;
  readonly sent: ReadonlyMap<TimedMove<Move>, readonly Operation[]>;
  readonly problems: readonly Problem[];
}

export interface Problem {
  readonly rule: Checker;
  /** Absent if the rule could not decide. */
  readonly anomaly?: Anomaly;
}

export const problemLike = ({ rule, anomaly }: Problem, { problems }: Play<unknown>): Problem | undefined =>
  problems.find((other) => other.rule === rule && other.anomaly?.name === anomaly?.name);

/** Takes at most `PreparedService.lanes` sequences. */
export type PlayRound<Move> = (
  sequences: readonly Sequence<Move>[],
  disturbance?: Disturbance,
) => Promise<readonly Play<Move>[]>;

/** Keeps the bursts of different sequences apart. */
const laneOffset = milliseconds(43);

/** What the sequences of a round share. */
interface SharedRound<Move> {
  readonly disturbance: Disturbance | undefined;
  readonly players: Player<Move>[];
  /** Starts with the first sequence, and resolves when the disturbance is over. */
  disturbing?: Promise<void>;
}

export function createRounds<Move>(
  controls: StepControls,
  service: PreparedService<Move>,
  model: readonly Checker[],
  newKey: () => string,
): PlayRound<Move> {
  const { now, sleep, soFar } = controls;
  const disturb = (disturbance: Disturbance, { players }: SharedRound<Move>): Promise<void> =>
    disturbance.kind === 'pause'
      ? playPause(controls, disturbance, players)
      : playCrowd(controls, disturbance, service, newKey);

  async function play(
    sequence: Sequence<Move>,
    lane: number,
    round: SharedRound<Move>,
  ): Promise<Omit<Play<Move>, 'problems'>> {
    const { disturbance } = round;
    // A disturbance must meet a sequence at the same step in every lane.
    await sleep(disturbance === undefined ? (lane + 1) * laneOffset : laneOffset);
    const from = now();
    const keys: string[] = [];
    const player = await service.begin(() => {
      const key = newKey();
      keys.push(key);
      return key;
    });
    const startedAt = now();
    const sent = new Map<TimedMove<Move>, readonly Operation[]>();
    async function playStep(step: TimedMove<Move>): Promise<void> {
      const operations = await player.play(step.move);
      if (operations !== 'skipped') sent.set(step, operations);
    }
    // One timer for each moment keeps its steps in order.
    const moments = [...groupBy(sequence, ({ at }) => at)].map(async ([at, steps]) => {
      await sleep(at);
      await Promise.all(steps.map(playStep));
    });
    if (disturbance !== undefined) {
      round.players.push(player);
      round.disturbing ??= disturb(disturbance, round);
      moments.push(round.disturbing);
    }
    await Promise.all(moments);
    await player.finish?.();
    const to = Math.max(now(), soFar().endedAt);
    const played = sequence.filter((step) => sent.has(step));
    return {
      sequence: played,
      disturbance,
      startedAt,
      sent,
      part: service.lanes > 1 ? { from, to, keys } : { from, to },
    };
  }

  function problemsIn(part: Part): Problem[] {
    const history = only(soFar(), part);
    return model.flatMap((rule): Problem[] => {
      const { valid, anomalies } = rule.check(history);
      return valid === 'unknown' ? [{ rule }] : anomalies.map((anomaly) => ({ rule, anomaly }));
    });
  }

  return async (sequences, disturbance) => {
    const round: SharedRound<Move> = { disturbance, players: [] };
    // Checking blocks the timers of the other sequences, so it waits for all of them.
    const plays = await Promise.all(sequences.map((sequence, lane) => play(sequence, lane, round)));
    return plays.map((one) => ({ ...one, problems: problemsIn(one.part) }));
  };
}
