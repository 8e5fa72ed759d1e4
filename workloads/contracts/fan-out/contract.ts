/** The contract of mechanism M4. */
import { z } from 'zod';
import { seconds } from '#harness/core/model/define';
import type { History } from '#harness/core/model/types';
import type { Contract } from '#harness/service/contracts/contract';
import { mistake } from '#harness/service/mistakes';
import { contractOf, type WithOptionalClient, type WithProgram } from '../parts/contract.ts';
import type { Candidate, ContractDefinition, Given } from '../parts/definition.ts';
import { isOk } from '../parts/history.ts';
import { cards } from './cards.ts';
import { generated } from './generated.ts';
import { isComplete, model } from './model.ts';
import { type FanOutOptions, type Promises, promises } from './options.ts';
import { recover } from './recovery.ts';
import { workersOf } from './scenarios/coordinator.ts';
import { scenarios } from './scenarios/scripts.ts';

/**
 * A service that sends each query to several stubs and combines their answers. Give the workers different answers, so that a missing or
 * repeated one changes the result.
 *
 * Always checked: a result that is called complete equals the result of the same query without faults, apart from the order of lists.
 * A query may fail as a whole. A partial result is checked only with `additive`. A result that is wrong even without faults goes unnoticed.
 *
 * @example
 * fanOut({
 *   workers: 'shard',
 *   deadline: '1s',
 *   client: { query: async ({ key, get }) => ({ result: await get(`/search?q=${key}`), complete: true }) },
 * });
 */
export const fanOut = (options: WithProgram<WithOptionalClient<FanOutOptions>>): Contract =>
  contractOf(definition, options);

const answer = z
  .object({ result: z.json().optional(), complete: z.boolean() })
  .refine(({ result, complete }) => !complete || result !== undefined, { path: ['result'] })
  .describe('`{ result, complete }`, with any JSON and a boolean');

export const definition: ContractDefinition<Promises> = {
  mechanism: 'fan-out',
  module: { dependencies: ({ workers }) => workers },
  promises,
  operations: { query: { isRead: true, returns: answer } },
  timeout: ({ deadline }) => seconds(3) + 2 * deadline,
  validate(given) {
    if (workersOf(given).length < 2)
      throw mistake(
        '`fanOut` has only one stub as `workers`.',
        'Give the stub `replicas`, or list several stubs or routes.',
      );
    const { failsFast, withoutOneWorker, minConcurrency = 0, maxConcurrency = minConcurrency } = given.promises;
    if (failsFast && withoutOneWorker !== undefined)
      throw mistake('`fanOut` has both `failsFast` and `withoutOneWorker`.', 'Remove one of them.');
    if (minConcurrency > maxConcurrency)
      throw mistake('`fanOut` has a `minConcurrency` above its `maxConcurrency`.', 'Lower or remove it.');
  },
  model,
  candidates,
  recover,
  patterns: [
    {
      ...cards.partialResults,
      symptoms: [
        'wrong-aggregate',
        'late-answer',
        'missing-result',
        'reordered-result',
        'too-many-requests',
        'late-request',
        'leftover-request',
      ],
      scenarios,
    },
    { ...cards.dispatch, notCheckable: "it needs the exact times of the coordinator's timers" },
    generated,
  ],
  skeleton: {
    fields: `stubs: { shard: { as: 'backend', replicas: 3 } }, // shard-1, shard-2 and shard-3
implements: fanOut({
  workers: 'shard',
  deadline: '1s',
  minConcurrency: 3, // all workers are asked at once
  maxConcurrency: 3,
  ordered: true, // unless results are listed as they arrive
  // withoutOneWorker: 'partial', // or 'complete', if another worker takes over
  // failsFast: true, stopsDispatch: true, cancels: true, // if the first error ends the query
  client: {
    async query({ key, get }) {
      const { hits, partial } = await get<{ hits: unknown[]; partial?: boolean }>(\`/search?q=\${key}\`);
      return { result: hits, complete: !partial };
    },
  },
}),`,
  },
};

function candidates(given: Given<Promises>, { operations }: History): Candidate[] {
  const hasPartial = operations.some((query) => isOk(query) && !isComplete(query));
  return [
    { promise: 'withoutOneWorker', value: 'partial' },
    {
      promise: 'minConcurrency',
      value: given.promises.maxConcurrency ?? workersOf(given).length,
      isUsual: given.promises.maxConcurrency !== undefined,
    },
    { promise: 'ordered', value: true, isUsual: true },
    ...['failsFast', 'stopsDispatch', 'cancels'].map((promise) => ({ promise, value: true })),
    ...(hasPartial ? [{ promise: 'additive', value: true, rule: 'aggregate' }] : []),
  ];
}
