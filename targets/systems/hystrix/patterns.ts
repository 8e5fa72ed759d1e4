/** The target `hystrix`: a command for each back-end, with its circuit breaker and its pool of threads. */
import { defineTarget, seconds } from '../../../harness/core/model/define.ts';
import { illness } from '../parts/backend.ts';
import { weakness } from '../parts/define.ts';
import { guard, guardedCalls, guardPatterns, guardSystem, otherBackendServed } from '../parts/guard.ts';

const imports = `
import com.netflix.hystrix.*;
import com.netflix.hystrix.exception.*;`;

const members = `
  static String guarded(String backend, Callable<String> call) {
    var setter = HystrixCommand.Setter.withGroupKey(HystrixCommandGroupKey.Factory.asKey(Boolean.getBoolean("ownPools") ? backend : "all"))
        .andCommandKey(HystrixCommandKey.Factory.asKey(backend))
        .andThreadPoolPropertiesDefaults(HystrixThreadPoolProperties.Setter().withCoreSize(Integer.getInteger("threads")))
        .andCommandPropertiesDefaults(HystrixCommandProperties.Setter()
            .withExecutionTimeoutEnabled(false)
            .withCircuitBreakerRequestVolumeThreshold(Integer.getInteger("window"))
            .withCircuitBreakerSleepWindowInMilliseconds(2000));
    try {
      return new HystrixCommand<String>(setter) {
        protected String run() throws Exception {
          try {
            return call.call();
          } catch (CallersMistake mistake) {
            throw Boolean.getBoolean("ignoresMistakes") ? new HystrixBadRequestException("400") : mistake;
          }
        }
      }.execute();
    } catch (HystrixRuntimeException error) {
      return switch (error.getFailureType()) {
        case SHORTCIRCUIT -> "open";
        case REJECTED_THREAD_EXECUTION -> "full";
        default -> throw error;
      };
    }
  }

  static boolean isOpen(String backend) {
    var breaker = HystrixCircuitBreaker.Factory.getInstance(HystrixCommandKey.Factory.asKey(backend));
    return breaker != null && breaker.isOpen();
  }`;

const sharedPool = weakness('hystrix/shared-pool', {
  title: 'A dependency that hangs takes the threads of another',
  section: 'Hystrix: How it Works, Isolation',
  symptoms: 'Calls to a healthy service are rejected',
  causes: 'Commands of one group share one pool',
  prevention: 'A pool for each dependency',
  scenario: {
    ...guardedCalls,
    rate: 20,
    duration: seconds(8),
    settings: { threads: 10, window: 1000 },
    faults: [illness(2, 8, 'n2', { latencyMs: 3500 })],
    checkers: [otherBackendServed],
  },
  expect: ['cascading-failure'],
  flaws: { 'one-pool': { about: 'one pool for both back-ends', switches: { ownPools: false } } },
});

export const hystrix = defineTarget({
  ...guard,
  name: 'hystrix',
  // A full pool counts as a failure: with the default of ten threads a machine that stalls would open breakers.
  reference: { threads: 150, ownPools: true, ignoresMistakes: true, window: 20, timeoutMs: 4000 },
  system: guardSystem('hystrix', ['com.netflix.hystrix:hystrix-core:1.5.18'], imports, members),
  patterns: [
    sharedPool,
    ...guardPatterns('hystrix', {
      section: 'Hystrix: How To Use, Error Propagation',
      prevention: '`HystrixBadRequestException`',
    }),
  ],
});
