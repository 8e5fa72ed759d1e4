/** Situations in which a coordinator may miscount its workers' answers, or wait too long for them. */

import { percent } from '../../../harness/core/measure/format.ts';
import { milliseconds, seconds } from '../../../harness/core/model/define.ts';
import type { StepControls } from '../../../harness/core/model/steps.ts';
import type { JsonObject, Nanos, Operation } from '../../../harness/core/model/types.ts';
import type { Given, ScenarioDefinition } from '../parts/definition.ts';
import { type Dependency, degrade, nameOf, promisesOf, requestsTo, stubsOf } from '../parts/dependency.ts';
import { tryOut } from '../parts/try-out.ts';
import { isComplete } from './model.ts';
import type { Promises } from './options.ts';

export const workersOf = ({ service, promises }: Given<Promises>): Dependency[] =>
  promises.workers.flatMap((named) =>
    stubsOf(service, 'workers', named).map(({ host }) => ({ ...named, target: host })),
  );

interface FanOutScenario extends Omit<ScenarioDefinition<Promises>, 'plan'> {
  steps(coordinator: Awaited<ReturnType<typeof openCoordinator>>, promises: Promises): Promise<string>;
}

const scenario = ({ steps, ...texts }: FanOutScenario): ScenarioDefinition<Promises> => ({
  ...texts,
  plan: (given) => ({
    duration: seconds(2) + (workersOf(given).length + 1) * (given.promises.deadline + 2 * cachedFor(given)),
    nemeses: ['dependency'],
    shows: ['deadline', 'withoutOneWorker'],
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
    const { workers, ask, recover, reached, sleep, until, now, vary, isVaried } = coordinator;
    const shares = [0.3, 0.6, 0.9, ...(isVaried ? [vary(0.2, 0.4, 0.5), vary(0.55, 0.7, 0.8)] : [])];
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

export const scenarios = [workersError, workersHang, lateAnswers];

export const cachedFor = ({ service }: Given<Promises>): Nanos =>
  promisesOf<{ readonly ttl?: Nanos }>(service, 'cache')?.ttl ?? 0;

/** Resolves once each query has had its complete result three times. */
async function openCoordinator(controls: StepControls, given: Given<Promises>) {
  const { send, sleep, until, soFar, now, giveUp } = controls;
  const keys = ['key0001', 'key0002'] as const;
  const workers = controls.isVaried ? controls.random.shuffle(workersOf(given)) : workersOf(given);
  const queryOf = (key: string) => ({ action: 'query', key, input: null });
  const ask = () => Promise.all(keys.map((key) => send(queryOf(key))));
  const reached = (some: readonly Dependency[], since: Nanos) =>
    some.filter((worker) => requestsTo(soFar(), worker, since).length > 0);

  /** Waits out open breakers and cached results, so that each fault meets a healthy service. */
  async function recover(): Promise<void> {
    for (const key of keys) {
      await until(
        seconds(30),
        'with healthy workers, no result was complete',
        async () => isComplete(await send(queryOf(key))) || sleep(milliseconds(200)).then(() => false),
      );
    }
    await sleep(cachedFor(given));
  }

  /** Resolves to undefined if none of these workers was asked. */
  async function askWithout(some: readonly Dependency[], options: JsonObject): Promise<Operation[] | undefined> {
    const since = now();
    const faults = await Promise.all(some.map((worker) => degrade(controls, worker, options)));
    const answers = await ask();
    const wasAsked = reached(some, since).length > 0;
    await Promise.all(faults.map((fault) => fault.heal()));
    return wasAsked ? answers : undefined;
  }

  async function eachThenAll(failures: readonly [JsonObject, ...JsonObject[]], verb: string): Promise<string> {
    const asked = new Set<string>();
    for (const worker of reached(workers, 0)) {
      for (const options of failures) {
        if (await askWithout([worker], options)) asked.add(nameOf(worker));
        const healedAt = now();
        await recover();
        // Results may be complete while this worker is still ejected, and the next fault would then make two.
        if (given.promises.withoutOneWorker !== 'complete') continue;
        await until(seconds(30), `${nameOf(worker)} was not asked again`, async () => {
          await sleep(milliseconds(200)).then(recover);
          return reached([worker], healedAt)[0];
        });
      }
    }
    const answers = await askWithout(workers, controls.vary(...failures));
    if (answers === undefined || asked.size === 0)
      return giveUp('repeated queries did not reach the workers: turn off any cache, or add its contract');
    if (answers.every(isComplete))
      giveUp(`results were complete while every worker ${verb}: return \`complete: false\` for a fallback`);
    return `queries reached ${[...asked].join(', ')} while each ${verb} alone, and then all workers ${verb}`;
  }

  await tryOut(controls, () => queryOf(keys[0]));
  for (let round = 0; round < 3; round++) await recover();
  if (reached(workers, 0).length < 2) giveUp('the queries reached fewer than two of `workers`');
  return { ...controls, workers, ask, reached, recover, eachThenAll };
}
