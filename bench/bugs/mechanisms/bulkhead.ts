import type { Bug } from '../bug.ts';

export const bugs: readonly Bug[] = [
  {
    name: 'newest-waiter-first',
    set: 'closed-gaps',
    about: 'a free permit goes to the newest waiter, so older ones are rejected although it was their turn',
    edits: [{ file: 'pool.ts', from: 'const [next] = waiters;', to: 'const next = [...waiters].at(-1);' }],
  },
  {
    name: 'expired-waiter-frees-permit',
    set: 'closed-gaps',
    about: 'a waiter that gives up returns a permit that it never had, so the pool grows',
    edits: [
      {
        file: 'pool.ts',
        from: 'waiters.delete(timerName);\n          refuse();',
        to: 'waiters.delete(timerName);\n          inUse--;\n          refuse();',
      },
    ],
  },
  {
    name: 'timeout-reported-as-rejection',
    set: 'closed-gaps',
    about: 'a call that the dependency may still execute is reported as rejected',
    edits: [{ file: 'bulkhead.ts', from: "answer === undefined ? 'timeout'", to: "answer === undefined ? 'rejected'" }],
  },
  {
    name: 'pools-share-timer-names',
    set: 'closed-gaps',
    about: "a waiter replaces the timer of another pool's waiter, which then waits without a limit",
    edits: [{ file: 'pool.ts', from: 'name} wait', to: 'size} wait' }],
  },
  {
    name: 'rejected-waiter-stays',
    set: 'practice',
    about: 'a call that was rejected after waiting keeps its place in the queue and is sent to the dependency later',
    edits: [{ file: 'pool.ts', from: 'waiters.delete(timerName);\n          refuse();', to: 'refuse();' }],
  },
  {
    name: 'wait-timer-not-cancelled',
    set: 'practice',
    about: 'a queued call that got a permit is reported as rejected while the dependency executes it',
    edits: [{ file: 'pool.ts', from: 'timers.cancel(timerName);', to: '' }],
  },
  {
    name: 'error-keeps-permit',
    set: 'practice',
    about: 'each error response leaks a permit, so after ten errors every call to that dependency is rejected for good',
    edits: [
      {
        file: 'bulkhead.ts',
        from: 'if (answer !== undefined || settings.returnsPermits) pool.release();',
        to: "if (answer === undefined ? settings.returnsPermits : field(answer, 'outcome') === 'ok') pool.release();",
      },
    ],
  },
  {
    name: 'handed-over-permit-counted-free',
    set: 'practice',
    about:
      'a permit that is passed to a waiter also counts as free, so a slow dependency gets more concurrent calls than its pool allows',
    edits: [
      {
        file: 'pool.ts',
        from: 'if (next === undefined) {\n        inUse--;\n        return;\n      }',
        to: 'inUse--; if (next === undefined) return;',
      },
    ],
  },
  {
    name: 'waiter-named-by-queue-length',
    set: 'practice',
    about: 'a call that joins the queue can replace one that is still waiting, which then never gets a response',
    edits: [{ file: 'pool.ts', from: `wait \${waits++}`, to: `wait \${waiters.size}` }],
  },
  {
    name: 'queue-limit-across-pools',
    set: 'practice',
    about:
      'the queue limit is applied to all pools together, so one hanging service gets calls to healthy services rejected',
    edits: [
      {
        file: 'bulkhead.ts',
        from: '      const { callTimeoutMs } = settings;',
        to: "      const { callTimeoutMs } = settings;\n      if (settings.isBounded && sum((each) => each.waiting()) >= settings.queueLength) {\n        metrics.add('bulkhead_rejected_total');\n        return reply({ outcome: 'rejected' });\n      }",
      },
    ],
  },
  {
    name: 'pool-dropped-while-in-use',
    set: 'held-out',
    about:
      'a pool with an empty queue is discarded while calls still hold permits, so a slow service gets more calls than the limit',
    edits: [
      {
        file: 'bulkhead.ts',
        from: '          reply({ outcome: answer === undefined',
        to: '          // Do not keep pools that nobody is waiting for.\n          if (pool.waiting() === 0) pools.delete(to);\n          reply({ outcome: answer === undefined',
      },
    ],
  },
  {
    name: 'handed-over-permit-counted-twice',
    set: 'held-out',
    about:
      'a permit passed to a waiter is counted twice, so the pool shrinks after each burst until it rejects every call',
    edits: [
      {
        file: 'pool.ts',
        from: '      if (inUse < size) {\n        inUse++;\n        go();\n      } else if',
        to: '      const start = (): void => {\n        inUse++;\n        go();\n      };\n      if (inUse < size) start();\n      else if',
      },
      { file: 'pool.ts', from: 'waiters.set(timerName, go);', to: 'waiters.set(timerName, start);' },
    ],
  },
];
