/** The contract of mechanism M10. */
import { seconds } from '../../../harness/core/model/define.ts';
import type { Contract } from '../../../harness/service/contracts/contract.ts';
import { contractOf } from '../parts/contract.ts';
import type { ContractDefinition } from '../parts/definition.ts';
import { stubsOf } from '../parts/dependency.ts';
import { recover } from '../parts/guarded/recovery.ts';
import { cards } from './cards.ts';
import { model } from './model.ts';
import { type BulkheadOptions, type Promises, promises } from './options.ts';
import { scenarios } from './scenarios.ts';

/**
 * An endpoint with a fixed limit on its concurrent requests to a dependency, for which a stub stands in.
 *
 * Always checked: the dependency never has more than `concurrency` requests open, and the whole pool is available again after errors,
 * timeouts and rejections. A request is open until it is answered or its connection is closed, so a timeout must cancel it. A limit that
 * adapts to latency does not fit. Only the first client node is called. If the endpoint also has retries or a breaker, list them too.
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
export const bulkhead = (options: BulkheadOptions): Contract => contractOf(definition, options);

export const definition: ContractDefinition<Promises> = {
  mechanism: 'bulkhead',
  promises,
  operations: { call: {}, callOther: { isOptional: true } },
  timeout: ({ maxWait = 0 }) => seconds(6) + 2 * maxWait,
  validate: ({ service, promises: { dependency } }) => void stubsOf(service, 'dependency', dependency),
  model,
  recover,
  patterns: [
    {
      ...cards.exhaustion,
      symptoms: ['over-capacity', 'spread-failure', 'leaked-permits', 'long-queue', 'late-answer'],
      scenarios,
    },
  ],
  skeleton: {
    fields: `stubs: { 'pay.example': { as: 'sink' } },
implements: bulkhead({
  dependency: 'pay.example',
  concurrency: 4,
  // queue: 0,
  // maxWait: '500ms',
  client: {
    call: ({ key, post }) => post('/checkout', { order: key }),
    callOther: ({ get }) => get('/products'), // must work while the pool is full
  },
}),`,
  },
};
