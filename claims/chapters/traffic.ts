/** The short chapters on what guards and shapes requests: fan-out, retry, circuit breaker, bulkhead, rate limit, batch, sampling, shadow. */

import { seconds } from '../../harness/core/model/define.ts';
import { numberField } from '../../targets/mechanisms/parts/fields.ts';
import { atMost, compared, grows, ratio, shrinks, varying } from '../comparisons.ts';
import { counterexample, remarked, rowsOf, untried } from '../evidence.ts';
import { latency, messagesPerCall, peak, throughput, total } from '../gauges.ts';
import { claimed, cures, detects, keeps, resolves, shows } from '../patterns.ts';
import { fault, loaded, type Setup } from '../setups.ts';

export const bulkheadIsolates = shows('bulkhead shared-pool');
export const breakerProtects = shows('resilient-cache no-breaker');

const workers = (count: number): Setup =>
  loaded('fan-out', {
    workload: 'queries',
    nodes: count + 2,
    rate: 2,
    duration: seconds(12),
    settings: { taskMs: 20, patienceMs: 400 },
  });
const singly = [
  'one by one, where a request costs the store 6 ms whatever it holds',
  loaded('batch', {
    workload: 'items',
    workloadOptions: { poisonShare: 0 },
    concurrency: 200,
    rate: 3000,
    duration: seconds(1.5),
    settings: { batchItems: 1, bufferItems: 100, attemptMs: 2000 },
  }),
] as const;
const batched = [
  "in the document's batches of 100 items or 10 ms",
  { settings: { batchItems: 100, batchMs: 10 } },
] as const;
export const batchesSave = varying(
  messagesPerCall,
  [
    'one by one',
    loaded('batch', {
      workload: 'items',
      workloadOptions: { poisonShare: 0 },
      concurrency: 60,
      rate: 1000,
      duration: seconds(0.5),
      settings: { batchItems: 1, storeMs: 0 },
    }),
  ],
  batched,
  shrinks(),
);

export const samplesSave = varying(
  {
    what: 'events that the nodes keep',
    of: ({ observations, header }) =>
      observations
        .slice(-header.nodes.length)
        .reduce((sum, { state }) => sum + numberField(state, 'sampled', Number.NaN), 0),
  },
  ['of all', loaded('sampling', { workload: 'events', rate: 400, settings: { method: 'hash', oneOf: 1 } })],
  ['of one in ten', { settings: { oneOf: 10 } }],
  ratio(0.07, 0.13),
);

export const trafficRows = [
  rowsOf('fan-out/', {
    'provides-parallel-processing speedup-near-linear': compared(
      latency(50),
      { 'with 2 workers for 8 tasks of 20 ms': workers(2), 'with 8': workers(8) },
      shrinks(3),
    ),
    'provides-scatter-gather aggregator-one-result': keeps('fan-out all-well', 'aggregate'),
    'consistency-eventual': untried('The workers of the reference keep no state that could differ and converge.'),
    'failure-partial-results': shows('fan-out calls-it-whole'),
    'recovery-retry-workers': keeps('fan-out one-worker-less', 'served'),
  }),
  rowsOf('retry/', {
    'provides-fault-tolerance': keeps('retry rare-errors', 'masking'),
    'provides-bounded-wait': compared(
      latency(100),
      {
        'with a deadline of 1000 ms before a dependency that hangs': loaded('retry', {
          workload: 'calls',
          settle: seconds(2),
          faults: [fault('dependency', { latencyMs: 60_000 })],
        }),
      },
      atMost(1100),
    ),
    'success-formula': claimed('retry independent-errors', 'retry/success-formula'),
    'failure-retry-storm': shows('retry no-budget'),
    'recovery-circuit-breaker': resolves('retry immediate-retries'),
  }),
  rowsOf('circuit-breaker/', {
    'provides-cascade-protection': breakerProtects,
    'provides-fast-fail response-immediate': claimed(
      'circuit-breaker never-half-opens',
      'circuit-breaker/response-immediate',
    ),
    'threshold-configurable': varying(
      total('circuit_breaker_opened_total'),
      [
        'at 40 % errors with a threshold of 80 %',
        loaded('circuit-breaker', {
          workload: 'calls',
          settings: { dependencyFailureRate: 0.4, failureRateThreshold: 0.8 },
        }),
      ],
      ['of 20 %', { settings: { failureRateThreshold: 0.2 } }],
      grows(),
    ),
    'failure-false-positives requires-failure-threshold': shows('circuit-breaker opens-on-one-failure'),
    'requires-reset-timeout': shows('circuit-breaker never-half-opens'),
    'recovery-gradual': keeps('circuit-breaker never-half-opens', 'recovery'),
  }),
  rowsOf('bulkhead/', {
    'provides-fault-isolation': bulkheadIsolates,
    'provides-resource-limits': compared(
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
    'isolation-complete': claimed('bulkhead shared-pool', 'bulkhead/isolation-complete'),
    'failure-exhaustion': detects('bulkhead shared-pool'),
    'recovery-queue-or-reject requires-queue-management': shows('bulkhead unbounded-queue'),
  }),
  rowsOf('rate-limit/', {
    'provides-flow-control algorithm-token-bucket granularity-user': keeps('rate-limit one-limit-for-all', 'admission'),
    'provides-fair-sharing': claimed('rate-limit one-limit-for-all', 'rate-limit/provides-fair-sharing'),
    'algorithm-sliding-window': keeps('rate-limit sliding-log', 'admission'),
    'granularity-address': untried(
      'Simulated clients have no addresses; the reference limits by a key of the request.',
    ),
    'granularity-global': keeps('cached-service flood', 'admission'),
    'failure-false-limiting': shows('rate-limit wall-clock'),
    'recovery-quota-refresh': resolves('rate-limit wall-clock'),
  }),
  rowsOf('batch/', {
    'provides-efficiency': batchesSave,
    'provides-throughput throughput-gain': varying(throughput, singly, batched, grows(10)),
    'failure-affects-all': shows('batch one-for-all'),
    'recovery-individual-retry': remarked(
      shows('batch one-for-all'),
      'The reference halves a refused batch until the bad item is alone.',
    ),
  }),
  rowsOf('sampling/', {
    'provides-cost-reduction savings-linear': samplesSave,
    'provides-approximation': keeps('sampling hash', 'estimate'),
    accuracy: claimed('sampling hash', 'sampling/accuracy'),
    'failure-bias requires-validity': shows('sampling modulo'),
    'recovery-adjust-rate': cures('sampling survivors', 'with a sample of five times the size', { size: 2000 }),
  }),
  rowsOf('shadow/', {
    'provides-safe-testing': claimed('shadow hanging-shadow', 'shadow/risk-zero'),
    'risk-zero': remarked(
      counterexample(shows('shadow shared-store')),
      'Mirroring and comparison, all that the document requires, are there in both.',
    ),
    'provides-validation failure-divergence': keeps('shadow drops-errors', 'comparison'),
    'recovery-disable': resolves('shadow waits-for-the-shadow'),
    'overhead-double': varying(
      total('shadow_requests_total'),
      ['at both versions together, without mirroring', loaded('shadow', { settings: { copiedShare: 0 } })],
      ['with it', { settings: { copiedShare: 1 } }],
      ratio(1.9, 2.1),
    ),
  }),
].flat();
