/** The target `resilience4j`: a circuit breaker for each back-end, or a rate limiter. */
import { admission, limitedError } from '../../../checkers/traffic/admission.ts';
import { concat, repeat, sleep, stagger, timeLimit } from '../../../harness/core/generators/generators.ts';
import { defineTarget, defineWorkload, milliseconds, seconds } from '../../../harness/core/model/define.ts';
import { illness } from '../parts/backend.ts';
import { weakness } from '../parts/define.ts';
import { callClient, guard, guardedCalls, guardPatterns, guardSystem } from '../parts/guard.ts';
import { leavesOpen, openMs, singleProbes } from './checkers.ts';

const limit = 50;

const imports = `
import io.github.resilience4j.circuitbreaker.*;
import io.github.resilience4j.ratelimiter.*;
import java.time.Duration;`;

const members = `
  static final CircuitBreakerRegistry breakers = CircuitBreakerRegistry.of(CircuitBreakerConfig.custom()
      .slidingWindowSize(Integer.getInteger("window"))
      .waitDurationInOpenState(Duration.ofMillis(${openMs}))
      .permittedNumberOfCallsInHalfOpenState(Integer.getInteger("probes"))
      .automaticTransitionFromOpenToHalfOpenEnabled(Boolean.getBoolean("automaticTransition"))
      .ignoreException(error -> Boolean.getBoolean("ignoresMistakes") && error instanceof CallersMistake)
      .build());
  static final RateLimiter limiter = RateLimiter.of("all", RateLimiterConfig.custom()
      .limitRefreshPeriod(Duration.ofMillis(Integer.getInteger("periodMs")))
      .limitForPeriod(${limit} * Integer.getInteger("periodMs") / 1000)
      .timeoutDuration(Duration.ZERO)
      .build());

  static String guarded(String backend, Callable<String> call) throws Exception {
    if (Boolean.getBoolean("limits")) return limiter.acquirePermission() ? "ok" : "${limitedError}";
    try {
      return breakers.circuitBreaker(backend).executeCallable(call);
    } catch (CallNotPermittedException rejection) {
      return "open";
    }
  }

  static boolean isOpen(String backend) {
    return breakers.circuitBreaker(backend).getState() == CircuitBreaker.State.OPEN;
  }`;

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
    faults: [illness(1, 6, 'all', { failureRate: 1, latencyMs: 400 })],
    checkers: [singleProbes],
  },
  expect: ['probe-herd'],
  flaws: { 'ten-probes': { about: 'ten calls are permitted', switches: { probes: 10 } } },
});

const stuckOpen = weakness('resilience4j/stuck-open', {
  title: 'A breaker without calls stays open',
  section,
  symptoms: 'A health check that reads the state keeps traffic away for ever',
  causes: 'By default only a call ends the open state',
  prevention: '`automaticTransitionFromOpenToHalfOpenEnabled`',
  scenario: {
    ...opening,
    duration: seconds(4),
    settle: seconds(6),
    faults: [illness(1, 4, 'all', { failureRate: 1 })],
    checkers: [leavesOpen],
  },
  expect: ['stuck-open'],
  flaws: { 'no-transition': { about: 'no automatic transition', switches: { automaticTransition: false } } },
});

/** Each begins a fifth of a second earlier in the second than the one before: one of five lies across any boundary. */
const burstEvery = milliseconds(1800);
const burstLasts = milliseconds(500);

const bursts = defineWorkload({
  checkers: () => [],
  name: 'call-bursts',
  about: 'calls for half a second, after each pause of more than a second',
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
    // The first burst meets a cold JVM.
    duration: 6 * burstEvery,
    settle: 0,
    // Ten at once must pass, and a whole second's worth may.
    checkers: [admission({ rate: limit, burst: 10, slack: limit - 10, uncertainMs: 500 })],
    settings: { limits: true },
  },
  expect: ['over-admission'],
  flaws: { 'long-period': { about: '50 in a period of a second', switches: { periodMs: 1000 } } },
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
  system: guardSystem('resilience4j', jars, imports, members),
  clients: { ...guard.clients, [bursts.name]: callClient },
  workloads: [bursts],
  patterns: [
    probeHerd,
    stuckOpen,
    boundaryBurst,
    ...guardPatterns('resilience4j', { section, prevention: '`ignoreExceptions`' }),
  ],
});
