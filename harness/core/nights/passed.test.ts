import { expect, test } from 'vitest';
import type { PointResult, Sweep } from '../test/points.ts';
import { passedStepsOf } from './passed.ts';

const at = (id: string, outcome: PointResult['outcome']) => ({
  id,
  outcome,
  action: '',
  call: '',
  fault: '',
  window: '',
});
const pay = at('suite.POST /pay#1111/api/hold/db:COMMIT', 'PASS');
const points = [pay, at('suite.POST /add#2222/api/hold/db:COMMIT', 'FAIL')];
const passedWith = (change: Partial<Sweep>) =>
  passedStepsOf({ partial: false, points, account: [], notes: [], details: {}, ...change }, 'races');

test('a route passes beside one that fails', () => {
  expect(passedWith({})).toEqual(['POST /pay']);
});

test.each<[string, Partial<Sweep>]>([
  ['points that were not planned', { hasUnplanned: true }],
  ['an untried point of another shape', { points: [pay, at('suite.POST /pay#3333/api/hold/db:COMMIT', 'SKIPPED')] }],
  ['a suspicion', { details: { suspicions: [{ point: pay.id }] } }],
  ['a pair that was not raced', { details: { unstaged: [{ steps: ['suite.POST /pay#1111'] }] } }],
  ['a partial result', { partial: true }],
])('a route does not pass with %s', (_, change) => {
  expect(passedWith(change)).toEqual([]);
});
