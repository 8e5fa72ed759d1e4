/** Executes any schedule, and keeps what it changed. */

import { milliseconds, seconds } from '#harness/core/model/define';
import type { Nanos, Operation } from '#harness/core/model/types';
import type { PointInfo } from '#harness/core/test/points';
import { isAccepted, isError } from '#harness/service/actions/answers';
import type { Changes } from '../../changes/observer.ts';
import { familyOf, type NumberedCall } from '../calls/traffic.ts';
import type { CallSite } from '../calls/trap.ts';
import { factsOfRows } from '../check/facts.ts';
import { isIgnored } from '../check/rules.ts';
import {
  type Checkpoint,
  type Execution,
  type FlowRequest,
  type Injected,
  isTwice,
  type Move,
  type Schedule,
  type Snapshot,
  type View,
} from '../model.ts';
import { type FlowRunner, type Instance, type Start, type Starting, withOutput } from './flows.ts';
import { recordFault, setTrap, untilEndedOrBlocked } from './inject.ts';
import { startOf } from './start.ts';

export interface ExecutionOptions extends Starting {
  /** Names the fault in the history. */
  readonly point?: PointInfo;
  /** The second request of the race is known not to wait for the first. If it is slow, as after a restart, the hold lasts longer. */
  readonly overtakes?: boolean;
  /** Gives the application time to repair itself: each snapshot is repeated until this is true, or the time is up. */
  readonly isRepaired?: ((soFar: Execution) => boolean) | undefined;
}

/** An execution in progress. */
interface State extends ExecutionOptions, Schedule {
  readonly flows: FlowRunner;
  readonly start: Start;
  readonly startedAt: Nanos;
  /** By request: the first answer that its client saw. */
  readonly answers: (Operation | undefined)[];
  readonly changes: Changes[];
  readonly snapshots: Map<Checkpoint, Snapshot>;
  repeat?: Operation;
  calls?: readonly NumberedCall[];
  injected?: Injected;
  deadline?: Nanos;
}

const maxRetries = 6;
/** How much longer than usual a request may take in a new process or on a busy host. */
const maxSlowdown = seconds(10);
/** A read may fill a cache after its answer. */
const lateFill = milliseconds(50);
/** Below the usual timeouts of a call. */
const maxHold = seconds(1.8);

/** The execution has no snapshot if its fault was not injected, or a required request was refused. @throws Refusal */
export function execute(flows: FlowRunner, schedule: Schedule, options: ExecutionOptions = {}): Promise<Execution> {
  const once = (): Promise<Execution> => executeOnce(flows, schedule, options);
  if (flows.rewinding?.guard === undefined) return once();
  return flows.rewinding.guard(schedule, once);
}

async function executeOnce(flows: FlowRunner, schedule: Schedule, options: ExecutionOptions): Promise<Execution> {
  const { requests, moves } = schedule;
  await flows.exits.revive();
  const start = await startOf(flows, schedule, options);
  const answers = requests.map(() => undefined);
  const startedAt = flows.executor.now();
  const state: State = { ...schedule, ...options, flows, start, startedAt, answers, changes: [], snapshots: new Map() };
  for (const move of moves) {
    if (schedule.slow !== undefined) await flows.executor.controls.sleep(schedule.slow.by);
    if (move.do === 'read') await untilRepaired(state, () => takeSnapshot(state, 'at once', viewersOf(state)));
    else if (move.do === 'retry') await retry(state, move.request);
    else if (!(await (move.do === 'send' ? send(state, move) : inject(state, move)))) return executionOf(state);
  }
  if (options.isThorough) await runTheRest(state);
  const site = moves.find((move) => move.do === 'inject')?.site;
  if (site !== undefined && breaksConnection(site)) await flows.exits.awaitAfter(site.call, startedAt);
  if (state.injected !== undefined && requests.length === 1) await untilWorking(state);
  return executionOf(state);
}

const breaksConnection = ({ fault }: CallSite): boolean => fault === 'cut' || fault === 'lose-reply';

function executionOf(state: State): Execution {
  const { flows, start, startedAt, requests, answers, repeat, calls = [], snapshots, injected } = state;
  const accepted = answers.map((operation) => operation !== undefined && isAccepted(operation));
  return {
    ...flows.originOf(start.instances),
    accepted: isTwice(requests) ? accepted.toSorted().toReversed() : accepted,
    operations: [...answers, repeat].filter((operation) => operation !== undefined),
    outputs: (requests.length > 1 ? answers : []).map((one) =>
      one?.completion.type === 'ok' ? flows.observer.safe(flows.outputOf(one), one.action) : null,
    ),
    calls,
    snapshots: [...snapshots.values()],
    injected,
    exits: flows.exits.all().filter(({ at }) => at >= startedAt),
    isRewound: start.isRewound,
  };
}

/** The arguments of `flows.send`. */
function sending({ start, requests }: State, request: number): [Instance, step: string, side: number] {
  const { step, from, edit } = requests[request] as FlowRequest;
  const instance = { ...(start.instances[from === 'another-user' ? 1 : 0] as Instance), ...(edit && { edit }) };
  return [from === 'another-session' ? { ...instance, inSecondSession: true } : instance, step, request];
}

async function send(state: State, { request, answer }: Move & { do: 'send' }): Promise<boolean> {
  const { flows, slow } = state;
  const operation = await (slow?.site && slow.request === request
    ? sendSlowly(state, request, slow.site, slow.by)
    : flows.perform(...sending(state, request)));
  if (flows.isRead(operation.action)) await flows.untilDone([operation]);
  if (state.calls === undefined && slow === undefined) await checkRewind(state, request, operation);
  state.calls ??= await flows.executor.callsOf(operation);
  if (state.answers[request] !== undefined) state.repeat = operation;
  else if (answer !== 'lost') state.answers[request] = operation;
  if (answer !== 'required' || isAccepted(operation)) return true;
  if (!state.start.isRewound && !(await hasChanged(state))) flows.unused = state.start;
  return false;
}

/** @param operation the first one since the start, which met no fault */
async function checkRewind(
  { flows, start, before, setup, requests }: State,
  request: number,
  operation: Operation,
): Promise<void> {
  const { step, from, edit } = requests[request] as FlowRequest;
  const isAsLearned =
    step === before && (from ?? edit ?? setup?.competitors) === undefined && start.instances.length === 1;
  if (start.isRewound && !start.isPrepared && isAsLearned)
    flows.rewinding?.check(operation, await flows.executor.callsOf(operation));
}

async function intoTrap(state: State, request: number, site: CallSite) {
  const { flows } = state;
  const { executor } = flows;
  const [instance, step] = sending(state, request);
  const tail = flows.tails.get(step);
  const trap = await setTrap(executor, site, instance.key);
  const first = flows.send(instance, step, request);
  const isOver = (): boolean => trap.hasSprung() || first().returnedAt !== undefined;
  await executor.until(isOver, Number.POSITIVE_INFINITY, milliseconds(2));
  await executor.until(trap.hasSprung, tail?.pause ?? (flows.isRead(step) ? lateFill : 0));
  return { first, tail, hit: await trap.disarm() };
}

async function sendSlowly(state: State, request: number, site: CallSite, by: Nanos): Promise<Operation> {
  const { executor } = state.flows;
  const { first, hit } = await intoTrap(state, request, { ...site, fault: 'hold' });
  await executor.controls.sleep(Math.min(by, maxHold));
  await hit?.heal();
  const operation = await executor.ended(first);
  await state.flows.untilDone([{ ...operation, returnedAt: executor.now() }]);
  return operation;
}

async function inject(state: State, { request, site, meanwhile }: Move & { do: 'inject' }): Promise<boolean> {
  const { flows } = state;
  const { executor } = flows;
  const { first, hit, tail } = await intoTrap(state, request, site);
  if (hit === undefined) {
    await flows.untilDone([first()]);
    await checkRewind(state, request, first());
    return false;
  }

  const heal = recordFault(executor, state.point as PointInfo, hit, executionOf(state).keys);
  const second = meanwhile === undefined ? undefined : await sendMeanwhile(state, meanwhile);
  if (second === undefined && site.fault === 'hold') await executor.controls.sleep(tail?.pause ?? milliseconds(500));
  state.injected = await heal();
  const operation = await executor.ended(first);
  state.answers[request] = operation;
  if (meanwhile !== undefined && second !== undefined) state.answers[meanwhile] = await executor.ended(second);
  else if (tail !== undefined && isAccepted(operation)) {
    executor.progress(['wait', 'waiting for the rest of its calls']);
    // A worker repeats the call that failed, perhaps after a pause.
    const isRepeated = breaksConnection(site) && site.call.from !== site.calls[0]?.from;
    await flows.untilMade(
      operation,
      [...tail.writes, ...(isRepeated ? [familyOf(site.call)] : [])],
      flows.recoveryTimeout(),
    );
  }
  await flows.untilDone([{ ...operation, returnedAt: executor.now() }, ...(second ? [second()] : [])]);
  state.calls ??= await executor.callsOf(operation);
  return true;
}

async function sendMeanwhile(state: State, request: number): Promise<() => Operation> {
  const { executor, observer, latencies, tails } = state.flows;
  const operation = state.flows.send(...sending(state, request));
  const { action, calledAt } = operation();
  const [usual = 0, pause = 0] = [latencies.get(action), tails.get(action)?.pause];
  const grace = state.overtakes ? maxSlowdown : 0;
  await untilEndedOrBlocked(executor, operation, {
    quiet: Math.min(pause, milliseconds(300)),
    stuck: milliseconds(300) + usual + grace,
    limit: seconds(1) + 4 * usual + pause + grace,
    isBlocked: async () => executor.now() - calledAt >= usual && observer.isBlocked(),
  });
  return operation;
}

async function retry(state: State, request: number): Promise<void> {
  if (executionOf(state).accepted[request]) return;
  let hasEffect = false;
  await untilRepaired(state, async () => {
    // A retry that changed nothing may have met a dead connection, or a lock that will expire.
    for (
      let count = 0;
      !hasEffect && (count < maxRetries || state.flows.mayBeStarting(state.repeat as Operation));
      count++
    ) {
      if (count > 0) await state.flows.executor.controls.sleep(milliseconds(200 * count));
      state.repeat = await state.flows.perform(...sending(state, request));
      hasEffect = (await hasChanged(state)) || isAccepted(state.repeat);
      if (!isError(state.repeat) || state.injected === undefined) break;
    }
    await takeSnapshot(state, 'retry', viewersOf(state), [state.repeat as Operation]);
  });
}

async function untilRepaired(state: State, action: () => Promise<void>): Promise<void> {
  const { executor, recoveryTimeout } = state.flows;
  const staleFor = state.flows.staleFor(state.requests);
  state.deadline ??= executor.now() + (staleFor ?? recoveryTimeout());
  const isDone = (): Promise<boolean> => action().then(() => state.isRepaired?.(executionOf(state)) !== false);
  await executor.until(isDone, state.deadline - executor.now(), Math.max(seconds(1), Math.round((staleFor ?? 0) / 20)));
}

/** Whether any store or provider has changed since the last snapshot or call. */
async function hasChanged(state: State): Promise<boolean> {
  const { observer, profile } = state.flows;
  const changes = await observer.drain();
  state.changes.push(changes);
  const facts = factsOfRows([...changes.stores, ...changes.providers], executionOf(state));
  return facts.some((fact) => !isIgnored(fact, profile));
}

/** The clients that read, each with the outputs that it has seen. Two equal requests may have created two things. */
function viewersOf({ start: { instances }, flows, before, requests, answers, repeat }: State): readonly Instance[] {
  // If an earlier step is sent again, the reads stay with what it created the first time.
  const isNew = ({ action }: Operation): boolean => !flows.earlierExcept(before, []).includes(action);
  const accepted = [repeat, ...answers]
    .filter((one) => one !== undefined)
    .filter(isAccepted)
    .filter(isNew);
  if (isTwice(requests) && accepted.length > 0) return accepted.map((one) => withOutput(instances[0] as Instance, one));
  return instances.map((instance) => accepted.filter(({ key }) => key === instance.key).reduce(withOutput, instance));
}

async function takeSnapshot(
  state: State,
  checkpoint: Checkpoint,
  viewers: readonly Instance[],
  answered: Operation[] = [],
) {
  const { flows, start, changes } = state;
  changes.push(await flows.observer.drain());
  const needsReads = state.isUnread === true && (await flows.observer.hasChangedFiles());
  if (needsReads) for (const { step } of state.requests) flows.shownInRows.delete(step);
  const views: [View, View][] = [];
  for (const viewer of state.isUnread ? [] : viewers) {
    const before = start.views.get(viewer.key) as View;
    views.push([
      before,
      await flows.view(viewer, state.before, { before, known: views.find(([other]) => other === before)?.[1] }),
    ]);
  }
  const [stores, providers] = [changes.flatMap((one) => one.stores), changes.flatMap((one) => one.providers)];
  state.snapshots.set(checkpoint, { checkpoint, stores, providers, views, answered });
}

/** Runs the later steps, and then the whole flow under the same name. That is where a row shows that should have been deleted. */
async function runTheRest(state: State): Promise<void> {
  const { flows, before, requests } = state;
  // Which of two equal requests came first is unknown, so later steps get the output of neither.
  const viewers = [...(isTwice(requests) ? state.start.instances : viewersOf(state))] as [Instance];
  async function perform(steps: readonly string[]): Promise<Operation[]> {
    const answered: Operation[] = [];
    for (const step of steps.slice(0, steps.findLastIndex((other) => !flows.isRead(other)) + 1)) {
      if (flows.isRead(step) && !flows.isUsed(step)) continue;
      const operation = await flows.perform(viewers[0], step);
      viewers[0] = withOutput(viewers[0], operation);
      if (!flows.isRead(step)) answered.push(operation);
    }
    return answered;
  }
  const steps = flows.stepsAround(before);
  const later = steps.slice(steps.indexOf(before)).filter((one) => !requests.some(({ step }) => step === one));
  await takeSnapshot(state, 'later', viewers, await perform(later));
  // To an invariant, a new request under an old name would look like a repeat.
  const counted = flows.executor.application.invariants.flatMap(({ actions }) => actions);
  const answered = await perform(steps.filter((step) => !counted.includes(step)));
  state.snapshots.set('again', { checkpoint: 'again', stores: [], providers: [], views: [], answered });
}

/** A worker has no port that shows that it is back. If it were not, the next point would miss its work. */
async function untilWorking({ flows, start, before: step, requests }: State): Promise<void> {
  const writes = flows.tails.get(step)?.writes;
  if (writes === undefined) return;
  const [instance] = start.isRewound
    ? (await startOf(flows, { before: step, requests, moves: [] })).instances
    : await flows.before(step, 1);
  const operation = await flows.perform(instance as Instance, step);
  if (isAccepted(operation) && (await flows.untilMade(operation, writes, 2 * flows.recoveryTimeout())))
    await flows.untilDone([operation]);
}
