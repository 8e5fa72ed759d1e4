import { expect, test } from 'vitest';
import { fakeEnvironment } from '../parts/environment.fixture.ts';
import { rateLimitNode, reference } from './rate-limit.ts';

test('a duplicate of a denied loan is denied again, although tokens have been refilled', () => {
  const { environment, sent, wait } = fakeEnvironment({ nodes: ['q1', 'l1'] });
  const quota = rateLimitNode({ ...environment, roles: { q1: 'quota', l1: 'limiter' } }, reference);
  const borrow = (id: number, wanted: number) => {
    quota.onMessage('l1', { type: 'borrow', id, user: 'u', wanted });
    return sent.at(-1)?.message;
  };
  borrow(1, reference.burst);
  expect(borrow(2, 1)).toMatchObject({ count: 0 });
  wait(500);
  expect([borrow(2, 1), borrow(3, 1)]).toMatchObject([{ count: 0 }, { count: 1 }]);
});
