/** Situations in which a coordinator may miscount its workers' answers, or wait too long for them. */

import { percent } from '#harness/core/measure/format';
import { seconds } from '#harness/core/model/define';
import type { JsonObject, Nanos } from '#harness/core/model/types';
import type { ScenarioDefinition } from '../../parts/definition.ts';
import { type Dependency, degrade, requestsTo } from '../../parts/dependency/dependency.ts';
import { transitMargin } from '../../parts/limits.ts';
import { noteOverload } from '../../parts/overload.ts';
import type { Promises } from '../options.ts';
import { quietTime } from '../rules/dispatch.ts';
import { type Coordinator, cachedFor, openCoordinator, queryKeys, queryOf, workersOf } from './coordinator.ts';

interface FanOutScenario extends Omit<ScenarioDefinition<Promises>, 'plan'> {
  readonly shows?: readonly string[];
  steps(coordinator: Coordinator, promises: Promises): Promise<string>;
}

const scenario = ({
  shows = ['deadline', 'withoutOneWorker'],
  steps,
  ...texts
}: FanOutScenario): ScenarioDefinition<Promises> => ({
  ...texts,
  plan: (given) => ({
    duration: seconds(2) + (workersOf(given).length + 1) * (given.promises.deadline + 2 * cachedFor(given)),
    nemeses: ['dependency'],
    shows,
    needsAnswer: () => true,
    steps: async (controls) => steps(await openCoordinator(controls, given), given.promises),
  }),
});

const workersError = scenario({
  name: 'workers-return-errors',
  about: 'Each worker in turn answers HTTP 503, and then closes its connections. At last all of them fail.',
  steps: ({ eachThenAll }) => eachThenAll([{ failure: 'error' }, { failure: 'close' }], 'failed'),
});

const workersHang = scenario({
  name: 'workers-hang',
  about: 'Each worker in turn does not answer until the queries have returned. At last none of them does.',
  steps: ({ eachThenAll }) => eachThenAll([{ failure: 'hang' }], 'hung'),
});

const lateAnswers = scenario({
  name: 'late-answers',
  about:
    'The workers hold their answers to concurrent queries and to any retries, and then send them one worker after another.',
  async steps(coordinator, { deadline }) {
    const { workers, ask, recover, reached, sleep, until, now, vary } = coordinator;
    const shares = [0.3, 0.6, 0.9, vary(0.2, 0.4, 0.5), vary(0.55, 0.7, 0.8)];
    for (const [round, share] of shares.entries()) {
      const since = now();
      const faults = await Promise.all(
        workers.map((worker) => degrade(coordinator, worker, { failure: 'hang-reply' })),
      );
      const answers = ask();
      await until(seconds(5), 'no query reached a worker', () => reached(workers, since)[0]);
      await sleep(share * deadline);
      for (const fault of round % 2 === 1 ? faults.toReversed() : faults) {
        await fault.heal();
        await sleep((0.2 * deadline) / workers.length);
      }
      await answers;
      await recover();
    }
    return `answers were held for at least ${shares.map((share) => percent(share)).join(', ')} of the deadline`;
  },
});

/** More workers in turn would only take longer. */
const mostTurns = 6;
/** The share of the deadline for which a single worker holds its answer. From 1 on, the answer would be late. */
export const heldShare = 0.6;

/** Leaves time within the deadline even if the workers are asked one after another. */
export const slowLatencyMs = (deadline: Nanos, workers: readonly Dependency[]): number =>
  Math.ceil(deadline / (workers.length + 1) / 1e6);

const slowWorkers = scenario({
  name: 'slow-workers',
  about: 'One query runs at a time. All workers are slow, and then each in turn answers last.',
  shows: ['maxConcurrency', 'minConcurrency', 'ordered'],
  async steps(coordinator, { deadline }) {
    const workers = coordinator.reached(coordinator.workers, 0);
    const latencyMs = slowLatencyMs(deadline, workers);
    await askAlone(coordinator, workers.map(holding), deadline / 2);
    await askAlone(
      coordinator,
      workers.map((worker) => ({ ...worker, latencyMs })),
      deadline,
    );
    const turns = workers.slice(0, mostTurns);
    for (const worker of turns) await askAlone(coordinator, [holding(worker)], heldShare * deadline);
    noteOverload(coordinator, 'maxConcurrency', workers.length);
    return `a query met ${workers.length} slow workers, and then ${turns.length} of them were slow alone`;
  },
});

/** By then, the other requests of the query have arrived. */
const failsAfterMs = 80;

const failureAmongSlow = scenario({
  name: 'failure-among-slow',
  about:
    'One query runs at a time. Each worker in turn answers HTTP 503 while the others hold their answers. At last all hold them beyond the deadline.',
  shows: ['failsFast', 'stopsDispatch', 'cancels'],
  async steps(coordinator, { deadline }) {
    const { soFar, reached } = coordinator;
    // With a limit on concurrency, only the first workers are asked while the others hold their answers.
    const askedAt = (worker: Dependency): Nanos => requestsTo(soFar(), worker)[0]?.startedAt ?? 0;
    const workers = reached(coordinator.workers, 0).sort((a, b) => askedAt(a) - askedAt(b));
    const turns = workers.slice(0, mostTurns);
    for (const worker of turns) {
      const others = workers.filter((other) => other !== worker).map(holding);
      const failing = { ...worker, failure: 'error', latencyMs: failsAfterMs };
      await askAlone(coordinator, [failing, ...others], Math.max(0.7 * deadline, 3 * transitMargin));
    }
    await askAlone(coordinator, workers.map(holding), deadline + 3 * transitMargin);
    return `${turns.length} workers failed in turn while the others held their answers`;
  },
});

const unevenWorkers = scenario({
  name: 'uneven-workers',
  about: 'One query runs at a time. Each worker in turn holds its answer, while the others are slow.',
  shows: ['maxConcurrency', 'minConcurrency'],
  async steps(coordinator, { deadline }) {
    const workers = coordinator.reached(coordinator.workers, 0);
    const latencyMs = slowLatencyMs(deadline, workers);
    const turns = workers.slice(0, mostTurns);
    // If all are equally slow, they end together, and one request too many overlaps them only for a moment.
    for (const held of turns) {
      const faults = workers.map((worker) => (worker === held ? holding(worker) : { ...worker, latencyMs }));
      await askAlone(coordinator, faults, heldShare * deadline);
    }
    return `${turns.length} workers held their answers in turn while the others were slow`;
  },
});

export const scenarios = [workersError, workersHang, lateAnswers, slowWorkers, unevenWorkers, failureAmongSlow];

const holding = (worker: Dependency): JsonObject => ({ ...worker, failure: 'hang-reply' });

/** Sends one query during the faults. The pauses around it show which requests are its own. */
export async function askAlone(coordinator: Coordinator, faults: readonly JsonObject[], lasts: Nanos): Promise<void> {
  const { workers, inject, send, sleep, recover, reached, giveUp } = coordinator;
  await sleep(2 * quietTime);
  const active = await Promise.all(faults.map((options) => inject('dependency', options)));
  const answer = send(queryOf(queryKeys[0]));
  await sleep(lasts);
  await Promise.all(active.map((fault) => fault.heal()));
  const { calledAt } = await answer;
  await sleep(2 * quietTime);
  await recover();
  if (reached(workers, calledAt).length === 0)
    giveUp('repeated queries did not reach the workers: turn off any cache, or add its contract');
}
