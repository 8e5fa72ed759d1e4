import type { Bug } from '../bug.ts';

export const bugs: readonly Bug[] = [
  {
    name: 'budget-overdrawn',
    set: 'closed-gaps',
    about: 'a caller retries with only a fraction of a retry left in its budget',
    edits: [{ file: 'retry.ts', from: 'budget < 1', to: 'budget <= 0' }],
  },
  {
    name: 'backoff-has-no-cap',
    set: 'closed-gaps',
    about: 'late retries wait longer than the configured cap',
    edits: [
      {
        file: 'retry.ts',
        from: 'Math.min(settings.backoffCapMs, settings.backoffMs * 2 ** tries)',
        to: 'settings.backoffMs * 2 ** tries',
      },
    ],
  },
  {
    name: 'no-jitter',
    set: 'closed-gaps',
    about: 'calls that failed together retry together',
    edits: [{ file: 'retry.ts', from: 'random.unit() * limit', to: '0.5 * limit' }],
  },
  {
    name: 'breaker-ignores-timeouts',
    set: 'closed-gaps',
    about: 'the circuit never opens if the dependency does not answer',
    edits: [{ file: 'retry.ts', from: 'record(isOk);', to: 'if (answer !== undefined) record(isOk);' }],
  },
  {
    name: 'keys-restart-at-zero',
    set: 'practice',
    about: 'a restarted caller reuses idempotency keys, so new calls succeed without being performed',
    edits: [{ file: 'retry.ts', from: 'let keys = random.int(0, 2 ** 40);', to: 'let keys = 0;' }],
  },
  {
    name: 'attempt-during-write-repeats',
    set: 'practice',
    about: 'an attempt that arrives while the previous one is being synced takes effect a second time',
    edits: [
      {
        file: 'service.ts',
        from: 'journal === undefined || (honoursKeys && inFlight.has(key))',
        to: 'journal === undefined',
      },
    ],
  },
  {
    name: 'budget-has-no-cap',
    set: 'practice',
    about: 'the budget grows during healthy periods, so the next outage starts a retry storm',
    edits: [
      {
        file: 'retry.ts',
        from: 'Math.min(settings.budgetBurst, budget + settings.budgetShare)',
        to: 'budget + settings.budgetShare',
      },
    ],
  },
  {
    name: 'backoff-outlasts-deadline',
    set: 'practice',
    about: 'a call to a hanging dependency returns up to 400 ms after its deadline',
    edits: [{ file: 'retry.ts', from: 'Math.min(pause, left)', to: 'pause' }],
  },
  {
    name: 'calls-share-backoff-timer',
    set: 'practice',
    about:
      'if two calls to one dependency back off at the same time, the first is never retried and gets no response, even at its deadline',
    edits: [{ file: 'retry.ts', from: `\`again \${call.key}\``, to: `\`again \${call.to}\`` }],
  },
  {
    name: 'empty-budget-reports-rejection',
    set: 'practice',
    about: 'a call that runs out of retry budget is reported as rejected although an attempt may have taken effect',
    edits: [
      {
        file: 'retry.ts',
        from: "attempts === 0 ? 'rejected' : 'timeout'",
        to: "attempts === 0 || (settings.hasBudget && budget < 1) ? 'rejected' : 'timeout'",
      },
    ],
  },
  {
    name: 'error-response-ends-call',
    set: 'held-out',
    about: 'an error from the dependency is not retried and is reported as a success, though the call had no effect',
    edits: [{ file: 'retry.ts', from: 'done(isOk ? answer : undefined);', to: 'done(answer);' }],
  },
  {
    name: 'key-from-timestamp',
    set: 'held-out',
    about: 'two calls in the same millisecond share an idempotency key, so one is acknowledged but never performed',
    edits: [
      {
        file: 'retry.ts',
        from: '  // Starts at a random value, so that keys are not reused after a restart.\n  let keys = random.int(0, 2 ** 40);',
        to: `  // Based on the time, so that keys are not reused after a restart.\n  const nextKey = (): string => \`\${self} \${Math.floor(clock.now() / 1e6)}\`;`,
      },
      { file: 'retry.ts', from: `key: \`\${self} \${keys++}\``, to: 'key: nextKey()' },
    ],
  },
];
