import { expect, it } from 'vitest';
import { fail, fault, historyOf, ok } from '#checkers/lib/history.fixture';
import { expectedActions } from './expectations.ts';

it('expects no write of a follower that has only ever answered with a conflict', () => {
  const conflict = { type: 'fail', error: 'precondition' } as const;
  const operations = [0, 10, 20].flatMap((at) => [
    ok('write', 1, null, at, at + 1, { node: 'n1' }),
    { ...fail('write', 2, at + 2, at + 3, { node: 'n2' }), completion: conflict },
  ]);
  const history = historyOf({ operations, faults: [fault('kill', ['n1'], 50, 60)] });
  expect(expectedActions(history, ['n1', 'n2']).map(({ nodes }) => nodes)).toEqual([['n1', 'n2']]);
});
