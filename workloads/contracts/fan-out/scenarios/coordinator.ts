/** What all fan-out scenarios share: queries whose complete results are known. */

import { milliseconds, seconds } from '#harness/core/model/define';
import type { StepControls } from '#harness/core/model/steps';
import type { Invocation, JsonObject, Nanos, Operation } from '#harness/core/model/types';
import type { Given } from '../../parts/definition.ts';
import {
  type Dependency,
  degrade,
  nameOf,
  promisesOf,
  requestsTo,
  stubsOf,
} from '../../parts/dependency/dependency.ts';
import { tryOut } from '../../parts/try-out.ts';
import { isComplete } from '../model.ts';
import type { Promises } from '../options.ts';

export interface Coordinator extends StepControls {
  readonly workers: readonly Dependency[];
  /** Sends all queries at once. */
  ask(): Promise<Operation[]>;
  /** Those of the workers that got a request. */
  reached(some: readonly Dependency[], since: Nanos): Dependency[];
  recover(): Promise<void>;
  eachThenAll(failures: readonly [JsonObject, ...JsonObject[]], verb: string): Promise<string>;
}

export const queryKeys = ['key0001', 'key0002'] as const;

export const queryOf = (key: string): Invocation => ({ action: 'query', key, input: null });

export const workersOf = ({ service, promises }: Given<Promises>): Dependency[] =>
  promises.workers.flatMap((named) =>
    stubsOf(service, 'workers', named).map(({ host }) => ({ ...named, target: host })),
  );

export const cachedFor = ({ service }: Given<Promises>): Nanos =>
  promisesOf<{ readonly ttl?: Nanos }>(service, 'cache')?.ttl ?? 0;

/** Resolves once each query has had its complete result three times. */
export async function openCoordinator(controls: StepControls, given: Given<Promises>): Promise<Coordinator> {
  const { send, sleep, until, soFar, now, giveUp } = controls;
  const workers = controls.random.shuffle(workersOf(given));
  const ask = () => Promise.all(queryKeys.map((key) => send(queryOf(key))));
  const reached = (some: readonly Dependency[], since: Nanos) =>
    some.filter((worker) => requestsTo(soFar(), worker, since).length > 0);

  /** Waits out open breakers and cached results, so that each fault meets a healthy service. */
  async function recover(): Promise<void> {
    for (const key of queryKeys) {
      await until(seconds(30), 'with healthy workers, no result was complete', async () => {
        const query = await send(queryOf(key));
        if (isComplete(query)) return true;
        return sleep(milliseconds(200)).then(() => false);
      });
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
        const results = await askWithout([worker], options);
        if (results !== undefined) asked.add(nameOf(worker));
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

  await tryOut(controls, () => queryOf(queryKeys[0]));
  for (let round = 0; round < 3; round++) await recover();
  if (reached(workers, 0).length < 2) giveUp('the queries reached fewer than two of `workers`');
  return { ...controls, workers, ask, reached, recover, eachThenAll };
}
