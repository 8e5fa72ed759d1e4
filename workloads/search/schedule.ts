/** Decides which rounds a run plays, and when it has had enough. */

import { seconds } from '../../harness/core/model/define.ts';
import type { StepControls } from '../../harness/core/model/steps.ts';
import type { Nanos } from '../../harness/core/model/types.ts';
import type { Round } from '../../harness/core/search/round.ts';
import type { Abilities } from './abilities.ts';
import { drawRounds, drawTrial, drawTrialsInARow, drawWanted, firstKinds, openingKinds } from './draw/rounds.ts';
import { stillWanted } from './draw/wanted.ts';
import { burst } from './load.ts';

export interface RoundSchedule {
  /** The next round with its number, or undefined at the end. */
  next(): { readonly number: number; readonly round: Round } | undefined;
  /** The round at which a fresh cluster would continue this run. Undefined for a trial, or if the run is complete. */
  continuesWith(): number | undefined;
  /** When the real time of a search on containers is over. With a slow failure detector, the rest of a round could take minutes. */
  readonly deadline?: Nanos | undefined;
}

/**
 * The maximum length of the opening burst. It is short with replicas: each write is read at every replica, and
 * replication bugs need faults more than volume.
 */
const longestBurst = { usual: seconds(120), replicated: seconds(1) };
/** The default length of a run, if that is more than its scenario's. */
const defaultLength = { replicated: seconds(90), withBackends: seconds(80) };
/** For how long `--episode` repeats a round, unless `--duration` is given. */
const repetitionTime = seconds(600);

/** How often a long run that is over plays the rounds for the witnesses that it still lacks. */
const lastAttempts = 2;

/** @param witnessesSoFar what the run has put to the test, by the ID of each witness */
export function scheduleRounds(
  controls: StepControls,
  abilities: Abilities,
  witnessesSoFar: () => Readonly<Record<string, number>>,
): RoundSchedule {
  const { now, rounds: stored, faultRandom } = controls;
  const { duration: given, episode: repeated, isTrial, continuation } = controls.soFar().header.changed ?? {};
  const { isReplicated } = abilities;
  const burstMs =
    Math.min(burst.shareOfRun * controls.duration, isReplicated ? longestBurst.replicated : longestBurst.usual) / 1e6;
  const random = faultRandom.split('rounds');
  // On containers, two long trials run side by side on successive seeds. One of them stands in for the simulator's short trials.
  // A simulated trial has only a few rounds, which would otherwise always be the first kinds of a long run.
  const isLikeShortTrials =
    isTrial && isReplicated && (controls.cluster.world === 'sim' || controls.soFar().header.seed % 2 === 0);
  const drawn = (isLikeShortTrials ? drawTrialsInARow : drawRounds)(abilities, random, burstMs);

  if (repeated !== undefined) {
    const rounds = stored ?? [from(repeated, drawn).next().value as Round];
    return repeat(controls, rounds, repeated, given ?? repetitionTime);
  }

  const { episode: first = 1, elapsed = 0 } = continuation ?? {};
  const usual = Math.max(
    controls.duration,
    isReplicated ? defaultLength.replicated : 0,
    abilities.hasBackends ? defaultLength.withBackends : 0,
  );
  const end = now() + (given ?? usual) - elapsed;
  const listed = stored ?? (isTrial && given === undefined ? drawTrial(abilities, random, burstMs) : undefined);
  // The burst has no fault, so one more round always follows it.
  const required = given === undefined ? openingKinds(abilities).length + firstKinds(abilities).length : 1;
  const lastRequired = Math.max(first, 1 + required);
  let number = first - 1;
  function* drawnUntilEnd(): IterableIterator<Round> {
    const rest = from(first, drawn);
    while (now() < end || number < lastRequired) yield rest.next().value as Round;
    // The witnesses of a trial may come from another.
    for (let attempt = 0; attempt < lastAttempts && !isTrial; attempt++)
      yield* drawWanted(abilities, random, stillWanted(abilities, witnessesSoFar()));
  }
  const rounds = listed?.values() ?? drawnUntilEnd();
  return {
    next() {
      const { done, value: round } = rounds.next();
      return done ? undefined : { number: ++number, round };
    },
    continuesWith: () => (!isTrial && (now() < end || number < lastRequired) ? number + 1 : undefined),
    deadline: isTrial && listed === undefined && controls.cluster.world !== 'sim' ? end : undefined,
  };
}

function repeat({ now }: StepControls, rounds: readonly Round[], number: number, duration: Nanos): RoundSchedule {
  const end = now() + duration;
  let played = 0;
  return {
    next() {
      const round = rounds[played++ % rounds.length];
      return round !== undefined && now() < end ? { number, round } : undefined;
    },
    continuesWith: () => undefined,
  };
}

/** Skips the rounds before the one with this number. */
function from(number: number, rounds: Iterator<Round>): Iterator<Round> {
  for (let skipped = 1; skipped < number; skipped++) rounds.next();
  return rounds;
}
