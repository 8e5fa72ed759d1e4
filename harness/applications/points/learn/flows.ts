/** Runs each flow without faults, to learn the calls of its steps, how long their work takes, and what changes by itself. */

import { isWrite } from '#harness/core/calls/effects';
import { isControl } from '#harness/core/calls/transactions';
import { serviceOf } from '#harness/core/faults/topology';
import { milliseconds } from '#harness/core/model/define';
import type { Nanos, Operation } from '#harness/core/model/types';
import { createDataMask } from '#harness/core/secrets/data';
import { groupsOf } from '#harness/core/util/groups';
import { memoized } from '#harness/core/util/memoized';
import { isAccepted, refusalOf } from '#harness/service/actions/answers';
import { lastSent } from '#harness/service/actions/edits';
import type { Application } from '#harness/service/actions/workload';
import { type Observer, observe } from '../../changes/observer.ts';
import { longIdsIn } from '../../record/check/values.ts';
import { commonCalls } from '../calls/samples.ts';
import { familyOf, type NumberedCall, startOf, statementOf } from '../calls/traffic.ts';
import { factsOf, factsOfRows, keyOf, replacedIn } from '../check/facts.ts';
import { atAnyCheckpoint, valuesIn, varyingIn } from '../check/rules.ts';
import type { Executor } from '../execute/executor.ts';
import { type FlowRunner, type Instance, type Tail, withOutput } from '../execute/flows.ts';
import { sampleQuiet } from '../execute/steps.ts';
import type { Execution, Fact, Profile, StepProfile, View } from '../model.ts';
import { updatedIn } from '../plan/order.ts';
import { showsInRows } from './rows-suffice.ts';
import { whyIncomparable, whyUntestable } from './unseen.ts';
import { type Pauses, shortPause } from './warm-up.ts';

export const firstStepsOf = ({ actions }: Application): readonly string[] =>
  [...actions].filter(([, { step }]) => step?.earlier.length === 0).map(([name]) => name);

export function observerOf({ controls, prefixOf, application }: Executor): Promise<Observer> {
  const connection = controls.connect();
  const secrets = { mask: controls.mask, learn: (value: string) => connection.stack?.learnSecret(value) };
  const prefixes = firstStepsOf(application).map(prefixOf);
  return observe(
    connection,
    createDataMask(secrets, (text) => prefixes.some((prefix) => text.includes(prefix))),
    controls.sleep,
  );
}

export type Sample = Execution & Pick<StepProfile, 'operation' | 'sent'>;

/**
 * Resolves to the steps that can be tested, up to the first one that is not accepted.
 *
 * @param inconclusive receives the reason for each other step
 */
export async function learnFlow(flows: FlowRunner, first: string, pauses: Pauses, inconclusive: Set<string>) {
  const pause = pauses.longest;
  const earlier = await sampleFlow(flows, first, pauses.of, inconclusive);
  const slow = earlier.filter(hasTail).map(({ operation }) => operation.action);
  const later = await sampleFlow(flows, first, (step) => (slow.includes(step) ? pause : shortPause), inconclusive);
  const learned = groupsOf([...earlier, ...later], ({ operation }) => operation.action).filter(
    (both) => both.length === 2,
  );
  const callsOf = memoized((both: readonly Sample[]) => commonCalls(both.map(({ calls }) => calls)));
  const codeOf = (both: readonly Sample[]): string => callsOf(both).map(statementOf).join();
  const blind = whyBlind(flows, first);
  if (blind !== undefined && inconclusive.size === 0) inconclusive.add(blind);
  return learned.flatMap((both): StepProfile[] => {
    const step = both[0].operation.action;
    const like = learned.find((other) => codeOf(other) === codeOf(both))?.[0].operation.action ?? step;
    const profile = profileOf(flows, both as [Sample, Sample], pause, like);
    const reason = whyUntestable(flows, profile, both);
    const doubt = reason ?? whyIncomparable(step, both);
    if (doubt !== undefined) inconclusive.add(doubt);
    return reason === undefined ? [profile] : [];
  });
}

/** Takes from two runs of a step what it does, and notes its tail, its latency and what varies. */
export function profileOf(flows: FlowRunner, both: readonly [Sample, Sample], pause: Nanos, like: string): StepProfile {
  const { operation, snapshots, sent } = both[1];
  const step = operation.action;
  const calls = commonCalls(both.map((sample) => sample.calls));
  if (both.some(hasTail)) flows.tails.set(step, tailOf(both, calls, pause));
  flows.latencies.set(step, (operation.returnedAt ?? 0) - operation.calledAt);
  learnValues(flows, ...both);
  noteVarying(flows.profile, step, both);
  if (showsInRows(flows, calls, both)) flows.shownInRows.add(step);
  const changed = snapshots.flatMap(({ stores, providers }) => [...stores, ...providers]).map(({ table }) => table);
  const tables = new Set(changed.filter((table) => !flows.profile.ignored.has(table)));
  return { step, calls, operation, tables, updated: updatedIn([...factsOf(both[1]).values()]), like, sent };
}

/** Sends a step, waits for its work, and reads. The sample has no snapshot if the step was not accepted. */
export async function sampleStep(
  flows: FlowRunner,
  instance: Instance,
  step: string,
  before: View,
  pause: Nanos,
): Promise<Sample> {
  const { executor } = flows;
  const operation = await executor.ended(flows.send(instance, step));
  const sample = { operation, sent: sentBy(flows, step), operations: [operation], ...flows.originOf([instance]) };
  if (!isAccepted(operation)) return { ...sample, accepted: [false], calls: [], snapshots: [] };
  await executor.controls.sleep(pause);
  await executor.untilQuiet(operation.calledAt, instance.key, pause);
  const changes = await flows.observer.drain();
  const calls = await executor.callsOf(operation);
  const after = await flows.view(withOutput(instance, operation), step);
  return {
    ...sample,
    accepted: [true],
    calls,
    snapshots: [{ checkpoint: 'at once', ...changes, views: [[before, after]], answered: [] }],
  };
}

/** Runs the flow once, with all of its reads between any two steps. */
async function sampleFlow(
  flows: FlowRunner,
  first: string,
  pauseOf: (step: string) => Nanos,
  inconclusive: Set<string>,
) {
  const { executor } = flows;
  const samples: Sample[] = [];
  let [instance] = flows.fresh(first, 1) as [Instance];
  let view = await flows.view(instance, first);
  for (const step of flows.stepsAround(first)) {
    const read = view.get(step);
    if (read !== undefined) {
      instance = withOutput(instance, read.operation);
      continue;
    }
    executor.progress(['step', `learning what \`${step}\` does`]);
    await learnReads(flows, view);
    const sample = await sampleStep(flows, instance, step, view, pauseOf(step));
    const { operation, snapshots } = sample;
    if (!isAccepted(operation)) {
      inconclusive.add(`\`${step}\` was not accepted without any fault (${refusalOf(operation)})`);
      break;
    }
    instance = withOutput(instance, operation);
    view = snapshots[0]?.views[0]?.[1] as View;
    samples.push(sample);
  }
  await learnReads(flows, view);
  return samples;
}

const sentBy = ({ executor }: FlowRunner, step: string) => lastSent(executor.controls.connect()).get(step);

/** Notes which reads of the view wrote. What they changed is not compared when steps race. */
async function learnReads(flows: FlowRunner, view: View): Promise<void> {
  const { executor, profile, writingReads, changedByReads, latencies } = flows;
  await executor.controls.sleep(milliseconds(50));
  await executor.calls.flush();
  const known = new Set(profile.ignored.keys());
  await ignoreChanges(flows);
  for (const [step, { operation }] of view) {
    const calls = executor.callsDuring(operation);
    if (!isAccepted(operation) || !calls.some(isWrite)) continue;
    writingReads.set(step, { step, calls, operation, tables: new Set(), like: step, sent: sentBy(flows, step) });
    latencies.set(step, (operation.returnedAt ?? 0) - operation.calledAt);
    for (const name of profile.ignored.keys()) if (!known.has(name)) changedByReads.add(name);
  }
}

/** Two runs of a step show which long IDs are constants, and which numbers are deadlines. */
function learnValues({ constants, profile }: FlowRunner, first: Execution, second: Execution): void {
  const idsIn = ({ snapshots }: Execution) =>
    new Set(snapshots.flatMap(({ stores }) => stores).flatMap(({ row, isNew }) => (isNew ? longIdsIn(row) : [])));
  const earlier = idsIn(first);
  for (const id of idsIn(second))
    if (earlier.has(id) && !constants.has(id)) constants.set(id, `<id ${constants.size + 1}>`);
  for (const [field, kind] of replacedIn(second)) profile.replaced.set(field, kind);
  for (const fact of factsOf(second).values()) {
    if (
      fact.aspect !== 'added' ||
      !/^\d{10}(\d{3})*$/.test(fact.value) ||
      factsOf(second).has(keyOf({ ...fact, aspect: 'removed' }))
    )
      continue;
    const [from = 0, to = 0] = valuesIn([first, second], fact).map((digits) => 1000 * Number(digits.slice(0, 10)));
    const followsClock = to > from && Math.abs(to - from - (second.clock - first.clock)) < 1500;
    if (followsClock && to > second.clock) profile.ignored.set(fact.subject + fact.path, 'time');
  }
}

/** A read that finds nothing after any step of the flow has a wrong path, and would hide every difference. */
function whyBlind(flows: FlowRunner, first: string): string | undefined {
  const attemptsOf = (read: string): readonly Operation[] =>
    flows.executor.requests().filter(({ action }) => action === read);
  const finds = ({ completion }: Operation): boolean =>
    completion.type === 'ok' && completion.notes?.notFound === undefined;
  const last = flows
    .stepsAround(first)
    .filter(flows.isRead)
    .map(attemptsOf)
    .find((attempts) => !attempts.some(finds))
    ?.at(-1);
  return last && `the read \`${last.action}\` never succeeded (${isAccepted(last) ? 'HTTP 404' : refusalOf(last)})`;
}

/** Whether it went on after its answer, or handed work to a service that may be slower another time. */
export function hasTail({ operation: { returnedAt = 0 }, calls }: Sample): boolean {
  const served = new Set([calls[0]?.from ?? '', ...calls.map(({ to }) => to)].map(serviceOf));
  return calls.some(
    (call) =>
      !isControl(call) &&
      (call.isPoll || !served.has(serviceOf(call.from)) || (isWrite(call) && call.sentAt > returnedAt)),
  );
}

/** A system that makes no calls by itself needs no watching. */
export async function learnIdleChanges(flows: FlowRunner, pause: Nanos): Promise<void> {
  const { executor } = flows;
  if (executor.isSimulated() || executor.background.size > 0)
    await executor.wait(pause, 'changes that need no request');
  await ignoreChanges(flows);
}

/** A table that grows by itself is ignored as a whole. Of any other, only the columns that changed are. */
async function ignoreChanges({ observer, profile, originOf }: FlowRunner): Promise<void> {
  for (const { subject, path } of factsOfRows((await observer.drain()).stores, originOf([])))
    profile.ignored.set(subject + path, 'background');
}

export function noteVarying({ varying }: Profile, step: string, runs: readonly Execution[]): void {
  const known = varying.get(step) ?? new Map<string, Fact>();
  for (const fact of varyingIn(runs)) if (!known.has(atAnyCheckpoint(fact))) known.set(atAnyCheckpoint(fact), fact);
  varying.set(step, known);
}

/**
 * One slow job lengthens the pause of the whole flow. That does not apply to the writes that a step's own service made at once
 * both times, without a poll.
 */
function tailOf(samples: readonly Sample[], common: readonly NumberedCall[], ofFlow: Nanos): Tail {
  const isOwn = (call: NumberedCall): boolean =>
    !isControl(call) && (call.hasKey || common.some(({ name }) => name === call.name));
  const afterPause = samples.flatMap(({ calls, operation: { returnedAt = 0 } }) => {
    const late = calls.filter((call) => isOwn(call) && startOf(call) > returnedAt);
    const starts = late.map(startOf);
    const gaps = late.map((call, index) => ({ call, gap: startOf(call) - (starts[index - 1] ?? returnedAt) }));
    const first = gaps.findIndex(({ gap }) => gap >= sampleQuiet / 2);
    return first < 0 ? [] : gaps.slice(first);
  });
  const writes = common.filter(isWrite).map(familyOf);
  const pause = Math.max(ofFlow, ...afterPause.map(({ gap }) => 1.5 * gap));
  if (common.some(({ isPoll, from }) => isPoll || serviceOf(from) !== serviceOf(common[0]?.from ?? '')))
    return { writes, pause };
  const delayed = common
    .filter((write) => isWrite(write) && afterPause.some(({ call }) => call.name === write.name))
    .map(familyOf);
  return { writes, delayed, pause: delayed.length > 0 ? pause : sampleQuiet };
}
