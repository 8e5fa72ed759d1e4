import type { Bug } from '../bug.ts';

export const bugs: readonly Bug[] = [
  {
    name: 'ignored-outcome-keeps-its-place',
    set: 'published',
    source: 'https://github.com/resilience4j/resilience4j/issues/544',
    about: 'a trial that ends in an ignored error keeps its slot, so the circuit stays half-open forever',
    edits: [
      { file: 'breaker.ts', from: "if (outcome === 'ignored') trials--;", to: "if (outcome === 'ignored') return;" },
    ],
  },
  {
    name: 'late-failure-stops-the-clock',
    set: 'published',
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
    set: 'published',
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
    set: 'published',
    source: 'https://github.com/App-vNext/Polly/issues/217',
    about: 'calls admitted before the circuit opened decide the trial',
    edits: [{ file: 'breaker.ts', from: 'if (admission.period !== period) return;', to: '' }],
  },
  {
    name: 'slow-rate-without-volume',
    set: 'published',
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
    set: 'published',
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
    set: 'published',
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
    set: 'published',
    source: 'https://github.com/projectbeskar/virtrigaud/pull/100',
    about: 'the call that half-opens the circuit is not counted, so one extra trial is admitted',
    edits: [{ file: 'breaker.ts', from: 'trials >= settings.trialCalls)', to: 'trials > settings.trialCalls)' }],
  },
  {
    name: 'old-counts-after-closing',
    set: 'published',
    source: 'https://github.com/Netflix/Hystrix/issues/235',
    about: 'the window is not cleared on closing, so the old failures reopen the circuit immediately',
    edits: [{ file: 'breaker.ts', from: 'successes = 0;\n    window.clear();', to: 'successes = 0;' }],
  },
  {
    name: 'failures-restart-the-reset-time',
    set: 'published',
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
  {
    name: 'state-instead-of-period',
    set: 'closed-gaps',
    about: 'a late failure from before the circuit opened counts against it after it has closed again',
    edits: [{ file: 'breaker.ts', from: 'admission.period !== period', to: 'admission.state !== state' }],
  },
  {
    name: 'opens-at-threshold',
    set: 'closed-gaps',
    about: 'the circuit opens when the failure rate equals the threshold, without exceeding it',
    edits: [
      {
        file: 'breaker.ts',
        from: 'failed > calls * settings.failureRateThreshold',
        to: 'failed >= calls * settings.failureRateThreshold',
      },
    ],
  },
  {
    name: 'successes-outlive-reopening',
    set: 'closed-gaps',
    about: 'trials that succeeded before the circuit reopened count towards closing it the next time',
    edits: [
      {
        file: 'breaker.ts',
        from: 'trials = 0;\n    successes = 0;',
        to: "trials = 0;\n    if (to === 'Closed') successes = 0;",
      },
    ],
  },
  {
    name: 'client-error-from-dependency-fails',
    set: 'closed-gaps',
    about: "a 4xx response is passed on as the dependency's failure, and can open the circuit",
    edits: [
      {
        file: 'circuit-breaker.ts',
        from: "outcome === 'ok' || outcome === 'bad' ? outcome : 'error'",
        to: "outcome === 'ok' ? outcome : 'error'",
      },
    ],
  },
  {
    name: 'slow-successes-forgotten',
    set: 'subtle',
    about: 'a slow call counts only if it also failed',
    edits: [{ file: 'breaker.ts', from: 'if (outcome.slow) slow', to: 'if (outcome.slow && outcome.failed) slow' }],
  },
  {
    name: 'closes-on-first-success',
    set: 'subtle',
    about: 'the circuit closes as soon as all trials so far have succeeded, however few',
    edits: [{ file: 'breaker.ts', from: '++successes >= settings.trialCalls', to: '++successes >= trials' }],
  },
  {
    name: 'bucket-keeps-failures',
    set: 'practice',
    about: 'old failures stay in reused buckets, so the circuit opens on a healthy dependency',
    edits: [{ file: 'breaker.ts', from: 'failed[slot] = 0;', to: '' }],
  },
  {
    name: 'ramp-in-wrong-unit',
    set: 'practice',
    about: 'the ramp lasts a millisecond, so a dependency that has just recovered gets the full load at once',
    edits: [
      {
        file: 'breaker.ts',
        from: 'const rampTime = settings.rampMs * 1e6;',
        to: 'const rampTime = settings.rampMs * 1e3;',
      },
    ],
  },
  {
    name: 'slow-trial-passes',
    set: 'practice',
    about: 'slow trial calls close the circuit, so clients wait for a dependency that has not recovered',
    edits: [{ file: 'breaker.ts', from: 'outcome.failed || outcome.slow', to: 'outcome.failed' }],
  },
  {
    name: 'old-calls-dilute-failure-rate',
    set: 'practice',
    about:
      'calls of a long healthy period stay in the window, so the circuit stays closed although every call now fails',
    edits: [{ file: 'breaker.ts', from: 'calls[slot] = 0;', to: '' }],
  },
  {
    name: 'timeout-not-a-failure',
    set: 'practice',
    about:
      'timeouts count only as slow, so the circuit stays closed when 40% of calls return errors and another 40% time out',
    edits: [{ file: 'circuit-breaker.ts', from: "failed: outcome !== 'ok'", to: "failed: outcome === 'error'" }],
  },
  {
    name: 'slow-counts-never-expire',
    set: 'practice',
    about:
      'a reused bucket keeps its old count of slow calls, so the circuit keeps opening after the dependency has recovered',
    edits: [{ file: 'breaker.ts', from: '        slow[slot] = 0;\n', to: '' }],
  },
  {
    name: 'trial-slots-kept-after-reopening',
    set: 'held-out',
    about:
      'trial slots stay taken after a failed trial, so the circuit never closes again and rejects calls to a healthy service',
    edits: [
      {
        file: 'breaker.ts',
        from: '    ramping = true;\n    trials = 0;',
        to: "    ramping = true;\n    if (to === 'Closed') trials = 0;",
      },
    ],
  },
  {
    name: 'call-timeout-per-instance',
    set: 'held-out',
    about:
      'concurrent calls to an instance share one timeout, so unanswered calls hang and are never counted as failures',
    edits: [
      {
        file: 'circuit-breaker.ts',
        from: `timers.cancel(\`call \${id}\`);`,
        to: `timers.cancel(\`call \${call.instance}\`);`,
      },
      { file: 'circuit-breaker.ts', from: `timers.set(\`call \${id}\`,`, to: `timers.set(\`call \${instance}\`,` },
    ],
  },
];
