import { describe, expect, test } from 'vitest';
import type { Invocation } from '../model/types.ts';
import type { Generator } from './generator.ts';
import { actions, drive, op, second } from './generators.fixture.ts';
import * as g from './generators.ts';
import * as apart from './generators-by-thread.ts';

describe('operations and order', () => {
  test('fromList generates its operations in order, then ends', () => {
    const { operations, doneAt } = drive(g.fromList([op('a'), op('b'), op('c')]));
    expect(operations.map(({ invocation }) => invocation.action)).toEqual(['a', 'b', 'c']);
    expect(doneAt).toBe(0);
  });

  test('limit counts operations, not calls of next', () => {
    expect(
      actions(
        g.limit(
          3,
          g.stagger(
            10,
            g.repeat(() => op('a')),
          ),
        ),
      ),
    ).toEqual(['a', 'a', 'a']);
  });

  test('concat continues while earlier operations are in flight', () => {
    const { operations } = drive(g.concat(g.once(op('a')), g.once(op('b'))), { latency: () => second });
    expect(operations.map(({ at }) => at)).toEqual([0, 0]);
  });

  test('phases begin only when every thread is free', () => {
    const { operations } = drive(g.phases(g.fromList([op('a'), op('a')]), g.once(op('b')), g.once(op('c'))), {
      latency: (_, thread) => second * (thread + 1),
      threads: 2,
    });
    expect(operations.map(({ at, invocation }) => [invocation.action, at / second])).toEqual([
      ['a', 0],
      ['a', 0],
      ['b', 2],
      ['c', expect.toSatisfy((at: number) => at > 2)],
    ]);
  });

  test('a time limit ends the load, and a pause between phases has the given length', () => {
    const load = g.timeLimit(
      second,
      g.stagger(
        20,
        g.repeat(() => op('a')),
      ),
    );
    const { operations, doneAt } = drive(g.phases(load, g.sleep(2 * second), g.once(op('z'))));
    const last = operations.at(-1);
    expect(last?.invocation.action).toBe('z');
    expect(last?.at).toBe(3 * second);
    expect(operations.slice(0, -1).every(({ at }) => at < second)).toBe(true);
    expect(doneAt).toBe(3 * second);
  });
});

describe('rates', () => {
  test.each([
    ['stagger', g.stagger],
    ['openLoop', g.openLoop],
  ])('%s gives its rate within 3 % over 10 000 operations, for each of five seeds', (_, paced) => {
    for (const seed of [1, 2, 3, 4, 5]) {
      const { operations } = drive(
        paced(
          100,
          g.repeat(() => op('a')),
        ),
        { seed },
      );
      const rate = (operations.length * second) / (operations.at(-1)?.at ?? 0);
      expect(rate).toBeGreaterThan(97);
      expect(rate).toBeLessThan(103);
    }
  });

  test('the gaps of an open loop are exponential: their deviation is their mean', () => {
    const { operations } = drive(
      g.openLoop(
        100,
        g.repeat(() => op('a')),
      ),
    );
    const gaps = operations.slice(1).map(({ at }, index) => at - (operations[index]?.at ?? 0));
    const mean = gaps.reduce((sum, gap) => sum + gap, 0) / gaps.length;
    const deviation = Math.sqrt(gaps.reduce((sum, gap) => sum + (gap - mean) ** 2, 0) / gaps.length);
    expect(deviation / mean).toBeGreaterThan(0.95);
    expect(deviation / mean).toBeLessThan(1.05);
  });

  test('slow answers do not slow an open loop down as long as a thread is free', () => {
    const slow = { latency: () => second, threads: 400, most: 2000 };
    const times = (options: object) =>
      drive(
        g.openLoop(
          100,
          g.repeat(() => op('a')),
        ),
        { ...options, most: 2000 },
      ).operations.map(({ at }) => at);
    expect(times(slow)).toEqual(times({ threads: 400 }));
  });

  test('an open loop catches up after all threads were busy, and stagger does not', () => {
    const stuck = { latency: (_: Invocation, thread: number) => (thread === 0 ? second : 1), threads: 1, most: 200 };
    const rate = (generator: Generator) => {
      const { operations } = drive(generator, {
        ...stuck,
        latency: (i: Invocation) => (i.action === 'slow' ? second : 1),
      });
      return operations.filter(({ at }) => at > second && at < second + second / 50).length;
    };
    const load = () =>
      g.concat(
        g.once(op('slow')),
        g.repeat(() => op('a')),
      );
    expect(rate(g.openLoop(100, load()))).toBeGreaterThan(80);
    expect(rate(g.stagger(100, load()))).toBeLessThan(10);
  });

  test('delay keeps exact intervals', () => {
    const { operations } = drive(g.delay(second, g.fromList([op('a'), op('b'), op('c')])));
    expect(operations.map(({ at }) => at / second)).toEqual([0, 1, 2]);
  });
});

describe('choice', () => {
  test('mix matches its weights to within 3% in 10,000 draws', () => {
    const { operations } = drive(g.mix([3, g.repeat(() => op('a'))], [1, g.repeat(() => op('b'))]));
    const share = operations.filter(({ invocation }) => invocation.action === 'a').length / operations.length;
    expect(share).toBeGreaterThan(0.72);
    expect(share).toBeLessThan(0.78);
  });

  test('mix drops a generator that is done', () => {
    const given = actions(
      g.mix(
        [1, g.once(op('a'))],
        [
          1,
          g.limit(
            3,
            g.repeat(() => op('b')),
          ),
        ],
      ),
    );
    expect(given.toSorted()).toEqual(['a', 'b', 'b', 'b']);
  });

  test('any takes the generator that is ready first', () => {
    const late = g.concat(g.sleep(second), g.once(op('late')));
    const { operations } = drive(
      apart.any(
        late,
        g.limit(
          3,
          g.delay(
            second / 4,
            g.repeat(() => op('early')),
          ),
        ),
      ),
    );
    expect(operations.map(({ invocation }) => invocation.action)).toEqual(['early', 'early', 'early', 'late']);
    expect(operations.at(-1)?.at).toBe(second);
  });
});
