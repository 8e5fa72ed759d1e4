/** The `hystrix` target: one command per backend, each with a circuit breaker and a thread pool. */

import { seconds } from '#harness/core/model/define';
import { defineTarget } from '../../catalogue/define.ts';
import { javaSource } from '../java-source.ts';
import { degrade } from '../parts/backend.ts';
import { weakness } from '../parts/define.ts';
import { guard, guardedCalls, guardPatterns, guardSystem, otherBackendAvailable } from '../parts/guard.ts';

const sharedPool = weakness('hystrix/shared-pool', {
  title: 'A hanging dependency exhausts a shared thread pool',
  section: 'Hystrix: How it Works, Isolation',
  symptoms: 'While one dependency hangs, Hystrix also rejects calls to a healthy one.',
  causes:
    'Both commands use one thread pool, which is the default within a command group, and the hanging calls occupy all its threads.',
  detection: 'Look for thread pool rejections on commands whose own latency and error rate are normal.',
  prevention: 'Give each dependency its own thread pool key.',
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
      prevention: 'Wrap client errors in `HystrixBadRequestException`, which does not count as a failure.',
    }),
  ],
});
