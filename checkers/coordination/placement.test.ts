/** Where data lies, and how much of it moves. */
import { describe, expect, test } from 'vitest';
import { follows, historyOf, names, note } from '../lib/history.fixture.ts';
import { balance } from './balance.ts';
import { movement } from './movement.ts';

describe('balance', () => {
  const judge = (...looks: readonly (readonly number[])[]) => {
    const observations = looks.flatMap((look, at) => look.map((rows, place) => follows(`n${place + 1}`, at, { rows })));
    return balance({ gauge: 'rows', atMost: 1.5 }).check(historyOf({ observations }));
  };

  test('convicts a node that has more than its share, and names it', () => {
    const verdict = judge([10, 31, 19]);
    expect(names(verdict)).toEqual(['unbalanced']);
    expect(verdict.summary).toContain('n2 has 31 of 60 rows, 1.55 times the average of 3 nodes');
  });

  test('acquits at the limit, beside a spare, and where it has evened out in the end', () => {
    expect(judge([10, 30, 20]).valid).toBe('valid');
    expect(judge([10, 30, 20, 0]).valid).toBe('valid');
    expect(judge([1, 58, 1], [20, 20, 20]).valid).toBe('valid');
  });

  test('does not know where there is nothing to compare', () => {
    expect(judge().valid).toBe('unknown');
    expect(judge([60, 0]).valid).toBe('unknown');
  });
});

describe('movement', () => {
  const judge = (resizes: number, moved: number) => {
    const events = Array.from({ length: resizes }, (_, at) => note('n1', 'rebalanced', null, at));
    const checker = movement({ slots: 100, atMost: 0.3, counter: 'moves', note: 'rebalanced' });
    return checker.check(historyOf({ events, observations: [follows('n1', 10, { moves: moved })] }));
  };

  test('convicts more moves than the share of each shard that came or went, and none at all', () => {
    expect(names(judge(2, 61))).toEqual(['moves-too-much']);
    expect(names(judge(2, 0))).toEqual(['never-rebalanced']);
  });

  test('acquits a share, and does not know where no shard came or went', () => {
    expect(judge(2, 60).valid).toBe('valid');
    expect(judge(0, 0).valid).toBe('unknown');
  });
});
