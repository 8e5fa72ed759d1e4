/** The contract of mechanism M8. */
import { seconds } from '#harness/core/model/define';
import type { Contract } from '#harness/service/contracts/contract';
import { contractOf, type WithOptionalClient, type WithProgram } from '../parts/contract.ts';
import { type ContractDefinition, needsPromise } from '../parts/definition.ts';
import { stubsOf } from '../parts/dependency/dependency.ts';
import { recover } from '../parts/guarded/recovery.ts';
import { simulatedWait } from '../parts/guarded/waiting.ts';
import { requireNeeds } from '../parts/validation.ts';
import { cards } from './cards.ts';
import { generated } from './generated.ts';
import { candidates, model } from './model.ts';
import { type Promises, promises, type RetryOptions } from './options.ts';
import { independentCalls } from './rules/decisions.ts';
import { scenarios } from './scenarios/scripts.ts';

/**
 * An endpoint that retries its request to a dependency, for which a stub stands in. On containers, configure short timeouts and pauses.
 *
 * Always checked: no call causes more than `attempts` requests, through however many layers, and a retry that is served ends its call
 * with success. If no failure is retried at all, the result is inconclusive. Calls that overlap are told apart only if the service
 * passes `key` on to the dependency. Retries from a job queue are not checked. Only the first client node is called. If the endpoint
 * also has a breaker, list `circuitBreaker` too.
 *
 * @example
 * retry({
 *   dependency: 'pay.example',
 *   attempts: 3,
 *   client: { call: ({ key, post }) => post('/checkout', { order: key }) },
 * });
 */
export const retry = (options: WithProgram<WithOptionalClient<RetryOptions>>): Contract =>
  contractOf(definition, options);

export const definition: ContractDefinition<Promises> = {
  mechanism: 'retry',
  module: { dependencies: ({ dependency }) => [dependency] },
  promises,
  operations: { call: {}, callAndCancel: { isOptional: true, cancelAfterMs: Number } },
  timeout: ({ attempts, delays, maxBackoff = delays?.at(-1)?.most ?? 0, maxRetryAfter = 0, deadline }) =>
    seconds(4) + (deadline ?? seconds(6) + (attempts - 1) * maxBackoff + maxRetryAfter),
  simulatedWait,
  validate(given) {
    stubsOf(given.service, 'dependency', given.promises.dependency);
    requireNeeds('retry', given, {
      usesAllAttempts: [independentCalls],
      maxRetryAfter: [needsPromise('retryAfter', 'honored', 'seconds')],
    });
  },
  model,
  candidates,
  recover,
  patterns: [
    {
      ...cards.retryStorm,
      symptoms: ['retry-storm', 'early-retry', 'needless-retry', 'double-effect', 'missing-jitter'],
      scenarios,
    },
    generated,
  ],
  skeleton: {
    fields: `stubs: { 'pay.example': { as: 'sink' } },
implements: retry({
  dependency: 'pay.example',
  attempts: 3, // including the first
  usesAllAttempts: true,
  sameRequest: true,
  retriesOn: ['5xx', 'disconnect'], // and '429', 'timeout'
  skipsClientErrors: true,
  givesUpWithin: '100ms',
  // retryAfter: 'honored', // or 'ignored'
  // delays: ['100ms', '200ms'], // or backoff, maxBackoff and jitter
  // deadline: '2s',
  client: {
    call: ({ key, post }) => post('/checkout', { order: key }),
  },
}),`,
  },
};
