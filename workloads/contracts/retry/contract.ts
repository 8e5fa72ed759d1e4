/** The contract of mechanism M8. */
import { seconds } from '../../../harness/core/model/define.ts';
import type { Contract } from '../../../harness/service/contracts/contract.ts';
import { contractOf } from '../parts/contract.ts';
import type { ContractDefinition } from '../parts/definition.ts';
import { stubsOf } from '../parts/dependency.ts';
import { recover } from '../parts/guarded/recovery.ts';
import { cards } from './cards.ts';
import { model } from './model.ts';
import { type Promises, promises, type RetryOptions } from './options.ts';
import { scenarios } from './scenarios.ts';

/**
 * An endpoint that retries its request to a dependency, for which a stub stands in. Configure short timeouts for the test.
 *
 * Always checked: no call causes more than `attempts` requests, through however many layers. If no failure is retried at all, the
 * result is inconclusive. Jitter and `Retry-After` are not checked, nor are retries from a job queue. Only the first client node is
 * called. If the endpoint also has a breaker, list `circuitBreaker` too.
 *
 * @example
 * retry({
 *   dependency: 'pay.example',
 *   attempts: 3,
 *   client: { call: ({ key, post }) => post('/checkout', { order: key }) },
 * });
 */
export const retry = (options: RetryOptions): Contract => contractOf(definition, options);

export const definition: ContractDefinition<Promises> = {
  mechanism: 'retry',
  promises,
  operations: { call: {} },
  timeout: ({ deadline = seconds(6) }) => deadline + seconds(4),
  validate: ({ service, promises: { dependency } }) => void stubsOf(service, 'dependency', dependency),
  model,
  recover,
  patterns: [
    { ...cards.retryStorm, symptoms: ['retry-storm', 'early-retry', 'needless-retry', 'double-effect'], scenarios },
  ],
  skeleton: {
    fields: `stubs: { 'pay.example': { as: 'sink' } },
implements: retry({
  dependency: 'pay.example',
  attempts: 3, // including the first
  // retriesOn: ['5xx', 'disconnect', 'timeout'],
  // backoff: '100ms',
  // deadline: '2s',
  client: {
    call: ({ key, post }) => post('/checkout', { order: key }),
  },
}),`,
  },
};
