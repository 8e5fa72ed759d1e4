/** Containers cannot repeat a generated history exactly. So its replay repeats the episode that failed, until the failure recurs. */
import * as read from '../../controller/options/values.ts';
import { failedEpisodeOf, withEpisodes } from '../../harness/core/measure/episodes.ts';
import { runsWith } from '../../harness/core/model/revision.ts';
import type { History } from '../../harness/core/model/types.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import type { Origin } from '../../harness/run/replay.ts';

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
  const isOld = stored !== undefined && !runsWith('episodes', stored.header);
  const hasEpisodes = steps?.hasEpisodes === true && origin.script === undefined && !isOld;
  if (flag !== undefined && !hasEpisodes) throw noEpisodes(origin.pattern.id);
  if (flag !== undefined) return read.wholeNumber(1, 1_000_000)(flag, '--episode');
  if (!hasEpisodes || stored === undefined || origin.world === 'sim') return undefined;
  const verdicts = checkers.map((checker) => checker.check(stored));
  return failedEpisodeOf(withEpisodes(verdicts, stored), stored.header.changed?.known);
}

export const noEpisodes = (pattern: string): HarnessError =>
  new HarnessError({
    code: 'bad-usage',
    message: `--episode does not apply, because this run of \`${pattern}\` has no episodes.`,
    hint: 'Remove it.',
  });
