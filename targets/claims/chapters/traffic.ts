/** Fan-out, retry, circuit breaker, bulkhead, rate limiting, batching, sampling and shadow traffic. */

import { sumBy } from 'es-toolkit';
import { seconds } from '#harness/core/model/define';
import { numberField } from '../../mechanisms/parts/fields.ts';
import { atMost, compared, grows, ratio, shrinks, swept, varying } from '../comparisons.ts';
import {
  both,
  byConfiguration,
  counterexample,
  illustrated,
  inconclusive,
  notTried,
  rowsOf,
  withFinding,
  withNote,
} from '../evidence.ts';
import { latency, messagesPerCall, peak, throughput, total } from '../gauges.ts';
import { claimed, cures, keeps, resolves, shows } from '../patterns.ts';
import { changed, fault, loaded, type Setup } from '../setups.ts';

export const bulkheadIsolates = shows('bulkhead shared-pool');
export const breakerProtects = shows('resilient-cache no-breaker');

const workers = (count: number, taskMs: number): Setup =>
  loaded('fan-out', {
    workload: 'queries',
    nodes: count + 2,
    rate: 2,
    duration: seconds(12),
    settings: { taskMs, patienceMs: 400 },
  });

const unbatched = (storeMs: number, rate = 3000): Setup =>
  loaded('batch', {
    workload: 'items',
    workloadOptions: { poisonShare: 0 },
    concurrency: 200,
    rate,
    duration: seconds(1.5),
    settings: { batchItems: 1, bufferItems: 100, attemptMs: 2000, storeMs },
  });
const batching = { settings: { batchItems: 100, batchMs: 10 } };
const batched = ['in batches of up to 100 items or 10 ms', batching] as const;

export const samplingSaves = illustrated(
  varying(
    {
      what: 'events kept',
      of: ({ observations, header }) =>
        sumBy(observations.slice(-header.nodes.length), ({ state }) => numberField(state, 'sampled', Number.NaN)),
    },
    ['without sampling', loaded('sampling', { workload: 'events', rate: 400, settings: { method: 'hash', oneOf: 1 } })],
    ['at one in ten', { settings: { oneOf: 10 } }],
    ratio(0.07, 0.13),
  ),
  'We count cost as events kept, which is the sampling rate by definition.',
);

export const trafficRows = [
  rowsOf('fan-out/', {
    'provides-parallel-processing': illustrated(
      compared(
        latency(50),
        { 'with 2 workers for 8 tasks of 20 ms': workers(2, 20), 'with 8 workers': workers(8, 20) },
        shrinks(3),
      ),
      'Each simulated worker has its own processor and the tasks are independent, so they must run in parallel.',
    ),
    'speedup-near-linear': swept(
      latency(50),
      'with 2 → 8 workers',
      { taskMs: [0.2, 2, 20] },
      ({ taskMs }) => [workers(2, taskMs), workers(8, taskMs)],
      shrinks(3),
    ),
    'provides-scatter-gather aggregator-one-result': illustrated(
      keeps('fan-out all-well', 'aggregate'),
      'This describes what we built, and the run has no faults.',
    ),
    'consistency-eventual': notTried('Our workers keep no state that could diverge and converge.'),
    'failure-partial-results': shows('fan-out calls-it-whole'),
    'recovery-retry-workers': keeps('fan-out one-worker-less', 'served'),
  }),
  rowsOf('retry/', {
    'provides-fault-tolerance': keeps('retry rare-errors', 'masking'),
    'provides-bounded-wait': byConfiguration(
      compared(
        latency(100),
        {
          'with a deadline of 1,000 ms and a dependency that hangs': loaded('retry', {
            workload: 'calls',
            settle: seconds(2),
            faults: [fault('dependency', { latencyMs: 60_000 })],
          }),
        },
        atMost(1100),
      ),
    ),
    'success-formula': withFinding(
      claimed('retry independent-errors', 'retry/success-formula'),
      'Read literally, the formula for the success rate of retries is off by one: its exponent must be the number of attempts. It is right if the first attempt counts as a retry, but the diagram above it calls the second attempt the first retry.',
    ),
    'failure-retry-storm': shows('retry no-budget'),
    'recovery-circuit-breaker': resolves('retry immediate-retries'),
  }),
  rowsOf('circuit-breaker/', {
    'provides-cascade-protection': breakerProtects,
    'provides-fast-fail response-immediate': illustrated(
      claimed('circuit-breaker never-half-opens', 'circuit-breaker/response-immediate'),
      'Our open breaker rejects a call without any work, and that takes no simulated time.',
    ),
    'threshold-configurable': byConfiguration(
      varying(
        total('circuit_breaker_opened_total'),
        [
          'at 40% errors with a threshold of 80%',
          loaded('circuit-breaker', {
            workload: 'calls',
            settings: { dependencyFailureRate: 0.4, failureRateThreshold: 0.8 },
          }),
        ],
        ['with a threshold of 20%', { settings: { failureRateThreshold: 0.2 } }],
        grows(),
      ),
    ),
    'failure-false-positives requires-failure-threshold': shows('circuit-breaker opens-on-one-failure'),
    'requires-reset-timeout': illustrated(
      shows('circuit-breaker never-half-opens'),
      'The timeout is the only way out of the open state in our breaker.',
    ),
    'recovery-gradual': keeps('circuit-breaker never-half-opens', 'recovery'),
  }),
  rowsOf('bulkhead/', {
    'provides-fault-isolation failure-exhaustion': bulkheadIsolates,
    'provides-resource-limits': byConfiguration(
      compared(
        peak('bulkhead_permits_in_use'),
        {
          'with three pools of 10 whose services all hang': loaded('bulkhead', {
            workload: 'calls',
            rate: 200,
            faults: [fault('dependency', { latencyMs: 5000 })],
          }),
        },
        atMost(30),
      ),
    ),
    'isolation-complete': illustrated(
      claimed('bulkhead shared-pool', 'bulkhead/isolation-complete'),
      'These simulated pools share no processor, memory or backend. Real ones do (compositions/valid-rate-limit-bulkhead).',
    ),
    'recovery-queue-or-reject requires-queue-management': shows('bulkhead unbounded-queue'),
  }),
  rowsOf('rate-limit/', {
    'provides-flow-control algorithm-token-bucket granularity-user': byConfiguration(
      keeps('rate-limit one-limit-for-all', 'admission'),
    ),
    'provides-fair-sharing': shows('rate-limit one-limit-for-all'),
    'algorithm-sliding-window': byConfiguration(keeps('rate-limit sliding-log', 'admission')),
    'granularity-address': notTried('Simulated clients have no addresses. Our limiter uses a key in the request.'),
    'granularity-global': byConfiguration(keeps('cached-service flood', 'admission')),
    'failure-false-limiting': shows('rate-limit wall-clock'),
    'recovery-quota-refresh': illustrated(
      resolves('rate-limit wall-clock'),
      'The command refills every bucket, so the next requests must be admitted.',
    ),
  }),
  rowsOf('batch/', {
    'provides-efficiency': illustrated(
      varying(
        messagesPerCall,
        ['without batching', changed(unbatched(0, 1000), { duration: seconds(0.5) })],
        batched,
        shrinks(),
      ),
      'A batch is one message by definition.',
    ),
    'provides-throughput': illustrated(
      varying(throughput, ['without batching', unbatched(6)], batched, grows()),
      'Our store is configured to take 6 ms per request, however many items it holds.',
    ),
    'throughput-gain': swept(
      throughput,
      'without → with batching',
      { storeMs: [1, 6], rate: [1000, 6000] },
      ({ storeMs, rate }) => [unbatched(storeMs, rate), changed(unbatched(storeMs, rate), batching)],
      ratio(10, 100),
    ),
    'failure-affects-all': illustrated(
      shows('batch one-for-all'),
      'The flaw is written to fail the whole batch, so the run could not show anything else.',
    ),
    'recovery-individual-retry': withNote(
      shows('batch one-for-all'),
      'The fixed variant halves a rejected batch until the bad item is retried alone.',
    ),
  }),
  rowsOf('sampling/', {
    'provides-cost-reduction savings-linear': samplingSaves,
    'provides-approximation': keeps('sampling hash', 'estimate'),
    accuracy: inconclusive(
      claimed('sampling hash', 'sampling/accuracy'),
      'Accuracy depends on the number of events and on what is estimated, not on the rate alone.',
    ),
    'failure-bias requires-validity': shows('sampling modulo'),
    'recovery-adjust-rate': both(
      cures('sampling modulo', 'with one event in seven', { oneOf: 7 }),
      cures('sampling unweighted', 'with a sample five times as large', { size: 2000 }),
    ),
  }),
  rowsOf('shadow/', {
    'provides-safe-testing': withNote(
      claimed('shadow hanging-shadow', 'shadow/risk-zero'),
      'This shadow has its own store, and production does not wait for it (shadow/risk-zero).',
    ),
    'risk-zero': withFinding(
      counterexample(shows('shadow shared-store')),
      "Shadow traffic is not free of risk. Mirroring and comparison, the only stated requirements, do not isolate the shadow's side effects: a shadow that shares production's store overwrites newer data.",
    ),
    'provides-validation': keeps('shadow drops-errors', 'comparison'),
    'failure-divergence': illustrated(
      keeps('shadow drops-errors', 'comparison'),
      'Our shadow is written to answer some requests differently.',
    ),
    'recovery-disable': resolves('shadow waits-for-the-shadow'),
    'overhead-double': illustrated(
      varying(
        total('shadow_requests_total'),
        ['for both versions without mirroring', loaded('shadow', { settings: { copiedShare: 0 } })],
        ['with mirroring', { settings: { copiedShare: 1 } }],
        ratio(1.9, 2.1),
      ),
      'We count requests, and every request is copied once.',
    ),
  }),
].flat();
