/** Ten published circuit breaker bugs. */
import type { Bug } from './bug.ts';

export const circuitBreaker: readonly Bug[] = [
  {
    name: 'ignored-outcome-keeps-its-place',
    source: 'https://github.com/resilience4j/resilience4j/issues/544',
    about: 'a trial that ends in an ignored error keeps its slot, so the circuit stays half-open forever',
    edits: [
      { file: 'breaker.ts', from: "if (outcome === 'ignored') trials--;", to: "if (outcome === 'ignored') return;" },
    ],
  },
  {
    name: 'late-failure-stops-the-clock',
    source: 'https://github.com/nodeshift/opossum/issues/385',
    about: 'a failure that arrives while the circuit is open cancels the reset timer, so it never half-opens',
    edits: [
      { file: 'breaker.ts', from: 'admit(now) {\n      wake(now);', to: 'admit(now) {' },
      {
        file: 'circuit-breaker.ts',
        from: 'const { state, period } = call.admission;',
        to: "const { state, period } = call.admission;\n    if (outcome !== 'ok' && state === 'Closed' && call.breaker.period !== period) timers.cancel('reset ' + circuitOf(call.instance));",
      },
    ],
  },
  {
    name: 'failed-trial-below-volume',
    source: 'https://github.com/nodeshift/opossum/issues/276',
    about: 'a failed trial reopens the circuit only at the minimum volume, which trials never reach',
    edits: [
      {
        file: 'breaker.ts',
        from: "else if (outcome.failed || outcome.slow) move('Open', now);",
        to: "else if (outcome.failed || outcome.slow) {\n          if (window.sum(now).calls >= settings.minimumVolume) move('Open', now);\n        }",
      },
    ],
  },
  {
    name: 'counts-calls-of-before',
    source: 'https://github.com/App-vNext/Polly/issues/217',
    about: 'calls admitted before the circuit opened decide the trial',
    edits: [{ file: 'breaker.ts', from: 'if (admission.period !== period) return;', to: '' }],
  },
  {
    name: 'slow-rate-without-volume',
    source: 'https://github.com/resilience4j/resilience4j/issues/808',
    about: 'the slow-call rate is evaluated below the minimum volume',
    edits: [
      {
        file: 'breaker.ts',
        from: 'if (calls < settings.minimumVolume) return;',
        to: 'if (calls < settings.minimumVolume && slow <= calls * settings.slowRateThreshold) return;',
      },
    ],
  },
  {
    name: 'failures-never-fall-out',
    source: 'https://github.com/vert-x3/vertx-circuit-breaker/issues/24',
    about: 'failures never expire from the window',
    edits: [
      { file: 'breaker.ts', from: 'if (filled[slot] !== bucket) {', to: 'if ((filled[slot] as number) < 0) {' },
      {
        file: 'breaker.ts',
        from: 'if ((filled[slot] as number) <= oldest) continue;',
        to: 'if (oldest < -buckets) continue;',
      },
    ],
  },
  {
    name: 'failed-trial-closes',
    source: 'https://github.com/Comcast/jrugged/issues/21',
    about: 'a failed trial closes the circuit',
    edits: [
      {
        file: 'breaker.ts',
        from: "else if (outcome.failed || outcome.slow) move('Open', now);",
        to: "else if (outcome.failed || outcome.slow) move('Closed', now);",
      },
    ],
  },
  {
    name: 'first-trial-not-counted',
    source: 'https://github.com/projectbeskar/virtrigaud/pull/100',
    about: 'the call that half-opens the circuit is not counted, so one extra trial is admitted',
    edits: [{ file: 'breaker.ts', from: 'trials >= settings.trialCalls)', to: 'trials > settings.trialCalls)' }],
  },
  {
    name: 'old-counts-after-closing',
    source: 'https://github.com/Netflix/Hystrix/issues/235',
    about: 'the window is not cleared on closing, so the old failures reopen the circuit immediately',
    edits: [{ file: 'breaker.ts', from: 'successes = 0;\n    window.clear();', to: 'successes = 0;' }],
  },
  {
    name: 'failures-restart-the-reset-time',
    source: 'https://github.com/agberohq/agbero/issues/7',
    about: 'each failure that arrives while the circuit is open postpones the next trial',
    edits: [
      {
        file: 'breaker.ts',
        from: 'if (admission.period !== period) return;',
        to: "if (state === 'Open' && outcome !== 'ignored' && outcome.failed) since = now;\n      if (admission.period !== period) return;",
      },
    ],
  },
];
