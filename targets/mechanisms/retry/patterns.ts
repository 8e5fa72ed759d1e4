/** The `retry` target and its pattern: retries that keep a dependency overloaded after it has recovered. */

import { unlessTooBusy } from '#checkers/availability/busy-machine';
import { goodput } from '#checkers/availability/goodput';
import { amplification, amplificationOf } from '#checkers/traffic/amplification';
import { onlyAsPlanned } from '#harness/core/model/as-planned';
import { seconds } from '#harness/core/model/define';
import type { Scenario } from '#harness/core/model/target';
import { cards } from '#workloads/contracts/retry/cards';
import { defineFlaw, definePattern, defineTarget } from '../../catalogue/define.ts';
import type { Signal } from '../../catalogue/flaws.ts';
import { askOnce, callClient, callCompletion, callRequest } from '../parts/clients.ts';
import { within } from '../parts/scenario.ts';
import { above } from '../parts/signals.ts';
import { answers } from './checkers/answers.ts';
import { effects } from './checkers/effects.ts';
import { backoff, retryLimits } from './checkers/schedule.ts';
import { addedLatency, breaker, successFormula } from './patterns/claims.ts';
import { controls } from './patterns/controls.ts';
import { always, bounded, lossy, retries, scenario, slow } from './patterns/scenarios.ts';
import { reference, retryNode } from './retry.ts';
import { auditedCalls } from './workloads/audited-calls.ts';

/**
 * Long enough to show that goodput does not recover by itself. Like most services, the dependency ignores deadlines and
 * works for callers that have given up. The time to drain that backlog depends on the trigger, so goodput is not
 * checked under other faults.
 */
const outlasting: Scenario = {
  ...scenario,
  rate: 30,
  concurrency: 70,
  duration: seconds(37),
  settings: { serviceMs: 12.5, propagatesDeadline: false },
  faults: [{ ...slow, options: { latencyMs: 35 }, lasts: within(1200, 1400) }],
  checkers: [onlyAsPlanned(goodput()), bounded, ...always],
};

/** Two attempts per layer. A single layer at most doubles the load, which the dependency can handle. */
const layered: Scenario = {
  ...scenario,
  rate: 80,
  duration: seconds(6),
  settings: { maxAttempts: 2, hasBudget: false },
  faults: [
    { nemesis: 'dependency', options: { failureRate: 1 }, first: within(1000, 1500), lasts: within(2000, 3000) },
  ],
  checkers: [
    unlessTooBusy(goodput({ afterMs: 1000 })),
    unlessTooBusy(amplification({ ...retries, atMost: 3 }), 500),
    ...always,
  ],
};

/** In containers, use fewer and slower calls, so that the dependency saturates before the host does. */
const relaxed = { workers: 4, serviceMs: 80, attemptTimeoutMs: 400, deadlineMs: 1800, backoffMs: 10, budgetBurst: 3 };
const inDocker: Partial<Scenario> = {
  rate: 32,
  settings: relaxed,
  faults: [{ ...slow, options: { latencyMs: 400 } }],
  checkers: [unlessTooBusy(goodput()), unlessTooBusy(amplification(retries), 500), ...always],
};
const layeredInDocker: Partial<Scenario> = {
  rate: 32,
  duration: seconds(7),
  settings: { ...relaxed, serviceMs: 2, ...layered.settings },
};

const amplified = (atMost: number): Signal => ({
  name: 'request-amplification',
  quote: 'The dependency receives the same call repeatedly',
  fires(history) {
    const found = amplificationOf(history, retries).find(({ factor }) => factor > atMost);
    return found && { at: found.at, because: `${found.factor.toFixed(1)} attempts were made for each call` };
  },
});

const retryStorm = definePattern({
  ...cards.retryStorm,
  resolution: breaker,
  claims: [successFormula, addedLatency],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'immediate-retries',
      about: 'retries have no backoff and no budget, so the load stays high after the dependency recovers',
      switches: { backsOff: false, hasBudget: false, propagatesDeadline: false },
      expect: ['metastable-failure'],
      scenario,
      inDocker,
      signal: amplified(2),
    }),
    defineFlaw({
      name: 'no-budget',
      about: 'retries back off, but have no budget',
      switches: { hasBudget: false },
      expect: ['retry-storm'],
      scenario,
      inDocker,
      signal: amplified(2),
    }),
    defineFlaw({
      name: 'outlives-its-trigger',
      about: 'without a budget, retries alone still overload the dependency 30 s after it recovers',
      switches: { hasBudget: false },
      expect: ['metastable-failure'],
      scenario: outlasting,
      inDocker,
      signal: amplified(2),
    }),
    defineFlaw({
      name: 'three-layers',
      about: 'three layers each make two attempts, which multiplies to eight attempts per call',
      switches: { layers: 3 },
      expect: ['retry-storm'],
      scenario: layered,
      inDocker: layeredInDocker,
      signal: amplified(3),
    }),
    defineFlaw({
      name: 'no-keys',
      about: 'the dependency ignores idempotency keys, so it performs a retried call twice',
      switches: { honoursKeys: false },
      expect: ['double-effect'],
      scenario: lossy,
      inDocker: { rate: 32 },
      signal: above('repeated-effects', 'The dependency receives the same call repeatedly', {
        metric: 'retry_dependency_repeated_total',
        limit: 0,
        what: 'calls were performed again',
      }),
    }),
  ],
  controls,
});

export const retry = defineTarget({
  name: 'retry',
  kind: 'mechanism',
  faultModel: { excludes: [] },
  label: 'P8',
  worlds: ['sim', 'docker'],
  roles: () => ({ c1: 'caller', c2: 'caller', d1: 'dependency' }),
  defaultNodes: 3,
  reference,
  node: retryNode,
  clients: {
    calls: callClient,
    'audited-calls': askOnce({
      request: callRequest,
      completion: callCompletion,
      patience: '20s',
    }),
  },
  workloads: [auditedCalls],
  checkers: { effects, answers, backoff, 'retry-limits': retryLimits },
  patterns: [retryStorm],
});
