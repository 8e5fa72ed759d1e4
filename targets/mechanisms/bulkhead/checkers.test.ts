import { expect, test } from 'vitest';
import { fail, follows } from '../../../checkers/lib/history.fixture.ts';
import { refusals } from '../../../checkers/traffic/refusals.ts';
import { callCompletion } from '../parts/clients.ts';
import { outcomeOf } from '../testing/outcome.ts';
import { queueLength } from './checkers/queue-length.ts';

test('a queue may be full but not exceed its limit', () => {
  const of = (longestQueue: number) =>
    outcomeOf(queueLength(), { observations: [{ ...follows('c1', 0), state: { role: 'caller', longestQueue } }] });
  expect([of(10), of(11), outcomeOf(queueLength(), {})]).toEqual(['valid', 'overlong-queue', 'abstained']);
});

test('a failed call must have a known reason', () => {
  const of = (outcome: string | null) =>
    outcomeOf(refusals(['rejected']), {
      operations: [{ ...fail('call', null, 0, 1), completion: callCompletion({ outcome }) }],
    });
  expect([of('rejected'), of(null)]).toEqual(['valid', 'unexplained-failure']);
});
