import { describe, expect, test } from 'vitest';
import { follows, historyOf, names, note } from '../lib/history.fixture.ts';
import { balance } from './balance.ts';
import { movement } from './movement.ts';

describe('balance', () => {
  const check = (...samples: readonly (readonly number[])[]) => {
    const observations = samples.flatMap((sample, at) => sample.map((rows, i) => follows(`n${i + 1}`, at, { rows })));
    return balance({ gauge: 'rows', atMost: 1.5 }).check(historyOf({ observations }));
  };

  test('names the node that exceeds its share', () => {
    const verdict = check([10, 31, 19]);
    expect(names(verdict)).toEqual(['unbalanced']);
    expect(verdict.summary).toContain('n2 has 31 of 60 rows, 1.55 times the average of 3 nodes');
  });

  test('passes at the limit, with a spare node, and if the imbalance is gone by the end', () => {
    expect(check([10, 30, 20]).valid).toBe('valid');
    expect(check([10, 30, 20, 0]).valid).toBe('valid');
    expect(check([1, 58, 1], [20, 20, 20]).valid).toBe('valid');
  });

  test('is inconclusive with fewer than two nodes', () => {
    expect(check().valid).toBe('unknown');
    expect(check([60, 0]).valid).toBe('unknown');
  });
});

describe('movement', () => {
  const check = (resizes: number, moved: number) => {
    const events = Array.from({ length: resizes }, (_, at) => note('n1', 'rebalanced', null, at));
    const checker = movement({ slots: 100, atMost: 0.3, counter: 'moves', note: 'rebalanced' });
    return checker.check(historyOf({ events, observations: [follows('n1', 10, { moves: moved })] }));
  };

  test('detects too much movement, and no movement at all', () => {
    expect(names(check(2, 61))).toEqual(['moves-too-much']);
    expect(names(check(2, 0))).toEqual(['never-rebalanced']);
  });

  test('passes at the limit, and is inconclusive without a resize', () => {
    expect(check(2, 60).valid).toBe('valid');
    expect(check(0, 0).valid).toBe('unknown');
  });
});
