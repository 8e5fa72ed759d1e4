/** The `resilience4j` target: one circuit breaker per backend, or a rate limiter. */
import { admission, limitedError } from '../../../checkers/traffic/admission.ts';
import { concat, repeat, sleep, stagger, timeLimit } from '../../../harness/core/generators/generators.ts';
import { defineTarget, defineWorkload, milliseconds, seconds } from '../../../harness/core/model/define.ts';
import { javaSource } from '../java-source.ts';
import { degrade } from '../parts/backend.ts';
import { weakness } from '../parts/define.ts';
import { callClient, guard, guardedCalls, guardPatterns, guardSystem } from '../parts/guard.ts';
import { leavesOpen, openMs, singleProbes } from './checkers.ts';

const limit = 50;

const section = 'Resilience4j: CircuitBreaker';
const opening = { ...guardedCalls, nodes: 2, leastSuccess: 0, settings: { window: 10 } };

const probeHerd = weakness('resilience4j/probe-herd', {
  title: 'A half-open breaker lets ten calls through at once',
  section,
  symptoms: 'A service that is still ill gets a burst of probes',
  causes: '`permittedNumberOfCallsInHalfOpenState` is 10 by default',
  prevention: 'One permitted call',
  scenario: {
    ...opening,
    duration: seconds(6),
    faults: [degrade(1, 6, 'all', { failureRate: 1, latencyMs: 400 })],
    checkers: [singleProbes],
  },
  expect: ['probe-herd'],
  flaws: { 'ten-probes': { about: 'ten calls are permitted in the half-open state', switches: { probes: 10 } } },
});

const stuckOpen = weakness('resilience4j/stuck-open', {
  title: 'An idle breaker stays open',
  section,
  symptoms: 'A health check that reads the state keeps traffic away for ever',
  causes: 'By default only a call ends the open state',
  prevention: '`automaticTransitionFromOpenToHalfOpenEnabled`',
  scenario: {
    ...opening,
    duration: seconds(4),
    settle: seconds(6),
    faults: [degrade(1, 4, 'all', { failureRate: 1 })],
    checkers: [leavesOpen],
  },
  expect: ['stuck-open'],
  flaws: {
    'no-transition': {
      about: 'the automatic transition to half-open is disabled',
      switches: { automaticTransition: false },
    },
  },
});

/** Each burst starts 200 ms earlier within its second than the last, so one in five crosses any period boundary. */
const burstEvery = milliseconds(1800);
const burstLasts = milliseconds(500);

const bursts = defineWorkload({
  checkers: () => [],
  name: 'call-bursts',
  about: 'sends 500 ms bursts of calls, with pauses of more than 1 s between them',
  generator: (plan) =>
    concat(
      ...Array.from({ length: Math.ceil(plan.duration / burstEvery) }, () =>
        concat(
          timeLimit(
            burstLasts,
            stagger(
              plan.rate,
              repeat(() => ({ action: 'call', input: { to: 'n2', kind: 'good' } })),
            ),
          ),
          sleep(burstEvery - burstLasts),
        ),
      ),
    ),
});

const boundaryBurst = weakness('resilience4j/boundary-burst', {
  title: 'Twice the limit passes at the boundary of a period',
  section: 'Resilience4j: RateLimiter',
  symptoms: 'A hundred calls pass in half a second at a limit of fifty a second',
  causes: 'All permits of a period are there at its beginning, whenever the last were taken',
  prevention: 'Short periods: 10 in 200 ms',
  scenario: {
    ...guardedCalls,
    nodes: 2,
    workload: bursts.name,
    rate: 600,
    // One extra burst, because the first runs on a cold JVM.
    duration: 6 * burstEvery,
    settle: 0,
    // A burst of ten must be admitted, and up to one second's worth of calls may be.
    checkers: [admission({ rate: limit, burst: 10, slack: limit - 10, uncertainMs: 500 })],
    settings: { limits: true },
  },
  expect: ['over-admission'],
  flaws: { 'long-period': { about: '50 permits per 1 s period', switches: { periodMs: 1000 } } },
});

const jars = ['circuitbreaker', 'ratelimiter'].map((part) => `io.github.resilience4j:resilience4j-${part}:2.3.0`);

export const resilience4j = defineTarget({
  ...guard,
  name: 'resilience4j',
  reference: {
    ignoresMistakes: true,
    probes: 1,
    automaticTransition: true,
    window: 100,
    timeoutMs: 4000,
    limits: false,
    periodMs: 200,
  },
  system: guardSystem('resilience4j', jars, () =>
    javaSource('resilience4j/Guard.java', { openMs, limit, limitedError }),
  ),
  clients: { ...guard.clients, [bursts.name]: callClient },
  workloads: [bursts],
  patterns: [
    probeHerd,
    stuckOpen,
    boundaryBurst,
    ...guardPatterns('resilience4j', { section, prevention: '`ignoreExceptions`' }),
  ],
});
