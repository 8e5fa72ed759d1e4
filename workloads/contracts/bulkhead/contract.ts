/** The contract of mechanism M10. */

import type { Contract } from '#harness/service/contracts/contract';
import { mistake } from '#harness/service/mistakes';
import { contractOf, type WithOptionalClient, type WithProgram } from '../parts/contract.ts';
import type { ContractDefinition, Given } from '../parts/definition.ts';
import { stubsOf } from '../parts/dependency/dependency.ts';
import { recover } from '../parts/guarded/recovery.ts';
import { arrivalTimeOf } from '../parts/guarded/scenario.ts';
import { simulatedWait } from '../parts/guarded/waiting.ts';
import { requireNeeds } from '../parts/validation.ts';
import { cards } from './cards.ts';
import { generated } from './generated.ts';
import { candidates, model, onlyGuard, timedPool } from './model.ts';
import { type BulkheadOptions, type Promises, promises } from './options.ts';
import { scenarios } from './scenarios/scripts.ts';

/**
 * An endpoint with a fixed limit on its concurrent requests to a dependency, for which a stub stands in.
 *
 * Always checked: the dependency never has more than `concurrency` requests open, and the whole pool is available again after errors,
 * rejections and timeouts of up to 5 s, or 2 minutes in the simulator. For a longer one, give `requestTimeout`.
 * A request is open until it is answered or its connection is closed, so a timeout must cancel it. A limit that
 * adapts to latency does not fit. Only the first client node is called. If the endpoint also has retries or a breaker, list them too.
 * If the service passes `key` on to the dependency, it is also checked that only a full pool rejects a call, and that a served
 * request is not sent again. `minWait` and `fifo` need the key too.
 *
 * @example
 * bulkhead({
 *   dependency: 'pay.example',
 *   concurrency: 4,
 *   client: {
 *     call: ({ key, post }) => post('/checkout', { order: key }),
 *     callOther: ({ get }) => get('/products'),
 *   },
 * });
 */
export const bulkhead = (options: WithProgram<WithOptionalClient<BulkheadOptions>>): Contract =>
  contractOf(definition, options);

export const definition: ContractDefinition<Promises> = {
  mechanism: 'bulkhead',
  module: { dependencies: ({ dependency }) => [dependency] },
  promises,
  operations: { call: {}, callAndCancel: { isOptional: true, cancelAfterMs: Number }, callOther: { isOptional: true } },
  timeout: ({ concurrency, maxWait = 0, requestTimeout = 0 }) =>
    2 * arrivalTimeOf(concurrency) + 2 * maxWait + requestTimeout,
  simulatedWait,
  validate,
  model,
  candidates,
  recover,
  patterns: [
    {
      ...cards.exhaustion,
      symptoms: ['over-capacity', 'spread-failure', 'leaked-permits', 'long-queue', 'late-answer'],
      scenarios,
    },
    generated,
  ],
  skeleton: {
    fields: `stubs: { 'pay.example': { as: 'sink' } },
implements: bulkhead({
  dependency: 'pay.example',
  concurrency: 4,
  admitsWithin: '100ms',
  // requestTimeout: '10s',
  // queue: 0,
  // maxWait: '500ms',
  // minWait: '500ms',
  // fifo: true,
  client: {
    call: ({ key, post }) => post('/checkout', { order: key }),
    callOther: ({ get }) => get('/products'), // must work while the pool is full
  },
}),`,
  },
};

function validate(given: Given<Promises>): void {
  const { dependency, minWait = 0, maxWait = minWait } = given.promises;
  stubsOf(given.service, 'dependency', dependency);
  const both = [onlyGuard, timedPool];
  requireNeeds('bulkhead', given, { maxWait: [timedPool], minWait: both, admitsWithin: both, fifo: both });
  if (minWait > maxWait) throw mistake('`bulkhead` has a `minWait` above its `maxWait`.', 'Lower or remove it.');
}
