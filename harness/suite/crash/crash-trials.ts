/**
 * In every suite a few of the crash points that `pitchpole crash` tries by the hundred: the fixed variant does one of its runs again,
 * with its own faults, and the power fails at an operation of its disks.
 *
 * One of each kind comes first. Of what a node writes most is alike, and what it writes seldom, such as a snapshot that is renamed, is
 * what is forgotten.
 */
import type { RunResult } from '../../core/model/finding.ts';
import type { ScheduledFault } from '../../core/model/types.ts';
import { createRandom } from '../../core/util/random.ts';
import type { FullRunResult, WorldFactory } from '../../run/run.ts';
import type { CrashResult } from '../workers/task.ts';
import { type CrashPointOfRun, crashPointsOf, kindOf } from './crash-points.ts';

export interface CrashTrials {
  readonly kind: 'crash-trials';
  readonly tried: number;
  readonly convicted: readonly RunResult[];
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
  let before: FullRunResult | CrashResult | undefined;
  const alone = random.chance(0.5);
  const points = await crashPointsOf(
    async (createWorld) => {
      before = await run({ createWorld });
    },
    { duration, alone },
  );
  if (before === undefined || 'kind' in before) return before ?? { kind: 'crash-trials', tried: 0, convicted: [] };
  const convicted: RunResult[] = [];
  const chosen = oneOfEach(random.shuffle(points)).slice(0, count);
  for (const point of chosen) {
    const schedule = [...before.history.header.schedule, faultOf(point)].sort((a, b) => a.at - b.at);
    const result = await run({ schedule });
    if ('kind' in result) return result;
    const { history: _, interrupted: __, ...told } = result;
    if (told.valid === 'invalid') convicted.push(told);
  }
  return { kind: 'crash-trials', tried: chosen.length, convicted };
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
