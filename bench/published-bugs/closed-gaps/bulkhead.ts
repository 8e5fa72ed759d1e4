/** Bugs in the bulkhead that were once missed, or found only by white-box rules. */
import { type Bug, oneEdit } from '../bug.ts';

export const bulkhead: readonly Bug[] = [
  oneEdit(
    'newest-waiter-first',
    'a free permit goes to the newest waiter, so older ones are rejected although it was their turn',
    {
      file: 'pool.ts',
      from: 'const [next] = waiters;',
      to: 'const next = [...waiters].at(-1);',
    },
  ),
  oneEdit(
    'expired-waiter-frees-permit',
    'a waiter that gives up returns a permit that it never had, so the pool grows',
    {
      file: 'pool.ts',
      from: 'waiters.delete(timerName);\n          refuse();',
      to: 'waiters.delete(timerName);\n          inUse--;\n          refuse();',
    },
  ),
  oneEdit('timeout-reported-as-rejection', 'a call that the dependency may still execute is reported as rejected', {
    file: 'bulkhead.ts',
    from: "answer === undefined ? 'timeout'",
    to: "answer === undefined ? 'rejected'",
  }),
  oneEdit(
    'pools-share-timer-names',
    "a waiter replaces the timer of another pool's waiter, which then waits without a limit",
    {
      file: 'pool.ts',
      from: 'name} wait',
      to: 'size} wait',
    },
  ),
];
