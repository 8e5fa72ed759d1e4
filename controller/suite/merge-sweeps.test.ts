import { expect, test } from 'vitest';
import { invalid } from '../../harness/core/model/verdict.ts';
import type { RunResult } from '../../targets/catalogue/results.ts';
import { mergeSweeps } from './merge-sweeps.ts';

function sweepAt(point: string, ...ids: string[]) {
  const found = ids.map((id) => ({ name: 'lost-update', id, point, because: 'Lost.', operations: [] }));
  const run: RunResult = {
    seed: 1,
    variant: {},
    valid: 'invalid',
    verdicts: [invalid('races', found, '')],
    anomalies: ['lost-update'],
    operations: 1,
    faults: 1,
    doubts: [],
    milliseconds: 1,
  };
  return {
    partial: false,
    points: [],
    account: [],
    notes: [],
    details: { suspicions: [{ point }], unobserved: ['cache'] },
    runs: [run],
  };
}

test('lists each finding once, and keeps the suspicions of all shards', () => {
  const merged = mergeSweeps([sweepAt('p', 'buy'), sweepAt('q', 'buy', 'pay'), sweepAt('r', 'buy')]);
  expect(merged?.runs.map(({ verdicts }) => verdicts[0]?.anomalies)).toMatchObject([
    [{ id: 'buy', because: 'Lost. It was also found at q, r.' }],
    [{ id: 'pay' }],
  ]);
  expect(merged?.details).toEqual({
    suspicions: [{ point: 'p' }, { point: 'q' }, { point: 'r' }],
    unobserved: ['cache'],
  });
});
