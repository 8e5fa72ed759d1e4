/** The `bulkhead` target and its pattern: one hanging service blocks the calls to all others. */

import { unlessTooBusy } from '#checkers/availability/busy-machine';
import { crashes } from '#checkers/availability/crashes';
import { goodput } from '#checkers/availability/goodput';
import { okShare } from '#checkers/availability/ok-share';
import { needsDependency } from '#checkers/coordination/needs';
import { isolation } from '#checkers/traffic/bulkhead';
import { deadline } from '#checkers/traffic/deadline';
import { permits } from '#checkers/traffic/permits';
import { refusals } from '#checkers/traffic/refusals';
import { onlyAsPlanned } from '#harness/core/model/as-planned';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { FaultPlan, FaultRule, Scenario } from '#harness/core/model/target';
import { cards } from '#workloads/contracts/bulkhead/cards';
import { defineFlaw, definePattern, defineTarget } from '../../catalogue/define.ts';
import { loggedCallClient, withAccessLog } from '../parts/access-log.ts';
import { workInMetric } from '../parts/background-work.ts';
import { atFullStrength } from '../parts/full-strength.ts';
import { within } from '../parts/scenario.ts';
import { bulkheadNode, reference } from './bulkhead.ts';
import { poolModel } from './checkers/pool-model.ts';
import { poolSize } from './checkers/pool-size.ts';
import { queueLength } from './checkers/queue-length.ts';
import { completeIsolation, exhausted, queueOrReject } from './patterns/claims.ts';

const { waitMs, callTimeoutMs } = reference;

const hangs: FaultRule = {
  nemesis: 'dependency',
  options: { target: 'random', latencyMs: 5000 },
  first: within(1000, 1500),
  lasts: within(2000, 3000),
};

/** Checks that hold however slow the host is. */
const always = [
  permits({ eachCall: true }),
  queueLength(),
  needsDependency(),
  refusals(['rejected', 'error']),
  crashes(),
];

const scenario: Scenario = {
  workload: 'calls',
  concurrency: 60,
  rate: 240,
  duration: seconds(8),
  settle: milliseconds(500),
  observeEvery: milliseconds(250),
  leastSuccess: 0.1,
  faults: [hangs],
  checkers: [
    isolation({ withinMs: 100 }),
    deadline({ withinMs: waitMs + callTimeoutMs }),
    goodput({ afterMs: 1000 }),
    ...always,
  ],
};

/** A lower rate and longer timeouts, so that a brief CPU shortage does not exhaust a healthy pool. */
const inDocker: Partial<Scenario> = {
  rate: 60,
  duration: seconds(9),
  settings: { poolSize: 3, waitMs: 300, callTimeoutMs: 1000 },
  faults: [{ ...hangs, lasts: within(3500, 4000) }],
  checkers: [
    unlessTooBusy(isolation({ withinMs: 600 })),
    unlessTooBusy(deadline({ withinMs: 1300, slackMs: 600 })),
    unlessTooBusy(goodput({ afterMs: 1500 })),
    ...always,
  ],
};

/** Each service in turn is slow, fails or hangs, independently of the others. */
const degradations = ['d1', 'd2', 'd3'].map(
  (target): FaultPlan => ({
    every: 0,
    of: {
      mix: [{ latencyMs: 40 }, { latencyMs: 120, failureRate: 0.5 }, { latencyMs: 400 }].map((how) => [
        1,
        { nemesis: 'dependency', options: { target, ...how }, first: within(50, 400), lasts: within(200, 700) },
      ]),
    },
  }),
);

/** No two limits are equal, so that one cannot stand in for another. */
const smallPools: Scenario = {
  ...scenario,
  rate: 150,
  duration: seconds(6),
  settings: { accessLog: true, serviceMs: 25, callTimeoutMs: 250 },
  varied: { settings: { poolSize: [2, 3], queueLength: [4, 5], waitMs: [70, 180] } },
  // First all queues fill at the same time.
  faults: [
    {
      sequence: [
        { nemesis: 'dependency', options: { latencyMs: 400 }, first: within(20, 40), lasts: seconds(0.8) },
        { parallel: degradations },
      ],
    },
  ],
  checkers: [poolModel, unlessTooBusy(deadline({ withinMs: 430, slackMs: 1000 })), needsDependency(), crashes()],
};

const exhaustion = definePattern({
  ...cards.exhaustion,
  resolution: queueOrReject,
  claims: [completeIsolation],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'shared-pool',
      about: 'all services share one pool, so a hanging service takes every permit',
      switches: { isPartitioned: false },
      expect: ['spread-failure'],
      scenario,
      inDocker,
      signal: exhausted,
    }),
    defineFlaw({
      name: 'unbounded-queue',
      about: 'the queue has no length limit and no timeout',
      switches: { isBounded: false },
      expect: ['late-answer'],
      scenario,
      inDocker,
      signal: exhausted,
    }),
    defineFlaw({
      name: 'leaked-permits',
      about: 'a call that times out never returns its permit, so the pool stays exhausted',
      switches: { returnsPermits: false },
      expect: ['leaked-permits', 'metastable-failure'],
      scenario,
      inDocker,
      signal: exhausted,
    }),
  ],
  controls: [
    {
      name: 'busy-services',
      about: 'all services are healthy but busy: pools fill up occasionally, and queued calls must get a permit',
      scenario: {
        ...scenario,
        rate: 330,
        duration: seconds(6),
        observeEvery: milliseconds(100),
        settings: { serviceMs: 60, queueLength: 60, waitMs: 400 },
        faults: [],
        checkers: [onlyAsPlanned(unlessTooBusy(okShare({ least: 0.98 }), 100)), poolSize(), permits(), crashes()],
      },
      inDocker: { rate: 80, settings: { serviceMs: 240, queueLength: 60, waitMs: 900, callTimeoutMs: 1000 } },
    },
    {
      name: 'total-outages',
      about: 'a service fails every call and is then killed; its calls must fail and return their permits',
      scenario: {
        ...scenario,
        rate: 90,
        duration: seconds(3.5),
        observeEvery: milliseconds(100),
        faults: atFullStrength(['failing', 'killed'], { node: 'd1', role: 'dependency', lastsMs: 1000, gapMs: 400 }),
        checkers: [poolSize(), ...always],
      },
    },
    {
      name: 'small-pools',
      about: 'all pools and queues fill and drain many times; a model decides which calls run, wait or are rejected',
      scenario: smallPools,
    },
  ],
});

export const bulkhead = defineTarget({
  name: 'bulkhead',
  kind: 'mechanism',
  faultModel: { excludes: [] },
  label: 'P10',
  worlds: ['sim', 'docker'],
  roles: () => ({ c1: 'caller', d1: 'dependency', d2: 'dependency', d3: 'dependency' }),
  defaultNodes: 4,
  reference: { ...reference, accessLog: false },
  node: withAccessLog(bulkheadNode),
  backgroundWork: [workInMetric('traffic to the dependency', 'bulkhead_dependency_served_total')],
  clients: { calls: loggedCallClient },
  checkers: { 'pool-size': poolSize, 'queue-length': queueLength },
  patterns: [exhaustion],
});
