/** Runs each action alone and without faults, to learn which calls it causes and how long they take. */

import { isWrite } from '../../core/calls/effects.ts';
import { isControl } from '../../core/calls/transactions.ts';
import { milliseconds, seconds } from '../../core/model/define.ts';
import type { Nanos, Operation } from '../../core/model/types.ts';
import { preview } from '../mistakes.ts';
import { branchesOf, rareCallsOf, type SamplesOf } from './branches.ts';
import { removeSlowJobs } from './jobs.ts';
import { hasCall, narrowed, type Point, pointsOf, regularCalls, type Sample } from './points.ts';
import { type Recording, record, sampleOf } from './sample.ts';
import type { Session } from './session.ts';
import { finish, sampleQuiet } from './steps.ts';
import { type NumberedCall, startOf } from './traffic.ts';

/** What an action does when nothing goes wrong. */
export interface Profile {
  readonly points: readonly Point[];
  /** The calls that every request makes. */
  readonly expected: readonly NumberedCall[];
  /** From the request to its last call. */
  readonly duration: Nanos;
  /** A request that causes no call for this long has finished, or is waiting for a timeout. */
  readonly quiet: Nanos;
  readonly slowestCall: Nanos;
}

const sampleCount = 3;
/** Requests that run before the samples. They fill pools and caches, and expose violations that need no fault. */
const warmUpCount = 10;
/** How many rejected requests in a row are tolerated. */
export const maxRejections = 20;
/** How long to wait for an action's delayed work, and then for slow periodic jobs. */
const waits = {
  simulated: { delayed: seconds(65), periodic: seconds(65) },
  real: { delayed: seconds(10), periodic: seconds(20) },
};

/** @param action the one that was to run, if `operation` may be an earlier step's */
export function refusalOf({ completion, action: step }: Operation, action = step): string {
  if (completion.type === 'ok') return 'accepted';
  const reason = completion.output === undefined ? completion.error : preview(completion.output);
  return step === action ? reason : `${reason} in the earlier step \`${step}\``;
}

/** Runs every action and flow, because one may need the results of another. Resolves to whether the invariants hold afterwards. */
export async function warmUp(session: Session): Promise<boolean> {
  for (const [action, { step }] of session.application.actions) {
    if (step !== undefined && step.earlier.length > 0) continue;
    session.status(`running \`${step?.flow ?? action}\` without faults`);
    for (let count = 0; count < warmUpCount; count++) {
      const request = session.fresh(action);
      await finish(session, request, await session.perform(request), count % 3 === 0);
    }
    await session.untilQuiet(session.now(), session.prefixOf(action), milliseconds(300));
    if (!(await session.settle())) return false;
  }
  await session.untilQuiet(
    session.now(),
    [...session.application.actions.keys()].map(session.prefixOf).at(-1) ?? '',
    sampleQuiet,
  );
  // Reading takes other calls now that there is data.
  return session.learnReads();
}

/** Resolves to each action's profile, or to the reason why it has none. Resolves to undefined if an invariant did not hold. */
export async function discover(
  session: Session,
  actions: readonly string[],
): Promise<ReadonlyMap<string, Profile | string> | undefined> {
  const isSimulated = session.isSimulated();
  const { delayed, periodic } = isSimulated ? waits.simulated : waits.real;
  const profiles = new Map<string, Profile | string>();
  const recordings = new Map<string, readonly Recording[]>();
  const samplesOf = (action: string) => (recordings.get(action) ?? []).map((one) => sampleOf(session, one));
  let needsWatching = false;
  for (const action of actions) {
    session.status(`recording the calls of \`${action}\``);
    const found = await recordAccepted(session, action, sampleCount);
    if (found === undefined) return undefined;
    if (typeof found === 'string') profiles.set(action, found);
    else recordings.set(action, found);
    session.quietTimes.set(action, timingOf(samplesOf(action)).quiet);
    // Each sample runs the whole flow, so one wait serves all of its steps.
    const steps = session.stepsWith(action).filter((step) => actions.includes(step));
    if (action !== steps.at(-1)) continue;
    if (!isSimulated && (await Promise.all(steps.map((step) => isClear(session, step, samplesOf)))).every(Boolean))
      continue;
    needsWatching = true;
    await session.wait(delayed, 'delayed work');
  }
  // The calls of a slow job that fell into the samples are not the action's, but `--point` may name them.
  const withJobs = actions.flatMap((action) => pointsOf(action, samplesOf(action)));
  if (needsWatching) {
    await removeSlowJobs(session, periodic, recordings);
    if (!(await session.settle())) return undefined;
  }
  for (const action of recordings.keys()) {
    const branches = await branchesOf(session, action, samplesOf);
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
  session: Session,
  action: string,
  count: number,
): Promise<readonly Recording[] | string | undefined> {
  const accepted: Recording[] = [];
  await session.untilQuiet(session.now(), session.prefixOf(action), sampleQuiet);
  for (let rejections = 0; accepted.length < count; ) {
    const recording = await record(session, session.fresh(action));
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
async function isClear(session: Session, action: string, samplesOf: SamplesOf): Promise<boolean> {
  const samples = samplesOf(action);
  const writes = samples.flatMap(({ calls }) => calls).filter((call) => isWrite(call) && !call.hasKey);
  if (writes.some(({ name, isLookalike }) => isLookalike || !samples.every((one) => hasCall(one, name)))) return false;
  return (await rareCallsOf(session, action, samplesOf)).every(({ hasKey }) => hasKey);
}

function profileOf(action: string, samples: readonly Sample[], branches: readonly Sample[]): Profile {
  const isExpected = (call: NumberedCall): boolean =>
    !isControl(call) && samples.every((one) => hasCall(one, call.name));
  return {
    points: pointsOf(action, samples, branches),
    expected: samples[0]?.calls.filter(isExpected) ?? [],
    ...timingOf(samples),
  };
}

function timingOf(all: readonly Sample[]): Pick<Profile, 'duration' | 'quiet' | 'slowestCall'> {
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
