import { describe, expect, test } from 'vitest';
import type { Generator } from './generator.ts';
import { actions, drive, op, second } from './generators.fixture.ts';
import * as g from './generators.ts';
import * as apart from './generators-by-thread.ts';

describe('threads, keys and nodes', () => {
  test('reserve gives each generator only its own threads', () => {
    const generator = apart.reserve(
      [[2, g.repeat(() => op('read'))]],
      g.repeat(() => op('write')),
    );
    const { operations } = drive(generator, { threads: 5, latency: () => second, most: 100 });
    expect(operations.every(({ thread, invocation }) => thread < 2 === (invocation.action === 'read'))).toBe(true);
    expect(new Set(operations.map(({ thread }) => thread))).toEqual(new Set([0, 1, 2, 3, 4]));
  });

  test('eachThread runs one generator per thread', () => {
    const generator = apart.eachThread((thread) => g.fromList([op(`a${thread}`), op(`b${thread}`)]));
    const { operations, doneAt } = drive(generator, { latency: () => second });
    expect(operations.length).toBe(6);
    expect(doneAt).toBe(2 * second);
    expect(operations.every(({ thread, invocation }) => invocation.action.endsWith(String(thread)))).toBe(true);
  });

  test('eachNode with untilOk retries at every node until it succeeds', () => {
    const generator = apart.eachNode(() => apart.untilOk(op('read'), { attempts: 3, pause: second }));
    const seen = new Map<string, number>();
    const { operations, doneAt } = drive(generator, {
      latency: () => second / 10,
      completion: ({ node }) => {
        const times = (seen.get(node ?? '') ?? 0) + 1;
        seen.set(node ?? '', times);
        if (node === 'n1' || (node === 'n2' && times === 2)) return { type: 'ok', output: null };
        return { type: 'fail', error: 'no leader' };
      },
    });
    const count = (node: string) => operations.filter(({ invocation }) => invocation.node === node).length;
    expect([count('n1'), count('n2'), count('n3')]).toEqual([1, 2, 3]);
    expect(doneAt).toBeGreaterThan(2 * second);
  });

  test('independent gives each key to one group of threads', () => {
    const keys = ['a', 'b', 'c', 'd', 'e'];
    const generator = apart.independent({ keys, threadsPerKey: 2 }, () =>
      g.limit(
        10,
        g.repeat(() => op('w')),
      ),
    );
    const { operations, doneAt } = drive(generator, { threads: 4, latency: (_, thread) => second + thread });
    expect(doneAt).toBeDefined();
    for (const key of keys) {
      const mine = operations.filter(({ invocation }) => invocation.key === key);
      expect(mine.length).toBe(10);
      expect(new Set(mine.map(({ thread }) => Math.floor(thread / 2))).size).toBe(1);
    }
  });

  test('without groups all threads work on all keys', () => {
    const generator = apart.independent({ keys: ['a', 'b'] }, () =>
      g.limit(
        5,
        g.repeat(() => op('w')),
      ),
    );
    expect(actions(generator).length).toBe(10);
  });

  test('update receives the original operation, even through transforms', () => {
    const updates: (string | undefined)[] = [];
    const listener: Generator = {
      next: () => ({ kind: 'invoke', invocation: op('mine'), next: listener }),
      update: ({ invocation }) => {
        updates.push(`${invocation.action} ${invocation.key}`);
        return listener;
      },
    };
    const marked = g.transform((invocation) => ({ ...invocation, key: 'k' }), g.limit(2, listener));
    drive(
      g.limit(
        4,
        apart.any(
          marked,
          g.repeat(() => op('other')),
        ),
      ),
      { latency: () => 1 },
    );
    expect(updates.every((what) => what === 'mine undefined')).toBe(true);
  });
});
