/** Runs each action alone and without faults, to learn which calls it causes and how long they take. */

import { isWrite } from '#harness/core/calls/effects';
import { isControl } from '#harness/core/calls/transactions';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { Nanos } from '#harness/core/model/types';
import { refusalOf } from '#harness/service/actions/answers';
import { hasCall, narrowed, regularCalls, type Sample } from '../calls/samples.ts';
import { type NumberedCall, startOf } from '../calls/traffic.ts';
import type { Executor } from '../execute/executor.ts';
import { finish, maxRejections, sampleQuiet } from '../execute/steps.ts';
import { type ActionProfile, pointsOf } from '../plan/crash-points.ts';
import { branchesOf, rareCallsOf, type SamplesOf } from './branches.ts';
import { removeSlowJobs } from './jobs.ts';
import { type Recording, record, sampleOf } from './sample.ts';

const sampleCount = 3;
/** Requests that run before the samples. They fill pools and caches, and expose violations that need no fault. */
const warmUpCount = 10;
/** How long to wait for an action's delayed work, and then for slow periodic jobs. */
const waits = {
  simulated: { delayed: seconds(65), periodic: seconds(65) },
  real: { delayed: seconds(10), periodic: seconds(20) },
};

/** Runs every action and flow, because one may need the results of another. Resolves to whether the invariants hold afterwards. */
export async function warmUp(executor: Executor): Promise<boolean> {
  for (const [action, { step }] of executor.application.actions) {
    if (step !== undefined && step.earlier.length > 0) continue;
    executor.progress(['step', `running \`${step?.flow ?? action}\` without faults`]);
    for (let count = 0; count < warmUpCount; count++) {
      const request = executor.fresh(action);
      await finish(executor, request, await executor.perform(request), count % 3 === 0);
    }
    await executor.untilQuiet(executor.now(), executor.prefixOf(action), milliseconds(300));
    if (!(await executor.settle())) return false;
  }
  await executor.untilQuiet(
    executor.now(),
    [...executor.application.actions.keys()].map(executor.prefixOf).at(-1) ?? '',
    sampleQuiet,
  );
  // Reading takes other calls now that there is data.
  return executor.learnReads();
}

/** Resolves to each action's profile, or to the reason why it has none. Resolves to undefined if an invariant did not hold. */
export async function discover(
  executor: Executor,
  actions: readonly string[],
): Promise<ReadonlyMap<string, ActionProfile | string> | undefined> {
  const isSimulated = executor.isSimulated();
  const { delayed, periodic } = isSimulated ? waits.simulated : waits.real;
  const profiles = new Map<string, ActionProfile | string>();
  const recordings = new Map<string, readonly Recording[]>();
  const samplesOf = (action: string) => (recordings.get(action) ?? []).map((one) => sampleOf(executor, one));
  let needsWatching = false;
  for (const action of actions) {
    executor.progress(['step', `recording the calls of \`${action}\``]);
    const found = await recordAccepted(executor, action, sampleCount);
    if (found === undefined) return undefined;
    if (typeof found === 'string') profiles.set(action, found);
    else recordings.set(action, found);
    executor.quietTimes.set(action, timingOf(samplesOf(action)).quiet);
    // Each sample runs the whole flow, so one wait serves all of its steps.
    const steps = executor.stepsWith(action).filter((step) => actions.includes(step));
    if (action !== steps.at(-1)) continue;
    if (!isSimulated && (await Promise.all(steps.map((step) => isClear(executor, step, samplesOf)))).every(Boolean))
      continue;
    needsWatching = true;
    await executor.wait(delayed, 'delayed work');
  }
  // The calls of a slow job that fell into the samples are not the action's, but `--point` may name them.
  const withJobs = actions.flatMap((action) => pointsOf(action, samplesOf(action)));
  if (needsWatching) {
    await removeSlowJobs(executor, periodic, recordings);
    if (!(await executor.settle())) return undefined;
  }
  for (const action of recordings.keys()) {
    const branches = await branchesOf(executor, action, samplesOf);
    if (branches === undefined) return undefined;
    const profile = profileOf(action, samplesOf(action), branches);
    const ofJobs = withJobs
      .filter((point) => point.action === action && !profile.points.some(({ id }) => id === point.id))
      .map((point) => ({ ...point, isRedundant: true, isMerged: false, isRare: true }));
    profiles.set(action, { ...profile, points: [...profile.points, ...ofJobs] });
  }
  return profiles;
}

/** Resolves to the reason if the action was never accepted, and to undefined if an invariant did not hold. */
export async function recordAccepted(
  executor: Executor,
  action: string,
  count: number,
): Promise<readonly Recording[] | string | undefined> {
  const accepted: Recording[] = [];
  await executor.untilQuiet(executor.now(), executor.prefixOf(action), sampleQuiet);
  for (let rejections = 0; accepted.length < count;) {
    const recording = await record(executor, executor.fresh(action));
    if (recording === undefined) return undefined;
    if (recording.operation.completion.type === 'ok') accepted.push(recording);
    else if (++rejections >= maxRejections) {
      if (accepted.length > 0) break;
      return `none of ${rejections} \`${action}\` requests was accepted (${refusalOf(recording.operation, action)})`;
    }
  }
  return accepted;
}

/** Whether every write so far is certainly the action's, so that no real time need be spent on watching the idle system. */
async function isClear(executor: Executor, action: string, samplesOf: SamplesOf): Promise<boolean> {
  const samples = samplesOf(action);
  const writes = samples.flatMap(({ calls }) => calls).filter((call) => isWrite(call) && !call.hasKey);
  if (writes.some(({ name, isLookalike }) => isLookalike || !samples.every((one) => hasCall(one, name)))) return false;
  return (await rareCallsOf(executor, action, samplesOf)).every(({ hasKey }) => hasKey);
}

function profileOf(action: string, samples: readonly Sample[], branches: readonly Sample[]): ActionProfile {
  const isExpected = (call: NumberedCall): boolean =>
    !isControl(call) && samples.every((one) => hasCall(one, call.name));
  return {
    points: pointsOf(action, samples, branches),
    expected: samples[0]?.calls.filter(isExpected) ?? [],
    ...timingOf(samples),
  };
}

function timingOf(all: readonly Sample[]): Pick<ActionProfile, 'duration' | 'quiet' | 'slowestCall'> {
  const regular = regularCalls(all);
  const samples = all.map((sample) => narrowed(sample, ({ name }) => regular.has(name)));
  const timelines = samples.map(({ sentAt, calls }) => [
    sentAt,
    ...calls.map((call) => call.answeredAt ?? startOf(call)),
  ]);
  const gaps = timelines.flatMap((times) => times.slice(1).map((time, index) => time - (times[index] as Nanos)));
  const latencies = samples.flatMap(({ calls }) => calls).map((call) => (call.answeredAt ?? 0) - startOf(call));
  return {
    duration: Math.max(0, ...timelines.map((times) => Math.max(...times) - Math.min(...times))),
    quiet: Math.min(seconds(3), Math.max(milliseconds(200), ...gaps.map((gap) => 2 * gap))),
    slowestCall: Math.max(0, ...latencies),
  };
}
