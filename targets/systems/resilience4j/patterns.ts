/** The `resilience4j` target: one circuit breaker per backend, or a rate limiter. */

import { admission, limitedError } from '#checkers/traffic/admission';
import { seconds } from '#harness/core/model/define';
import { defineTarget } from '../../catalogue/define.ts';
import { javaSource } from '../java-source.ts';
import { degrade } from '../parts/backend.ts';
import { weakness } from '../parts/define.ts';
import { callClient, guard, guardedCalls, guardPatterns, guardSystem } from '../parts/guard.ts';
import { leavesOpen, openMs, singleProbes } from './checkers.ts';
import { burstEvery, bursts } from './workloads.ts';

const limit = 50;

const section = 'Resilience4j: CircuitBreaker';
const opening = { ...guardedCalls, nodes: 2, leastSuccess: 0, settings: { window: 10 } };

const probeHerd = weakness('resilience4j/probe-herd', {
  title: 'A half-open breaker lets ten calls through at once',
  section,
  symptoms:
    'A dependency that is still failing receives a burst of calls each time the Resilience4j breaker half-opens.',
  causes: '`permittedNumberOfCallsInHalfOpenState` is 10 by default, and these calls can run concurrently.',
  detection: "Correlate bursts at the dependency with the breaker's transitions to the half-open state.",
  prevention:
    'Lower the number of permitted calls if the dependency cannot take such a burst. Fewer trials make the decision to close less reliable.',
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
  symptoms:
    'A Resilience4j breaker still reports the open state long after its wait duration, so a health check based on it keeps traffic away.',
  causes: 'By default, the next call triggers the transition to half-open. Without traffic, there is no such call.',
  detection: 'Alert on a breaker that is open for longer than its wait duration and receives no calls.',
  prevention: "Enable `automaticTransitionFromOpenToHalfOpenEnabled`, or do not route traffic by the breaker's state.",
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

const boundaryBurst = weakness('resilience4j/boundary-burst', {
  title: 'Twice the limit passes at the boundary of a period',
  section: 'Resilience4j: RateLimiter',
  symptoms: 'With a limit of 50 calls per second, up to 100 calls pass within half a second.',
  causes:
    'The rate limiter renews all permits at the start of each period, so a burst across a boundary uses the permits of two periods.',
  detection: 'Measure admitted calls in a sliding window instead of per period.',
  prevention: 'Use a shorter period with proportionally fewer permits, such as 10 per 200 ms.',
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
    ...guardPatterns('resilience4j', {
      section,
      prevention: 'List the exceptions for client errors in `ignoreExceptions`.',
    }),
  ],
});
