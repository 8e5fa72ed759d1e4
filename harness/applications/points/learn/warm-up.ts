/** Finds out how long the work of a request may pause. */

import { isWrite } from '#harness/core/calls/effects';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { Call, Nanos } from '#harness/core/model/types';
import { nextStep } from '#harness/service/actions/steps';
import { startOf, statementOf } from '../calls/traffic.ts';
import type { Executor } from '../execute/executor.ts';
import { sampleQuiet } from '../execute/steps.ts';

/** How long to watch for delayed work and for polls. Simulated time is free, so it covers a job that runs each minute. */
const waits = {
  simulated: { delayed: seconds(65), periodic: seconds(65) },
  real: { delayed: seconds(5), periodic: seconds(12) },
};

/** Margins for a poll or a job that is later than it was when measured. Without them, its work would look lost. */
const periodsToWait = 1.5;
const delayMargin = seconds(1);

/** How long to wait for more calls of a step that has shown no delayed work. */
export const shortPause = milliseconds(200);

export interface Pauses {
  readonly longest: Nanos;
  of(step: string): Nanos;
}

/**
 * Fills caches, lets the application create what it creates on first use, and reports the mistakes in the flows as a load would.
 * Resolves to how long the work of a step may pause.
 */
export async function warmUpFlows(executor: Executor, firstSteps: readonly string[]): Promise<Pauses> {
  const since = executor.now();
  for (const first of firstSteps) {
    let request = executor.fresh(first);
    for (let step = executor.application.actions.get(first)?.step; step !== undefined;) {
      const { completion } = await executor.ended(executor.send(request));
      const next = nextStep(executor.application.actions, request, completion.type === 'ok' ? completion.output : null);
      if (next === undefined || (completion.type !== 'ok' && !step.isRead)) break;
      request = { ...request, ...next };
      step = executor.application.actions.get(next.action)?.step;
    }
  }
  const end = executor.now();
  const longest = await watchDelayedWork(executor, since, executor.prefixOf(firstSteps[0] ?? ''));
  const isSilent =
    !executor.isSimulated() &&
    executor.background.size === 0 &&
    executor.answeredSince(end + shortPause / 2).length === 0;
  return {
    longest,
    of(step) {
      // If no call came after the last step, the work of each step was over by then.
      const answeredAt = executor.requests().find(({ action }) => action === step)?.returnedAt ?? since;
      return isSilent ? Math.min(longest, end - answeredAt + shortPause) : longest;
    },
  };
}

/** Watches what follows the requests since then, and resolves to how long their work may pause. */
export async function watchDelayedWork(executor: Executor, since: Nanos, key: string): Promise<Nanos> {
  const { delayed, periodic } = executor.isSimulated() ? waits.simulated : waits.real;
  const end = executor.now();
  const late = () => executor.ownSince(since, key).filter((call) => startOf(call) > end + sampleQuiet);
  await executor.wait(delayed, 'delayed work');
  await executor.calls.flush();
  if (late().length === 0) return sampleQuiet;
  const idle = await executor.observeIdleAgain(periodic);
  executor.addBackground(idle);
  const own = executor.ownSince(since, key);
  // Work that waits for a slow poll may take a whole period. A broker that pushes a message has none.
  const periods = own
    .filter(({ isPush }) => !isPush)
    .filter((call) => call.isPoll || idle.some(({ request }) => request === call.request))
    .map((poll) => periodOf(poll, idle, periodic));
  const ofPolls = periods.map((period) => periodsToWait * period);
  const lateWrites = late().filter(isWrite);
  const ofLateWrites = lateWrites.map((call) => startOf(call) - end + delayMargin);
  return Math.round(Math.max(sampleQuiet, ...ofLateWrites, ...ofPolls));
}

function periodOf(poll: Call, idle: readonly Call[], watchedFor: Nanos): Nanos {
  const repeats = idle.filter((call) => call.from === poll.from && statementOf(call) === statementOf(poll));
  return watchedFor / Math.max(1, repeats.length);
}
