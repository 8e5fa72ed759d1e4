/** Continues a generated history on fresh clusters, if a known failure has left its cluster unable to go on. */
import { milliseconds } from '../../core/model/define.ts';
import type { Overrides, RunResult } from '../../core/model/finding.ts';
import type { Continuation, WorldKind } from '../../core/model/types.ts';
import { unacceptedIn } from '../../core/test/known.ts';

/**
 * Resolves to the runs that follow the first. They have its seed, and each begins with the episode after the one that was cut short.
 *
 * @param perform resolves to undefined after an interruption or an error
 */
export async function onFreshClusters(
  first: RunResult,
  world: WorldKind,
  { known, duration = Number.POSITIVE_INFINITY }: Overrides,
  perform: (continuation: Continuation) => Promise<RunResult | undefined>,
): Promise<RunResult[]> {
  const runs: RunResult[] = [];
  let last = first;
  let elapsed = 0;
  while (last.earlyEnd?.nextEpisode !== undefined && unacceptedIn(last, known).length === 0) {
    const { nextEpisode: episode, at } = last.earlyEnd;
    elapsed += world === 'sim' ? at : milliseconds(Math.round(last.milliseconds));
    const isStuck = episode === last.continuation?.episode;
    if (isStuck || elapsed >= duration) break;
    const next = await perform({ episode, elapsed });
    if (next === undefined) break;
    runs.push(next);
    last = next;
  }
  return runs;
}

/** Tells the files of such a run from those of the first. */
export const suffixOf = (continuation: Continuation | undefined): string =>
  continuation === undefined ? '' : `-from-${continuation.episode}`;
