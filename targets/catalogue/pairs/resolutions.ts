/**
 * Tests what a pattern's source says: whether the recommended resolution helps and how fast, and whether its claims hold.
 * Neither affects the outcome.
 */

import { recoveredAt } from '#harness/core/measure/series';
import type { Nanos, ScheduledFault } from '#harness/core/model/types';
import { defined } from '#harness/core/util/defined';
import type { Planned } from '#harness/loop/workers/task';
import type { FailurePattern, Resolution } from '../flaws.ts';
import type { ClaimFinding, ResolvedRun, RunResult } from '../results.ts';

/** Plans a repeat of the buggy run in which the resolution is applied when the signal fires and stays until the end of the load. */
export function planResolution(
  { resolution }: FailurePattern,
  buggy: RunResult | undefined,
): Required<Planned> | undefined {
  const { signal, history } = buggy ?? {};
  const duration = history?.header.load?.duration;
  if (resolution === undefined || signal === undefined || history === undefined || duration === undefined) {
    return undefined;
  }
  if (signal.at >= duration || buggy === undefined) return undefined;
  if (resolution.flaws?.includes(history.header.test ?? '') === false) return undefined;
  return { seed: buggy.seed, schedule: scheduleWith(resolution.act, signal.at, duration, history.header.schedule) };
}

function scheduleWith(
  act: Resolution['act'],
  at: Nanos,
  duration: Nanos,
  schedule: readonly ScheduledFault[],
): readonly ScheduledFault[] {
  // Appended last, so that the other faults keep their random streams.
  if (act !== 'heal')
    return [...schedule, { nemesis: act.nemesis, options: act.options ?? {}, at, lasts: duration - at }];
  return schedule
    .map((fault, stream) => ({ stream, ...fault, lasts: Math.min(fault.lasts, at - fault.at) }))
    .filter(({ lasts }) => lasts > 0);
}

/** How long recovery took with the resolution, and without it. */
export function resolvedBy(
  pattern: FailurePattern,
  buggy: RunResult | undefined,
  run: RunResult | undefined,
): ResolvedRun | undefined {
  const at = buggy?.signal?.at;
  if (run === undefined || at === undefined) return undefined;
  const recovery = (of: RunResult | undefined): Nanos | undefined => {
    const findRecovery = pattern.resolution?.recoveredAt ?? recoveredAt;
    const moment = of?.history === undefined ? undefined : findRecovery(of.history, at);
    return moment === undefined ? undefined : moment - at;
  };
  return { run, at, ...defined({ took: recovery(run), without: recovery(buggy) }) };
}

/** Evaluates the claims on the runs that the report shows. */
export function claimsOf(
  { claims }: FailurePattern,
  buggy: RunResult | undefined,
  fixed: RunResult | undefined,
): readonly ClaimFinding[] | undefined {
  const runs = defined({ flawed: buggy?.history, fixed: fixed?.history });
  return claims?.map(({ id, quote, measure }): ClaimFinding => {
    const found = measure(runs);
    if (found === undefined) return { id, quote, status: 'unknown' };
    return { id, quote, status: found.holds ? 'confirmed' : 'refuted', measured: found.measured };
  });
}
