/** The contract of mechanism M9. */
import { seconds } from '#harness/core/model/define';
import type { Contract } from '#harness/service/contracts/contract';
import { mistake } from '#harness/service/mistakes';
import { contractOf, type WithOptionalClient, type WithProgram } from '../parts/contract.ts';
import type { ContractDefinition, Given } from '../parts/definition.ts';
import { stubsOf } from '../parts/dependency/dependency.ts';
import { recover } from '../parts/guarded/recovery.ts';
import { simulatedWait } from '../parts/guarded/waiting.ts';
import { cards } from './cards.ts';
import { generated } from './generated.ts';
import { candidates, model } from './model.ts';
import { type CircuitBreakerOptions, type Promises, promises } from './options.ts';
import { halfOpenScenarios } from './scenarios/half-open.ts';
import { scenarios } from './scenarios/scripts.ts';

/**
 * An endpoint that stops calling a failing dependency, for which a stub stands in. A call counts as rejected if it does not reach the
 * stub, so a fallback may answer 200. On containers, configure a short `resetTimeout`, `window` and request timeout.
 *
 * Always checked: the circuit stays closed below its threshold, opens at it, stays open for `resetTimeout`, and then admits a call.
 * A served request with the call's `key` is not sent again, unless the service lists `retry`.
 * The circuit recovers however its trials end: slowly, with an error that does not count, or canceled.
 * Libraries differ in when a trial closes the circuit, and in what a slow call does to it: see `closesAfter` and `ignoresLateSuccess`.
 * Retries may be inside or outside the breaker. A window of time may restart at any moment, so twice the threshold may pass there.
 * Thresholds for slow calls are not checked. Only the first client node is called, and it must have one circuit, not one per worker.
 *
 * @example
 * circuitBreaker({
 *   dependency: 'pay.example',
 *   opensOn: ['5xx', 'timeout'],
 *   failures: 5,
 *   resetTimeout: '2s',
 *   client: { call: ({ key, post }) => post('/checkout', { order: key }) },
 * });
 */
export const circuitBreaker = (options: WithProgram<WithOptionalClient<CircuitBreakerOptions>>): Contract =>
  contractOf(definition, options);

export const definition: ContractDefinition<Promises> = {
  mechanism: 'circuit-breaker',
  module: { dependencies: ({ dependency }) => [dependency] },
  promises,
  operations: { call: {}, callAndCancel: { isOptional: true, cancelAfterMs: Number }, callOther: { isOptional: true } },
  timeout: () => seconds(10),
  simulatedWait,
  validate,
  model,
  candidates,
  recover,
  patterns: [
    {
      ...cards.falsePositives,
      symptoms: ['false-positive', 'stuck-open', 'half-open-herd', 'spread-failure'],
      scenarios: [...scenarios, ...halfOpenScenarios],
    },
    generated,
  ],
  skeleton: {
    fields: `stubs: { 'pay.example': { as: 'sink' } },
implements: circuitBreaker({
  dependency: 'pay.example',
  opensOn: ['5xx', 'disconnect'], // and 'timeout'
  failures: 5, // in a row; or failureRate: 0.5, minimumCalls: 10, window: '2s'
  resetTimeout: '2s',
  trials: 1,
  closesAfter: 1,
  reopensAtOnce: true,
  // ignoresLateSuccess: true,
  // ignoresClientErrors: true,
  client: {
    call: ({ key, post }) => post('/checkout', { order: key }),
  },
}),`,
  },
};

function validate({ service, promises: promised }: Given<Promises>): void {
  const { dependency, failures, failureRate, minimumCalls, window, resetTimeout, maxResetTimeout } = promised;
  stubsOf(service, 'dependency', dependency);
  const hint = "Give `failures: 5`, or `failureRate: 0.5, minimumCalls: 10, window: '2s'`.";
  if ((failures === undefined) === (failureRate === undefined))
    throw mistake('`circuitBreaker` needs either the promise `failures` or `failureRate`.', hint);
  if (failures !== undefined && minimumCalls !== undefined)
    throw mistake('`circuitBreaker` has `minimumCalls`, which does not apply to `failures`.', hint);
  if (failureRate !== undefined && (minimumCalls === undefined || window === undefined))
    throw mistake('`circuitBreaker` needs the promises `minimumCalls` and `window` with `failureRate`.', hint);
  if (window?.calls !== undefined && window.calls < (failures ?? minimumCalls ?? 0))
    throw mistake(
      `\`circuitBreaker\` has a \`window\` of ${window.calls} calls, which is below its threshold.`,
      "For a time, add a unit: '2s'.",
    );
  if (promised.closesAfter !== undefined && promised.rampsUp)
    throw mistake('`circuitBreaker` cannot check `closesAfter` with `rampsUp`.', 'Remove it.');
  if (maxResetTimeout !== undefined && maxResetTimeout < resetTimeout)
    throw mistake('`circuitBreaker` has a `maxResetTimeout` below its `resetTimeout`.', 'Raise or remove it.');
}
