/** Tells periodic jobs that were too slow for the first idle time from the calls of the actions. */
import type { Call, Nanos } from '#harness/core/model/types';
import { groupsOf } from '#harness/core/util/groups';
import { kindOf, signatureOf } from '../calls/traffic.ts';
import type { Executor } from '../execute/executor.ts';
import { type Recording, sampleOf } from './sample.ts';

/** An action that makes a job's call too has added about ten by now. The job's own count varies by less than this. */
const minSurplus = 5;

/** Watches the idle system, and moves the calls of its jobs from the recordings to the background, unless an action makes them too. */
export async function removeSlowJobs(
  executor: Executor,
  duration: Nanos,
  recordings: Map<string, readonly Recording[]>,
): Promise<void> {
  const from = executor.requests()[0]?.calledAt ?? 0;
  const busyTime = executor.now() - from;
  const busy = (await executor.recorded()).filter(({ sentAt }) => sentAt >= from);
  const idle = await executor.observeIdleAgain(duration);
  const slow = idle.filter((call) => !executor.background.has(signatureOf(call)));
  const outcomeOf = (call: Call): string => `${kindOf(call)} ${call.isEmpty}`;
  const outcomes = new Set(slow.map(outcomeOf));
  const isLikeJob = (call: Call, { request }: Recording): boolean =>
    outcomes.has(outcomeOf(call)) && !`${call.request} ${call.reply}`.includes(request.key);
  // Each sample waits for quiet, so the samples fall into step with a heartbeat. Only the count shows that they add nothing to it.
  const hasSurplus = (call: Call): boolean => {
    const countIn = (calls: readonly Call[]): number => calls.filter((other) => kindOf(other) === kindOf(call)).length;
    return countIn(busy) - (countIn(idle) * busyTime) / duration >= minSurplus;
  };
  /** The kinds of the calls that the request seems to have caused, or that an invariant waited for. */
  const kindsNeededBy = (recording: Recording): readonly string[] => {
    const { calls } = sampleOf(executor, recording);
    const alike = calls.filter((call) => isLikeJob(call, recording));
    const needed = alike.filter((call) => call.sentAt <= recording.settledAt || hasSurplus(call));
    return [...new Set([...needed, ...calls.filter((call) => !alike.includes(call))].map(kindOf))];
  };
  const shared: string[] = [];
  for (const [action, all] of recordings) {
    const own = groupsOf(all.flatMap(kindsNeededBy), (kind) => kind)
      .flatMap((same) => (same.length > all.length / 2 ? same[0] : []))
      .filter((kind) => all.every(({ calls }) => calls.some((call) => kindOf(call) === kind)));
    const withoutJobs = (one: Recording): Recording => ({
      ...one,
      calls: one.calls.filter((call) => !isLikeJob(call, one) || own.includes(kindOf(call))),
    });
    recordings.set(action, all.map(withoutJobs));
    shared.push(...own);
  }
  executor.addBackground(
    idle.filter((call) => executor.background.has(signatureOf(call)) || !shared.includes(kindOf(call))),
  );
}
