/** Timeout and retry as a target, and its pattern: retries that keep a dependency down after it is well again. */

import { unlessTooBusy } from '../../../checkers/availability/busy-machine.ts';
import { crashes } from '../../../checkers/availability/crashes.ts';
import { goodput } from '../../../checkers/availability/goodput.ts';
import { masking } from '../../../checkers/availability/masking.ts';
import { amplification, amplificationOf } from '../../../checkers/traffic/amplification.ts';
import { onlyAsPlanned } from '../../../harness/core/model/as-planned.ts';
import { defineFlaw, definePattern, defineTarget, milliseconds, seconds } from '../../../harness/core/model/define.ts';
import type { FaultRule, Scenario, Signal } from '../../../harness/core/model/target.ts';
import { callClient } from '../parts/clients.ts';
import { often, within } from '../parts/scenario.ts';
import { above } from '../parts/signals.ts';
import { answers } from './checkers/answers.ts';
import { effects } from './checkers/effects.ts';
import { backoff, retryLimits } from './checkers/schedule.ts';
import { addedLatency, breaker, successFormula } from './patterns/document.ts';
import { reference, retryNode } from './retry.ts';

const retries = { calls: 'retry_calls_total', attempts: 'retry_attempts_total', atMost: 2 };

/** Its capacity is 200 calls a second; slowed down it serves 40. */
const slow: FaultRule = {
  nemesis: 'dependency',
  options: { latencyMs: 20 },
  first: within(2000, 2500),
  lasts: within(2000, 3000),
};

/** What holds under any fault, however slow the machine is. */
const always = [effects(), answers(), retryLimits(), crashes()];

const bounded = amplification({ ...retries, saved: 2 * reference.budgetBurst });

const scenario: Scenario = {
  workload: 'calls',
  // Every call may take the whole deadline: rate × deadline, and room for chance.
  concurrency: 220,
  rate: 130,
  duration: seconds(14),
  settle: milliseconds(500),
  observeEvery: milliseconds(250),
  faults: [slow],
  checkers: [goodput(), bounded, ...always],
};

/**
 * Long enough to see that goodput does not come back by itself. The dependency knows of no deadlines, as most do not, and so works
 * for callers who have given up. How soon it is through with those depends on the trigger: under other faults that is not judged.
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

/** Two attempts a layer: one layer doubles the load at most, and that the dependency can bear. */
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

const lossy: Scenario = {
  ...scenario,
  rate: 80,
  duration: seconds(6),
  // Who may try as often as it likes finds the call that is performed twice after all.
  settings: { hasBudget: false },
  faults: [
    { nemesis: 'loss', options: { target: 'all', share: 0.3 }, first: within(1000, 1500), lasts: within(2000, 3000) },
  ],
  checkers: always,
};

/** On containers fewer calls take longer each: the dependency's capacity must be its own, and not that of the machine. */
const unhurried = { workers: 4, serviceMs: 80, attemptTimeoutMs: 400, deadlineMs: 1800, backoffMs: 10, budgetBurst: 3 };
const inDocker: Partial<Scenario> = {
  rate: 32,
  settings: unhurried,
  faults: [{ ...slow, options: { latencyMs: 400 } }],
  checkers: [unlessTooBusy(goodput()), unlessTooBusy(amplification(retries), 500), ...always],
};
const layeredInDocker: Partial<Scenario> = {
  rate: 32,
  duration: seconds(7),
  settings: { ...unhurried, serviceMs: 2, ...layered.settings },
};

const amplified = (atMost: number): Signal => ({
  name: 'request-amplification',
  quote: 'Retry storm',
  fires(history) {
    const found = amplificationOf(history, retries).find(({ factor }) => factor > atMost);
    return found && { at: found.at, because: `${found.factor.toFixed(1)} attempts were made for each call` };
  },
});

const retryStorm = definePattern({
  id: 'retry/retry-storm',
  title: 'Retry storm',
  card: {
    section: 'M8: Timeout/Retry (P8), Specification',
    symptoms: 'Failure Mode: Retry storm',
    prevention: 'Requires: TimeoutConfig, BackoffStrategy',
    resolution: 'Recovery: Circuit breaker',
  },
  resolution: breaker,
  claims: [successFormula, addedLatency],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'immediate-retries',
      about: 'retries at once and without a budget: the load stays high when the dependency is well again',
      switches: { backsOff: false, hasBudget: false, propagatesDeadline: false },
      expect: ['metastable-failure'],
      scenario,
      inDocker,
      signal: amplified(2),
    }),
    defineFlaw({
      name: 'no-budget',
      about: 'waits before each retry, but every call may retry as often as it likes',
      switches: { hasBudget: false },
      expect: ['retry-storm'],
      scenario,
      inDocker,
      signal: amplified(2),
    }),
    defineFlaw({
      name: 'outlives-its-trigger',
      about:
        'without a budget the retries alone are more than the dependency can do, half a minute after it is well again',
      switches: { hasBudget: false },
      expect: ['metastable-failure'],
      scenario: outlasting,
      inDocker,
      signal: amplified(2),
    }),
    defineFlaw({
      name: 'three-layers',
      about: 'each of three layers tries twice what the one below it has given up: eight attempts for one call',
      switches: { layers: 3 },
      expect: ['retry-storm'],
      scenario: layered,
      inDocker: layeredInDocker,
      signal: amplified(3),
    }),
    defineFlaw({
      name: 'no-keys',
      about: 'the dependency does not know a second attempt from a new call, and performs both',
      switches: { honoursKeys: false },
      expect: ['double-effect'],
      scenario: lossy,
      inDocker: { rate: 32 },
      signal: above('repeated-effects', 'Retry storm', {
        ...{ metric: 'retry_dependency_repeated_total', limit: 0 },
        what: 'calls were performed once more',
      }),
    }),
  ],
  controls: [
    {
      name: 'independent-errors',
      about: 'two of five attempts fail, each by itself, and three are made: what the formula of the document is about',
      scenario: {
        ...scenario,
        rate: 80,
        duration: seconds(16),
        settings: { maxAttempts: 3, hasBudget: false },
        faults: [{ nemesis: 'dependency', options: { failureRate: 0.4 }, first: within(400, 500), lasts: seconds(15) }],
        checkers: [
          onlyAsPlanned(unlessTooBusy(masking(0.9), 50)),
          onlyAsPlanned(unlessTooBusy(backoff(), 20)),
          ...always,
        ],
      },
    },
    {
      name: 'rare-errors',
      about: 'one attempt of twenty fails: calls earn enough of a budget for each of those to be tried again',
      scenario: {
        ...scenario,
        rate: 80,
        concurrency: 20,
        duration: seconds(10),
        settings: { serviceMs: 1, attemptTimeoutMs: 400, budgetShare: 0.3, budgetBurst: 5 },
        faults: [
          { nemesis: 'dependency', options: { failureRate: 0.05 }, first: within(100, 200), lasts: seconds(9.5) },
        ],
        checkers: [onlyAsPlanned(unlessTooBusy(masking(0.995))), ...always],
      },
    },
    {
      name: 'restarts-and-duplicates',
      about: 'the dependency loses its power, and attempts come twice: it forgets nothing, and does nothing again',
      scenario: {
        ...lossy,
        faults: [
          often('power', { role: 'dependency', target: 'all' }),
          often('duplicate', { target: 'all', share: 0.3 }, within(1000, 2000)),
          often('disk-slow', { role: 'dependency', target: 'all' }),
        ],
      },
    },
  ],
});

export const retry = defineTarget({
  name: 'retry',
  kind: 'mechanism',
  label: 'P8',
  worlds: ['sim', 'docker'],
  roles: () => ({ c1: 'caller', c2: 'caller', d1: 'dependency' }),
  defaultNodes: 3,
  reference,
  node: retryNode,
  clients: { calls: callClient },
  checkers: { effects, answers, backoff, 'retry-limits': retryLimits },
  patterns: [retryStorm],
});
