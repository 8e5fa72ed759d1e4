/**
 * A small sample of what `pitchpole crash` does, included in every suite: one run of the fixed variant is repeated with its
 * own faults plus a power cut at a disk operation.
 *
 * One operation of each kind is tried first. Most writes are alike, and bugs hide in the rare ones, such as the rename of a
 * snapshot.
 */

import type { ScheduledFault } from '#harness/core/model/types';
import { createRandom } from '#harness/core/util/random';
import type { CrashResult } from '#harness/loop/workers/task';
import type { FullRunResult, WorldFactory } from '#harness/run/run';
import type { RunResult } from '../results.ts';
import { type CrashPointOfRun, crashPointsOf, kindOf } from './crash-points.ts';

export interface CrashTrials {
  readonly kind: 'crash-trials';
  readonly tried: number;
  /** The runs that failed. */
  readonly failed: readonly RunResult[];
}

export interface CrashTrialOptions {
  readonly seed: number;
  readonly count: number;
  readonly duration: number;
  run(change: {
    schedule?: readonly ScheduledFault[];
    createWorld?: WorldFactory;
  }): Promise<FullRunResult | CrashResult>;
}

export async function tryCrashes({
  seed,
  count,
  duration,
  run,
}: CrashTrialOptions): Promise<CrashTrials | CrashResult> {
  const random = createRandom(seed).split('crash-trials');
  let original: FullRunResult | CrashResult | undefined;
  const alone = random.chance(0.5);
  const points = await crashPointsOf(
    async (createWorld) => {
      original = await run({ createWorld });
    },
    { duration, alone },
  );
  if (original === undefined || 'kind' in original) return original ?? { kind: 'crash-trials', tried: 0, failed: [] };
  const failed: RunResult[] = [];
  const chosen = oneOfEach(random.shuffle(points)).slice(0, count);
  for (const point of chosen) {
    const schedule = [...original.history.header.schedule, faultOf(point)].sort((a, b) => a.at - b.at);
    const result = await run({ schedule });
    if ('kind' in result) return result;
    const { history: _, interrupted: __, ...trial } = result;
    if (trial.valid === 'invalid') failed.push(trial);
  }
  return { kind: 'crash-trials', tried: chosen.length, failed: failed };
}

/** The first of each kind, then the second, and so on. */
function oneOfEach(points: readonly CrashPointOfRun[]): readonly CrashPointOfRun[] {
  const seen = new Map<string, number>();
  const rounds = points.map((point) => {
    const kind = `${kindOf(point)} ${point.moment}`;
    const round = seen.get(kind) ?? 0;
    seen.set(kind, round + 1);
    return { point, round };
  });
  return rounds.toSorted((a, b) => a.round - b.round).map(({ point }) => point);
}

function faultOf({ fault: { at, of } }: CrashPointOfRun): ScheduledFault {
  return { nemesis: of.nemesis, options: of.options ?? {}, at, lasts: Number(of.lasts) };
}
