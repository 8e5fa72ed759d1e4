/** Finds the writes that only some requests cause, or that come late, by sending the inputs of earlier requests again. */

import { isCacheFill, isWrite } from '#harness/core/calls/effects';
import { seconds } from '#harness/core/model/define';
import type { Nanos, Operation } from '#harness/core/model/types';
import { hasCall, narrowed, regularCalls, type Sample } from '../calls/samples.ts';
import { familyOf, type NumberedCall, numbered, type OwnCall, signatureOf, startOf } from '../calls/traffic.ts';
import type { Executor } from '../execute/executor.ts';
import { type CrashPoint, pointsOf } from '../plan/crash-points.ts';
import { coverageOf } from './coverage.ts';
import { record, sampleOf } from './sample.ts';

/** How long an action's rare calls are looked for on containers. Those that are not found by then are shown as left out. */
const searchLimit = seconds(40);

export type SamplesOf = (action: string) => readonly Sample[];

/** The calls so far that need a point, and that the action's samples give none. */
export async function rareCallsOf(
  executor: Executor,
  action: string,
  samplesOf: SamplesOf,
): Promise<readonly OwnCall[]> {
  const samples = samplesOf(action);
  const own = pointsOf(action, samples);
  // In the warm-up, the work of one step of a flow goes on in the background during the others.
  const ofOtherSteps = executor
    .stepsWith(action)
    .flatMap((step) => (step === action ? [] : pointsOf(step, samplesOf(step))))
    .filter(({ caller }) => !own.some((point) => point.caller === caller));
  const { leftovers } = await coverageOf(executor, [...own, ...ofOtherSteps], [action]);
  const unknown = leftovers.filter(({ reason }) => ['irregular', 'unrelated', 'setup'].includes(reason));
  return [
    ...unknown.map(({ call }) => call).filter((call) => !executor.mayBeJob(call)),
    ...furtherWrites(executor, action, samples),
  ];
}

/** Resolves to samples with the rare calls that could be caused twice, or to undefined if an invariant did not hold. */
export async function branchesOf(
  executor: Executor,
  action: string,
  samplesOf: SamplesOf,
): Promise<readonly Sample[] | undefined> {
  const samples = samplesOf(action);
  const rare = await rareCallsOf(executor, action, samplesOf);
  if (rare.length === 0) return [];
  executor.progress(['step', `recording the rare calls of \`${action}\``]);
  const [regular, signatures] = [regularCalls(samples), new Set(rare.map(signatureOf))];
  const isRare = (call: NumberedCall): boolean =>
    !regular.has(call.name) && signatures.has(signatureOf(call)) && !executor.mayBeJob(call);
  const further = furtherWrites(executor, action, samples);
  const delay = delayOf(rare, samples.at(-1) as Sample);
  const found: Sample[] = [];
  const isConfirmed = ({ name, hasKey }: NumberedCall): boolean => {
    const [first, ...others] = found.filter((sample) => hasCall(sample, name));
    const isAwaited = first?.calls.some((call) => call.name === name && call.sentAt <= first.answeredAt);
    // A slow job may follow two requests by chance, but not two in a row.
    const followsAnother = (sample: Sample): boolean => hasCall(found[found.indexOf(sample) - 1] as Sample, name);
    return others.some((sample) => hasKey || isAwaited || followsAnother(sample));
  };
  const deadline = executor.isSimulated() ? Number.POSITIVE_INFINITY : executor.now() + searchLimit;
  for (const request of suspectsFirst(firstAttempts(executor, action), rare)) {
    if (executor.now() > deadline) break;
    for (let attempt = 0; attempt < 2; attempt++) {
      const recording = await record(executor, executor.competitorOf(request), delay);
      if (recording === undefined) return undefined;
      const sample = sampleOf(executor, recording);
      found.push(sample);
      if (sample.calls.filter(isRare).every(isConfirmed)) break;
    }
  }
  for (const call of further) if (!isConfirmed(call)) executor.unconfirmed.add(call.id);
  return found.map((sample) =>
    narrowed(sample, (call) => regular.has(call.name) || (isRare(call) && isConfirmed(call))),
  );
}

/**
 * A write that first came among the faults belongs to a recovery, or to an input that discovery did not draw. This sends those
 * inputs twice more, so that the coverage can tell. Resolves to whether the invariants still hold.
 */
export async function retryWithoutFaults(executor: Executor, points: readonly CrashPoint[]): Promise<boolean> {
  const { leftovers } = await coverageOf(executor, points, []);
  const writes = leftovers.filter(({ reason }) => reason === 'recovery');
  const requests = new Set(new Map(writes.map(({ call, request }) => [signatureOf(call), request])).values());
  for (const request of [...requests, ...requests]) {
    if ((await record(executor, executor.competitorOf(request))) === undefined) return false;
  }
  return true;
}

/** The writes that a request made more often than the samples do. */
function furtherWrites(executor: Executor, action: string, samples: readonly Sample[]): readonly NumberedCall[] {
  const regular = regularCalls(samples);
  // In the warm-up, work that follows a response overlaps with the next requests.
  const late = samples.flatMap(({ calls, answeredAt }) =>
    calls.filter(({ sentAt }) => sentAt > answeredAt).map(signatureOf),
  );
  const awaited = firstAttempts(executor, action)
    .flatMap(({ key = '', calledAt, returnedAt = calledAt }) =>
      numbered(executor.ownSince(calledAt, key).filter(({ sentAt }) => sentAt >= calledAt && sentAt <= returnedAt)),
    )
    .filter((call) => regular.has(`${familyOf(call)} 1`) && !late.includes(signatureOf(call)));
  const seen = [...awaited, ...samples.flatMap(({ calls }) => calls)];
  return seen
    .filter(({ number, name }) => number > 1 && !regular.has(name))
    .filter((call) => isWrite(call) && !isCacheFill(call, seen) && !executor.mayBeJob(call));
}

const firstAttempts = (executor: Executor, action: string): readonly Operation[] =>
  executor
    .requests()
    .filter((one) => one.action === action)
    .filter(({ key }, index, all) => all[index - 1]?.key !== key);

/** The requests that a rare call followed come first. */
function suspectsFirst(requests: readonly Operation[], rare: readonly OwnCall[]): readonly Operation[] {
  const suspects = new Set(rare.map((call) => requests.findLast(({ calledAt }) => calledAt <= startOf(call))));
  return requests.toSorted((a, b) => Number(suspects.has(b)) - Number(suspects.has(a)));
}

/** How long after the last request its calls still came. */
function delayOf(rare: readonly OwnCall[], { sentAt, endedAt }: Sample): Nanos {
  const latest = Math.max(...rare.map(startOf));
  return latest > endedAt ? latest - sentAt : 0;
}
