/** Bugs in `retry` that the suite once missed, or found only in the nodes' own reports. */
import { type Bug, oneEdit } from '../bug.ts';

export const retry: readonly Bug[] = [
  oneEdit('budget-overdrawn', 'a caller retries with only a fraction of a retry left in its budget', {
    file: 'retry.ts',
    from: 'budget < 1',
    to: 'budget <= 0',
  }),
  oneEdit('backoff-has-no-cap', 'late retries wait longer than the configured cap', {
    file: 'retry.ts',
    from: 'Math.min(settings.backoffCapMs, settings.backoffMs * 2 ** tries)',
    to: 'settings.backoffMs * 2 ** tries',
  }),
  oneEdit('no-jitter', 'calls that failed together retry together', {
    file: 'retry.ts',
    from: 'random.unit() * limit',
    to: '0.5 * limit',
  }),
  oneEdit('breaker-ignores-timeouts', 'the circuit never opens if the dependency does not answer', {
    file: 'retry.ts',
    from: 'record(isOk);',
    to: 'if (answer !== undefined) record(isOk);',
  }),
];
