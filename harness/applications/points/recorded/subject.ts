/** Records a suite, and says which of its requests and pairs to try. */

import { isCacheFill, isWrite } from '#harness/core/calls/effects';
import type { PointSelection } from '#harness/core/test/points';
import { HarnessError } from '#harness/core/util/errors';
import { memoized } from '#harness/core/util/memoized';
import type { Observer } from '../../changes/observer.ts';
import { outsideStores } from '../../changes/outside.ts';
import { isWrite as asksToWrite } from '../../record/capture/exchange.ts';
import type { Suite } from '../../record/command/suite.ts';
import { suggestsLogin } from '../../record/plan/hints.ts';
import { statementOf } from '../calls/traffic.ts';
import { factsOfRows } from '../check/facts.ts';
import type { Executor } from '../execute/executor.ts';
import type { FlowRunner } from '../execute/flows.ts';
import { Baselines } from '../learn/baselines.ts';
import { learnIdleChanges } from '../learn/flows.ts';
import { callsAsFirst, earlyPoints, latePoints, noteUnstaged, type PairContext, pointsOf } from '../learn/pairs.ts';
import type { FlowPoint, StepProfile } from '../model.ts';
import { rankOfPair, updatedIn } from '../plan/order.ts';
import type { Pair } from '../plan/races.ts';
import { type Phase, type Points, type Subject, stepPoints, type Task, wantedBy } from '../subject.ts';
import { accountOfSuite } from './account.ts';
import { capture } from './capture.ts';
import { hasPassword } from './fields.ts';
import { limitPoints, lowersNumber } from './limits.ts';
import type { Recorded } from './model.ts';
import { preparationsOf } from './preparations.ts';
import { RecordedRewinding } from './restore/rewinding.ts';
import { recordingOf } from './roles.ts';
import { RecordedRunner } from './runner.ts';
import { shapesNamed, withCurrentPair, withCurrentShapes } from './selection.ts';
import { touchedByReads } from './touches.ts';
import { postedReadsAmong, whyNotReadOnly } from './unseen-writes.ts';

const failedSuite =
  'the suite failed, so it may not have sent all of its requests. The stack starts with empty volumes: see the output of the suite, and fix it or add --allow-suite-failure';
const lockedOut =
  'most writes get HTTP 401 in a replay, and no recorded request gives their token. Let the suite log in over HTTP, or use a token that outlasts the run';

/** @throws HarnessError if a replay could reach a store outside the run, or --action names no request */
export async function learnSuite(executor: Executor, observer: Observer, selection: PointSelection): Promise<Subject> {
  refuseOutsideStores(executor);
  const captured = await capture(executor, observer, executor.application.suite as Suite);
  const flows = new RecordedRunner(executor, observer, recordingOf(captured));
  const rewinding = new RecordedRewinding(flows, captured.pause);
  flows.rewinding = rewinding;
  await observer.drain();
  await learnIdleChanges(flows, captured.pause);
  for (const column of touchedByReads(flows.requests, flows.originOf([]))) flows.profile.ignored.set(column, 'time');

  const baselines = new Baselines(flows);
  const reads = flows.requests.filter(({ exchange, role }) => role === 'read' || !asksToWrite(exchange));
  const routine = new Set(reads.flatMap(({ calls }) => calls.filter(isWrite).map(statementOf)));
  const examples = flows.neighbours.examples();
  const pairs = flows.neighbours.pairs();
  const currentId = (id: string): string => withCurrentPair(id, pairs) ?? withCurrentShapes(id, flows.requests);
  const isWanted = wantedBy({
    named: (selection.named ?? []).map(currentId),
    actions: shapesNamed(selection, examples),
  });

  /**
   * Returns a task that plans the points of these requests in `phase`. Except in the phase `limits`, a second task
   * tries again at the end, in case a request replays only after a restart.
   */
  function tasksOf(
    phase: Phase,
    requests: readonly Recorded[],
    plan: (context: PairContext) => Points,
  ): readonly Task[] {
    let isDone = !requests.some(({ step }) => isWanted(step));
    async function attempt(mayRestart: boolean): Points {
      if (isDone) return [];
      rewinding.mayRestart ||= mayRestart;
      const steps: StepProfile[] = [];
      for (const request of requests) {
        // A request that lost to the first one does the same work if it wins.
        const profile =
          request.role !== 'write'
            ? asWinner(flows, steps[0] as StepProfile, request)
            : await rewinding.profileOf(request);
        if (profile === undefined) return [];
        steps.push(profile);
      }
      const points = await plan({ baselines, steps, isWanted });
      isDone = true;
      return points;
    }
    if (phase === 'limits') return [{ phase, plan: () => attempt(true) }];
    return [
      { phase, plan: () => attempt(false) },
      { phase: 'restarts', plan: () => attempt(true), isDone: () => isDone },
    ];
  }

  const pairIn = ({ steps: [a, b = a] }: PairContext): Pair => ({ steps: [a as StepProfile, b as StepProfile] });
  const early = likeliestFirst(flows, routine, [...examples.map((one) => [one]), ...pairs]);
  const late = pairs.filter(([, b]) => b.role === 'write');
  const limited = examples.filter(({ step, exchange }) => !hasPassword(exchange) && isWanted(step, '/at-limit'));
  const checks = postedReadsAmong(flows.requests)
    .filter(({ step }) => isWanted(step))
    .map((request) => checkOfRead(flows, rewinding, request));
  const isFailureUnexpected = captured.end.hasFailed && selection.allowSuiteFailure !== true;
  return {
    baselines,
    currentId,
    routine,
    steps: () => [...rewinding.replayed.values()].map(({ profile }) => profile),
    races: [
      ...early.flatMap((requests) =>
        tasksOf('pairs', requests, (context) => preparedPoints(flows, context, pairIn(context))),
      ),
      ...examples.flatMap((write) => tasksOf('variants', [write], (context) => cachePoints(flows, context))),
      ...late.flatMap((pair) => tasksOf('variants', pair, (context) => latePoints(context, pairIn(context)))),
      // A rewind brings the stock back, so the likely limits need not wait until the end.
      ...limited.flatMap((write) =>
        tasksOf(lowersNumber(flows, write) ? 'variants' : 'limits', [write], (context) =>
          limitPoints(flows, rewinding, context),
        ),
      ),
      ...checks,
    ],
    faults: [
      ...examples.flatMap((write) =>
        tasksOf('faults', [write], async ({ steps }) => stepPoints(executor, steps[0] as StepProfile)),
      ),
      ...checks,
    ],
    doubts: () => [
      ...(isFailureUnexpected ? [failedSuite] : []),
      ...(examples.length === 0 ? [whyNoWrite(observer)] : []),
      ...(isMostlyLockedOut(examples, rewinding) ? [lockedOut] : []),
    ],
    account: (planned) => accountOfSuite(flows, rewinding, planned, { ...captured, isFailureUnexpected }),
  };
}

/** Returns the task that checks whether a POST only reads. `races` and `all-or-nothing` share it, and it runs once. */
function checkOfRead(flows: RecordedRunner, rewinding: RecordedRewinding, request: Recorded): Task {
  let isDone = false;
  async function plan(): Points {
    if (isDone) return [];
    const method = rewinding.usualMethod;
    const reason = await rewinding.repairs.withRetry(method, () => whyNotReadOnly(flows, request, method));
    if (reason !== undefined) rewinding.reasons.set(request.step, reason);
    isDone = true;
    return [];
  }
  return { phase: 'limits', plan, isDone: () => isDone };
}

function isMostlyLockedOut(writes: readonly Recorded[], { repairs, reasons }: RecordedRewinding): boolean {
  const denied = writes.filter(({ step }) => repairs.lockedOut.has(step) && reasons.has(step));
  return denied.length > writes.length / 2;
}

function refuseOutsideStores({ controls }: Executor): void {
  const [store] = outsideStores(controls.connect());
  if (store === undefined) return;
  throw new HarnessError({
    code: 'bad-usage',
    message: `The application uses a store outside the run (${store}), where each replay would repeat its effects.`,
    hint: 'Add that store to the Compose file.',
  });
}

function whyNoWrite(observer: Observer): string {
  const unrecorded =
    'If the tests call the application in their own process or start it on the host, let them send HTTP to BASE_URL instead';
  const gaps = observer.gaps().join(', ');
  return `no successful request of the suite wrote to PostgreSQL, MySQL, MariaDB, MongoDB, Redis or a stub${gaps && `. Not observed: ${gaps}`}. ${unrecorded}`;
}

function asWinner({ tails, latencies }: FlowRunner, winner: StepProfile, { step }: Recorded): StepProfile {
  const tail = tails.get(winner.step);
  if (tail !== undefined) tails.set(step, tail);
  latencies.set(step, latencies.get(winner.step) ?? 0);
  return { ...winner, step };
}

type Group = readonly Recorded[];

function likeliestFirst(flows: FlowRunner, routine: ReadonlySet<string>, groups: readonly Group[]): readonly Group[] {
  const racerOf = memoized(({ calls, changes, exchange }: Recorded) => ({
    calls:
      suggestsLogin(exchange) && hasPassword(exchange) ? [] : calls.filter((call) => !routine.has(statementOf(call))),
    updated: updatedIn(factsOfRows(changes, flows.originOf([]))),
  }));
  const rankOf = memoized(([a, b = a]: Group): number =>
    // The suite has shown that only one of the two may win.
    b?.role !== 'write' ? 0 : rankOfPair(racerOf(a as Recorded), racerOf(b as Recorded)),
  );
  return groups.toSorted((a, b) => rankOf(a) - rankOf(b));
}

/**
 * Returns the points of a pair. If other requests must prepare the second request, they may change what the first
 * request does, so its calls are learned again.
 */
async function preparedPoints(flows: RecordedRunner, context: PairContext, pair: Pair): Points {
  const [a, b] = pair.steps;
  const preparations = preparationsOf(flows.requests, flows.requestOf(a.step), flows.requestOf(b.step));
  if (preparations.length === 0) return earlyPoints(context, pair);
  const calls = await callsAsFirst(context, pair, 0);
  return typeof calls === 'string' ? [] : earlyPoints(context, { steps: [{ ...a, calls }, b] });
}

/** Races the write with each of its reads that filled a cache in Redis. */
async function cachePoints(flows: RecordedRunner, context: PairContext): Points {
  const [write] = context.steps as [StepProfile];
  const points: FlowPoint[] = [];
  for (const { step, route, role, calls } of flows.stepsAround(write.step).map(flows.requestOf)) {
    if (role !== 'read' || !calls.some((call) => isCacheFill(call, calls))) continue;
    const read: StepProfile = {
      step,
      calls: [],
      operation: write.operation,
      tables: new Set(),
      like: `suite.${route}`,
    };
    const pair: Pair = { steps: [write, read], variant: { name: 'cold', before: write.step, setup: {} } };
    const found = await pointsOf(context, pair, 1);
    points.push(...(typeof found === 'string' ? noteUnstaged(context, pair, `${found} if it goes first`) : found));
  }
  return points;
}
