/** Bugs in the circuit breaker that were once missed, or found only by white-box rules. */
import { type Bug, oneEdit } from '../bug.ts';

export const circuitBreaker: readonly Bug[] = [
  oneEdit(
    'state-instead-of-period',
    'a late failure from before the circuit opened counts against it after it has closed again',
    {
      file: 'breaker.ts',
      from: 'admission.period !== period',
      to: 'admission.state !== state',
    },
  ),
  oneEdit('opens-at-threshold', 'the circuit opens when the failure rate equals the threshold, without exceeding it', {
    file: 'breaker.ts',
    from: 'failed > calls * settings.failureRateThreshold',
    to: 'failed >= calls * settings.failureRateThreshold',
  }),
  oneEdit(
    'successes-outlive-reopening',
    'trials that succeeded before the circuit reopened count towards closing it the next time',
    {
      file: 'breaker.ts',
      from: 'trials = 0;\n    successes = 0;',
      to: "trials = 0;\n    if (to === 'Closed') successes = 0;",
    },
  ),
  oneEdit(
    'client-error-from-dependency-fails',
    "a 4xx response is passed on as the dependency's failure, and can open the circuit",
    {
      file: 'circuit-breaker.ts',
      from: "outcome === 'ok' || outcome === 'bad' ? outcome : 'error'",
      to: "outcome === 'ok' ? outcome : 'error'",
    },
  ),
];
