/** The `hystrix` target: one command per backend, each with a circuit breaker and a thread pool. */
import { defineTarget, seconds } from '../../../harness/core/model/define.ts';
import { javaSource } from '../java-source.ts';
import { degrade } from '../parts/backend.ts';
import { weakness } from '../parts/define.ts';
import { guard, guardedCalls, guardPatterns, guardSystem, otherBackendAvailable } from '../parts/guard.ts';

const sharedPool = weakness('hystrix/shared-pool', {
  title: 'A hanging dependency exhausts a shared thread pool',
  section: 'Hystrix: How it Works, Isolation',
  symptoms: 'Calls to a healthy service are rejected',
  causes: 'Commands of one group share one pool',
  prevention: 'A pool for each dependency',
  scenario: {
    ...guardedCalls,
    rate: 20,
    duration: seconds(8),
    settings: { threads: 10, window: 1000 },
    faults: [degrade(2, 8, 'n2', { latencyMs: 3500 })],
    checkers: [otherBackendAvailable],
  },
  expect: ['cascading-failure'],
  flaws: { 'one-pool': { about: 'both backends share one thread pool', switches: { ownPools: false } } },
});

export const hystrix = defineTarget({
  ...guard,
  name: 'hystrix',
  // A pool rejection counts as a failure, so with the default of ten threads a host stall would open the breakers.
  reference: { threads: 150, ownPools: true, ignoresMistakes: true, window: 20, timeoutMs: 4000 },
  system: guardSystem('hystrix', ['com.netflix.hystrix:hystrix-core:1.5.18'], () => javaSource('hystrix/Guard.java')),
  patterns: [
    sharedPool,
    ...guardPatterns('hystrix', {
      section: 'Hystrix: How To Use, Error Propagation',
      prevention: '`HystrixBadRequestException`',
    }),
  ],
});
