/**
 * Chooses the rounds of a replay. A history that has stored its rounds plays those. Containers cannot repeat a run exactly, so they
 * repeat the round that failed, until the failure recurs.
 */
import * as read from '../../controller/options/values.ts';
import { failedEpisodeOf, playedRoundsOf, storedRoundsOf, withEpisodes } from '../../harness/core/measure/episodes.ts';
import { seconds } from '../../harness/core/model/define.ts';
import type { History, Nanos } from '../../harness/core/model/types.ts';
import type { Round } from '../../harness/core/search/round.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import type { Origin } from '../../harness/run/replay.ts';
import type { Overrides } from '../../harness/run/run-config.ts';
import { checkStored } from '../history-check/older-histories.ts';
import { lacksSteps } from './other-release.ts';

/**
 * The episode that `--episode` names, or else the one in which a stored run on containers failed.
 *
 * @throws HarnessError if the flag is given, but the run has no episodes
 */
export function episodeToRepeat(
  flag: string | undefined,
  origin: Origin,
  stored: History | undefined,
): number | undefined {
  const { steps, checkers } = origin.test.scenario;
  const drawsAnew = stored !== undefined && lacksSteps(stored, origin.test.scenario);
  const hasEpisodes = steps?.hasEpisodes === true && origin.script === undefined && !drawsAnew;
  if (flag !== undefined && !hasEpisodes) throw noEpisodes(origin.pattern.id);
  if (flag !== undefined) return readEpisode(flag);
  if (!hasEpisodes || stored === undefined || origin.world === 'sim') return undefined;
  const verdicts = checkers.map((checker) => checkStored(checker, stored));
  return failedEpisodeOf(withEpisodes(verdicts, stored), stored.header.changed?.known);
}

const readEpisode = (flag: string): number => read.wholeNumber(1, 1_000_000)(flag, '--episode');

/** For how long stored rounds are repeated, unless `--duration` is given. */
const repetitionTime: Nanos = seconds(600);

/**
 * The overrides that play a history's stored rounds. Empty if it has none.
 *
 * @param changes the user's overrides, with the result of `episodeToRepeat`
 */
export function playingStored(stored: History | undefined, flag: string | undefined, changes: Overrides): Overrides {
  const all = storedRoundsOf(stored);
  if (stored === undefined || all === undefined) return {};
  const { episode, duration } = changes;
  if (episode !== undefined) {
    // A failure from the simulator is usually shrunk, and then needs all of its rounds.
    const isWhole =
      flag === undefined && (stored.header.world === 'sim' || stored.header.changed?.episode !== undefined);
    const rounds = isWhole ? all : [storedRound(stored, String(episode))];
    // No search adds this run up with others, so it needs evidence of its own.
    return { rounds, duration: duration ?? repetitionTime, isTrial: false };
  }
  if (duration === undefined || stored.header.changed?.episode !== undefined) return { rounds: all };
  throw new HarnessError({
    code: 'bad-usage',
    message: '--duration does not apply, because this replay plays the stored rounds once.',
    hint: 'Remove it, or add --episode to repeat one round for that long.',
  });
}

/** @throws HarnessError if the history has no round with this number */
export function storedRound(stored: History, flag: string): Round {
  const played = playedRoundsOf(stored) ?? [];
  const found = played.find(({ number }) => number === readEpisode(flag));
  if (found !== undefined) return found.round;
  throw new HarnessError({
    code: 'bad-usage',
    message: `--episode names round ${flag}, which this history does not have.`,
    hint:
      played[0] === undefined ? 'Remove it.' : `Give a number from ${played[0].number} to ${played.at(-1)?.number}.`,
  });
}

export const noEpisodes = (pattern: string): HarnessError =>
  new HarnessError({
    code: 'bad-usage',
    message: `--episode does not apply, because this run of \`${pattern}\` has no rounds.`,
    hint: 'Remove it.',
  });
