/** Performs a replay, and stores its history and logs. */

import { isOfOtherRelease } from '../../harness/core/model/release.ts';
import { isSystem } from '../../harness/core/model/target-kinds.ts';
import type { History } from '../../harness/core/model/types.ts';
import type { RunStore } from '../../harness/histories/store.ts';
import { storedRun } from '../../harness/loop/stored-run.ts';
import { removeLogs } from '../../harness/loop/workers/first-execution.ts';
import { checkReplayedFaults } from '../../harness/run/cross-backend-replay.ts';
import { type ReplayOptions, replay } from '../../harness/run/replay.ts';
import type { Registry } from '../../targets/catalogue/find-test.ts';
import type { RunResult } from '../../targets/catalogue/results.ts';
import { asNotRepeated, findFailingSeed } from './other-release.ts';
import type { ReplayCheck } from './replay-check.ts';

interface Playing {
  readonly store: RunStore;
  /** The name of the history in the store. */
  readonly file: string;
  readonly options: ReplayOptions & { readonly registries: Registry; readonly signal: AbortSignal };
  /** What observes the run, such as a debugger. It does not see further seeds. */
  readonly probes: Partial<ReplayOptions>;
  /** Undefined if the run is replayed from its seed. */
  readonly stored: History | undefined;
  readonly check: ReplayCheck;
  log(text: string): void;
}

export interface Played {
  readonly run: RunResult;
  readonly digest: string;
  /** How it differs from the recorded run, one sentence each. */
  readonly differences: readonly string[];
}

export async function play(playing: Playing): Promise<Played> {
  const { store, file, options, probes, stored, log } = playing;
  const first = await playOnce(playing, probes);
  if (stored === undefined || first.run.valid === 'invalid' || !isOfOtherRelease(stored.header)) return first;

  const playSeed = async (seed: number): Promise<RunResult> => (await replay({ ...options, seed })).run;
  const seed = await findFailingSeed(options.seed, { play: playSeed, log, signal: options.signal });
  if (seed === undefined) return { ...first, run: asNotRepeated(first.run) };
  removeLogs(store, file);
  return playOnce(playing, { seed });
}

async function playOnce(
  { store, file, options, stored, check }: Playing,
  own: Partial<ReplayOptions>,
): Promise<Played> {
  const { target, world } = options;
  let digest = '';
  let differences: readonly string[] = [];
  const run = await storedRun(store, file, async ({ sink, rewrite, logs }) => {
    const replayed = await replay({
      ...options,
      ...own,
      rewrite,
      ...(world === 'docker' || isSystem(target) ? { logs } : {}),
      sink(line) {
        check.onLine(line);
        own.sink?.(line);
        sink(line);
      },
    });
    [digest, differences] = [replayed.digest, check.end(replayed.run)];
    const isOtherWorld = stored !== undefined && stored.header.world !== world;
    return isOtherWorld ? checkReplayedFaults(replayed.run, stored) : replayed.run;
  });
  return { run, digest, differences };
}
