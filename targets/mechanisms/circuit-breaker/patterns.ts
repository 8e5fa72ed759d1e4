/**
 * The `circuit-breaker` target and its pattern: a breaker that does more harm than the failure it guards against.
 *
 * Every scenario degrades a dependency once, even if the flaw needs no fault, so that the same runs also show the
 * reference opening and closing correctly.
 */

import { crashes } from '#checkers/availability/crashes';
import { needsDependency } from '#checkers/coordination/needs';
import { stateMachine } from '#checkers/coordination/state-machine';
import { keepsTimeout } from '#checkers/traffic/keeps-timeout';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { FaultRule, Scenario } from '#harness/core/model/target';
import type { NodeId } from '#harness/core/model/types';
import { cards } from '#workloads/contracts/circuit-breaker/cards';
import { defineFlaw, definePattern, defineTarget } from '../../catalogue/define.ts';
import { loggedCallClient, withAccessLog } from '../parts/access-log.ts';
import { workInMetric } from '../parts/background-work.ts';
import { callClient } from '../parts/clients.ts';
import { often, within } from '../parts/scenario.ts';
import { admissions } from './checkers/admissions.ts';
import { scriptedOutcomes } from './checkers/outcomes.ts';
import { circuitBreakerNode } from './circuit-breaker.ts';
import { falsePositive, fastFail, protection, recovery, trials } from './patterns/checks.ts';
import { answersAtOnce, overhead } from './patterns/claims.ts';
import { promises } from './patterns/promises.ts';
import { justifiedRejections } from './patterns/rejections.ts';
import { crowdedTrial, neverTried, openOnHealthy } from './patterns/signals.ts';
import { reference, settingsOf } from './settings.ts';
import { maxDelayMs, scriptedCalls } from './workloads/scripted-calls.ts';

/** The transitions that the specification allows. */
const edges = [
  ['Closed', 'Open'],
  ['Open', 'HalfOpen'],
  ['HalfOpen', 'Closed'],
  ['HalfOpen', 'Open'],
] as const;

/** Lasts longer than a window, a reset timeout and a trial, and ends early enough to observe the full recovery. */
const degradation = (options: FaultRule['options']): FaultRule => ({
  nemesis: 'dependency',
  options: { target: 'random', failureRate: 1, latencyMs: 100, ...options },
  first: [seconds(1), seconds(1.5)],
  lasts: [seconds(3.3), seconds(3.6)],
});

const scenario: Scenario = {
  workload: 'calls',
  concurrency: 32,
  rate: 80,
  duration: seconds(8),
  settle: milliseconds(300),
  observeEvery: milliseconds(250),
  faults: [degradation({})],
  checkers: [
    stateMachine({ event: 'breaker', initial: 'Closed', edges }),
    falsePositive,
    justifiedRejections,
    protection,
    trials,
    recovery,
    fastFail,
    promises,
    needsDependency(),
    keepsTimeout('callTimeoutMs'),
    crashes(),
  ],
};

/**
 * Faults run in sequence and sometimes overlap. Each is long enough to open circuits, and the last heals in time for
 * them to close.
 */
const once = (nemesis: string, from: number, options: FaultRule['options'] = {}): FaultRule => ({
  nemesis,
  options,
  first: [seconds(from), seconds(from + 0.5)],
  lasts: [seconds(0.4), seconds(1.2)],
});

/** On a busy host, a healthy response can take as long as a degraded one in the simulator. */
const inDocker: Partial<Scenario> = { settings: { slowCallMs: 300, callTimeoutMs: 900 }, duration: seconds(9) };

const allFaults: Scenario = {
  ...scenario,
  duration: seconds(9),
  rate: 90,
  workloadOptions: { badShare: 0.1 },
  faults: [
    once('kill', 0.5),
    once('partition', 1.5, { shape: 'isolate-random' }),
    once('clock', 2, { mode: 'strobe' }),
    once('pause', 3),
    once('slow', 4, { meanMs: 200 }),
    // Long enough to produce rejections in every run.
    { ...degradation({}), first: [seconds(4.8), seconds(5.2)], lasts: [seconds(2), seconds(2.3)] },
  ],
};

/**
 * Small limits, so that circuits go through many cycles. No two are equal, so that one cannot stand in for another. A call can outlast
 * the reset timeout and a trial, and so end in a later period.
 */
const scripted: Scenario = {
  ...scenario,
  nodes: 3,
  workload: 'scripted-calls',
  rate: 160,
  duration: seconds(12),
  observeEvery: seconds(1),
  settings: {
    accessLog: true,
    windowMs: 320,
    buckets: 4,
    minimumVolume: 6,
    slowCallMs: 70,
    callTimeoutMs: 0.6 * maxDelayMs,
    rampMs: 200,
    rampFrom: 0.3,
    dependencyFailureRate: 0,
  },
  varied: {
    settings: {
      failureRateThreshold: [0.4, 0.5],
      slowRateThreshold: [0.45, 0.75],
      trialCalls: [2, 3],
      resetMs: [60, 150],
    },
  },
  faults: [often('lull', {}, within(50, 500))],
  checkers: [admissions, scriptedOutcomes, needsDependency(), keepsTimeout('callTimeoutMs'), crashes()],
};

const falsePositives = definePattern({
  ...cards.falsePositives,
  claims: [answersAtOnce, overhead],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'opens-on-one-failure',
      about: 'no failure rate and no minimum volume: the first failed call opens the circuit',
      switches: { judgesRate: false },
      expect: ['false-positive'],
      scenario,
      inDocker,
      signal: openOnHealthy,
    }),
    defineFlaw({
      name: 'caller-errors-count',
      about: "the caller's own errors (4xx) count as failures of the dependency",
      switches: { ignoresCallerErrors: false },
      // Trial calls fail for the same reason, so the circuit may never close again.
      expect: ['false-positive', 'stuck-open'],
      scenario: { ...scenario, rate: 140, workloadOptions: { badShare: 0.6 } },
      inDocker,
      signal: openOnHealthy,
    }),
    defineFlaw({
      name: 'one-circuit-for-all',
      about: 'all instances share one circuit, so failing instances block calls to the healthy one',
      switches: { perInstance: false },
      expect: ['false-positive'],
      scenario: { ...scenario, rate: 120, nodes: 5, faults: [degradation({ count: 2 })] },
      inDocker,
      signal: openOnHealthy,
    }),
    defineFlaw({
      name: 'never-half-opens',
      about: 'there is no trial after the reset timeout, so an open circuit stays open',
      switches: { halfOpens: false },
      expect: ['stuck-open'],
      scenario,
      inDocker,
      signal: neverTried,
    }),
    defineFlaw({
      name: 'half-open-herd',
      about: 'trial calls are not limited, so HalfOpen admits every call',
      switches: { limitsTrials: false },
      expect: ['half-open-herd'],
      scenario: { ...scenario, rate: 110, faults: [degradation({ latencyMs: 250 })] },
      inDocker,
      signal: crowdedTrial,
    }),
  ],
  controls: [
    {
      name: 'slow-dependency',
      about: 'the dependency answers every call, but slowly, which must count as failure',
      scenario: { ...scenario, rate: 240, faults: [degradation({ failureRate: 0, latencyMs: 350 })] },
      inDocker,
    },
    {
      name: 'all-faults',
      about: 'kills, pauses, partitions, network delays and clock faults on callers and dependencies',
      scenario: allFaults,
      inDocker,
    },
    {
      name: 'hanging-dependency',
      about: 'every call to the dependency times out, which must count as failure',
      scenario: { ...scenario, faults: [degradation({ failureRate: 0, latencyMs: 2000 })] },
      inDocker,
    },
    {
      name: 'sparse-bursts',
      about: 'failed calls come in bursts of about the minimum volume, more than a window apart, and must not add up',
      scenario: {
        ...scenario,
        nodes: 2,
        rate: 10,
        // Nearly all calls fall into the outage.
        leastSuccess: 0,
        duration: seconds(12),
        faults: [
          { ...degradation({ latencyMs: 0 }), lasts: seconds(8.5) },
          {
            every: 0,
            times: 4,
            of: {
              mix: [-5, -1, 0].map((offset) => [
                1,
                {
                  nemesis: 'lull',
                  options: { burst: reference.minimumVolume + offset },
                  first: milliseconds(20),
                  lasts: [seconds(2.05), seconds(2.6)],
                },
              ]),
            },
          },
        ],
      },
      inDocker: { ...inDocker, duration: seconds(12) },
    },
    {
      name: 'mixed-failures',
      about: 'changing mixtures of errors, slow calls and timeouts; a model decides which calls must be admitted',
      scenario: scripted,
    },
  ],
});

export const circuitBreaker = defineTarget({
  name: 'circuit-breaker',
  kind: 'mechanism',
  faultModel: { excludes: [] },
  label: 'P9',
  worlds: ['sim', 'docker'],
  /** Half of the nodes are callers and half are dependencies: `c1 c2 d1 d2`. */
  roles(count) {
    const callers = Math.max(1, Math.floor(count / 2));
    const roles: Record<NodeId, string> = {};
    for (let i = 1; i <= callers; i++) roles[`c${i}`] = 'caller';
    for (let i = 1; i <= Math.max(1, count - callers); i++) roles[`d${i}`] = 'dependency';
    return roles;
  },
  defaultNodes: 4,
  reference: { ...reference, accessLog: false },
  node: withAccessLog(circuitBreakerNode),
  backgroundWork: [workInMetric('traffic to the dependency', 'circuit_breaker_dependency_requests_total')],
  clients: { calls: callClient, 'scripted-calls': loggedCallClient },
  workloads: [scriptedCalls],
  facts: (variant) => settingsOf(variant),
  patterns: [falsePositives],
});
