import { expect, test } from 'vitest';
import { historyOf, ok } from '../../checkers/lib/history.fixture.ts';
import type { Json } from '../../harness/core/model/types.ts';
import { publish } from '../publish.ts';
import { drive, planOf } from './drive.fixture.ts';

test.each([
  ['nothing is missing', 3, 3],
  ['a round shows no progress', 2, 3],
])('final rounds repeat until %s', (_, handled, rounds) => {
  const published = [1, 2, 3].map((id) => ok('publish', id, null, id, id + 0.5, { key: 'k0' }));
  const done = (time: number): Json => [1, 2, 3].slice(0, Math.min(handled, 1 + time)).map((id) => ['k0', id]);
  let now = 0;
  const soFar = () =>
    historyOf({ operations: [...published, ok('effects', null, done(Math.floor(now / 1e9)), 10, 11, { node: 'c1' })] });
  const plan = planOf({}, { nodes: ['c1'], roles: { c1: 'consumer' }, soFar });
  const reads = drive(publish.final(plan), {
    count: 20,
    answer(_invocation, _index, at) {
      now = at;
      return { type: 'ok', output: done(Math.floor(at / 1e9)) };
    },
  });
  expect(reads.length).toBe(rounds);
});
