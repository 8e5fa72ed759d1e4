/** What follows the load: retry unknown requests, wait for the invariants to hold, watch for late effects, and read once more. */
import type { Generator } from '../../core/generators/generator.ts';
import { nothing, phases, timeLimit } from '../../core/generators/generators.ts';
import { any } from '../../core/generators/generators-by-thread.ts';
import { injectedFaults } from '../../core/measure/phases.ts';
import { milliseconds, seconds } from '../../core/model/define.ts';
import type { Completion, History, Nanos } from '../../core/model/types.ts';
import { defaultWithin, type Invariant } from '../invariants/invariant.ts';
import { pastOf } from '../invariants/past.ts';
import { isSettled, isViolated, readingsOf, readOf } from '../invariants/readings.ts';
import { poll } from './poll.ts';
import { isWorthRetrying } from './requests.ts';
import type { Application } from './workload.ts';

export const pause = milliseconds(250);
/** How long a request or a read is retried at the end of the run. */
export const retryLimit = seconds(20);
/** The number of pauses between the reads that watch for late effects. */
const watchSteps = 12;

export const isOk = ({ type }: Completion): boolean => type === 'ok';
/** Creates the generator only when its turn comes, so that it can depend on the history. */
const lazy = (create: (now: Nanos) => Generator): Generator => ({
  next: (context) => create(context.now).next(context),
});

/** How long to watch for late effects: the longest deadline of any invariant. */
export function watchTimeOf(invariants: readonly Invariant[]): Nanos {
  const timed = invariants.filter(({ eventually, isWithinGiven }) => eventually !== undefined || isWithinGiven);
  // A short deadline of a plain `eventually` says nothing about how late a duplicate can come.
  const isCovered = timed.some(({ always }) => always) || !invariants.some(({ always, read }) => always && read);
  return Math.max(isCovered ? 0 : defaultWithin, ...timed.map(({ within }) => within));
}

export const finalTimeoutOf = ({ invariants }: Application): Nanos => 3 * retryLimit + 2 * watchTimeOf(invariants);

export function finalPhase({ actions, invariants: all }: Application, soFar: () => History): Generator {
  const invariants = all.filter(({ read }) => read !== undefined);
  const holds = (invariant: Invariant): boolean => isSettled(invariant, soFar().operations);
  const hasFailed = (): boolean => invariants.some((invariant) => isViolated(invariant, soFar().operations));
  const readEach = (isDone: (invariant: Invariant) => boolean): Generator =>
    any(
      ...invariants.map((invariant) =>
        poll(readOf(invariant), {
          pause,
          within: invariant.eventually === undefined ? retryLimit : invariant.within,
          isDone: (completion) => isOk(completion) && isDone(invariant),
        }),
      ),
    );
  const watch = (within: Nanos): Generator => {
    if (within <= 0 || hasFailed() || !mayHaveLateEffects(invariants, soFar())) return nothing;
    const polling = { pause: Math.max(pause, Math.ceil(within / watchSteps)), within, isDone: hasFailed };
    return any(...invariants.map((invariant) => poll(readOf(invariant), polling)));
  };
  const afterSettling = (now: Nanos, start: Nanos): Generator => {
    // One that held and no longer does gets its time again, because a background job may be in progress.
    const overdue = invariants.filter((invariant) => !holds(invariant));
    const isDecided = (invariant: Invariant): boolean => overdue.includes(invariant) || holds(invariant);
    const watchTime = Math.min(watchTimeOf(all), soFar().header.script?.watch ?? Number.POSITIVE_INFINITY);
    return phases(watch(start + watchTime - now), readEach(isDecided));
  };
  return phases(
    timeLimit(
      retryLimit,
      lazy(() => retryUnknown(actions, soFar())),
    ),
    lazy((start) =>
      phases(
        readEach(holds),
        lazy((now) => afterSettling(now, start)),
      ),
    ),
  );
}

/** A caller retries until it knows the outcome. That also makes the invariants strict for these requests. */
function retryUnknown(actions: Application['actions'], { operations }: History): Generator {
  const past = pastOf(operations);
  const open = [...actions]
    .flatMap(([name, { idempotent }]) => (idempotent === true ? past.requests(name) : []))
    .filter(({ outcome }) => outcome === 'unknown');
  const isDone = (completion: Completion): boolean => !isWorthRetrying(completion);
  return any(
    ...open.map(({ action, key, operations: [first] }) =>
      poll({ action, key, input: first?.input ?? null }, { pause, within: seconds(5), isDone }),
    ),
  );
}

/** Real time is expensive, so containers are watched only if something suggests work that outlasts its request. */
function mayHaveLateEffects(invariants: readonly Invariant[], history: History): boolean {
  const { header, operations, calls = [] } = history;
  if (header.world === 'sim' || invariants.some(({ isWithinGiven }) => isWithinGiven)) return true;
  if (invariants.every(({ always }) => always === undefined)) return false;
  const called = new Set([...operations.map(({ node }) => node), ...calls.map(({ to }) => to)]);
  const hasWorker =
    calls.length === 0 ? header.nodes.length > called.size : calls.some(({ from }) => !called.has(from));
  const hasLagged = (invariant: Invariant): boolean => {
    const readings = readingsOf(invariant, operations);
    return (
      readings.some((reading) => reading.breaches('eventually').length > 0) ||
      invariant.account?.(readings, pastOf(operations), false).doubt !== undefined
    );
  };
  return (
    hasWorker ||
    injectedFaults(history).length > 0 ||
    operations.some(({ completion }) => completion.type === 'info' || completion.notes?.deferred) ||
    invariants.some(hasLagged)
  );
}
