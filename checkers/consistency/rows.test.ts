import { describe, expect, test } from 'vitest';
import type { Json } from '../../harness/core/model/types.ts';
import { createRandom } from '../../harness/core/util/random.ts';
import { fail, historyOf, info, ok } from '../lib/history.fixture.ts';
import { possibleValues, rows } from './rows.ts';

const write = (key: string, value: number | null, from: number, to: number) =>
  ok('write', value, null, from, to, { key });
const find = (output: Json, from: number, to: number) => ok('find', [0, 100], output, from, to, { process: 9 });

describe('rows', () => {
  const kept = [write('a', 5, 0, 1), write('b', 3, 2, 3), write('a', 7, 4, 5)];
  test.each([
    [
      'valid',
      [
        [3, 'b'],
        [7, 'a'],
      ],
      undefined,
    ],
    ['invalid', [[3, 'b']], 'missing-entry'],
    [
      'invalid',
      [
        [3, 'b'],
        [5, 'a'],
      ],
      'stale-entry',
    ],
    [
      'invalid',
      [
        [3, 'b'],
        [6, 'a'],
      ],
      'phantom-entry',
    ],
    [
      'invalid',
      [
        [7, 'a'],
        [3, 'b'],
      ],
      'out-of-order',
    ],
    [
      'invalid',
      [
        [3, 'b'],
        [7, 'a'],
        [7, 'a'],
      ],
      'duplicate-entry',
    ],
  ] as const)('is %s where the index says %j', (verdict, output, anomaly) => {
    const { valid, anomalies } = rows().check(
      historyOf({ operations: [...kept, find(output as unknown as Json, 6, 7)] }),
    );
    expect(valid).toBe(verdict);
    expect(anomalies?.[0]?.name).toBe(anomaly);
  });

  test('a write that nobody answered may have been done or not, and one that failed was not', () => {
    const lost = info('write', 9, 6, 7, { key: 'a', process: 3 });
    const judged = (operations: Parameters<typeof historyOf>[0]['operations']) =>
      rows().check(historyOf({ operations: operations ?? [] })).valid;
    expect(
      judged([
        ...kept,
        lost,
        find(
          [
            [3, 'b'],
            [7, 'a'],
          ],
          20,
          21,
        ),
      ]),
    ).toBe('valid');
    expect(
      judged([
        ...kept,
        lost,
        find(
          [
            [3, 'b'],
            [9, 'a'],
          ],
          20,
          21,
        ),
      ]),
    ).toBe('valid');
    expect(
      judged([
        ...kept,
        fail('write', 9, 6, 7, { key: 'a' }),
        find(
          [
            [3, 'b'],
            [9, 'a'],
          ],
          20,
          21,
        ),
      ]),
    ).toBe('invalid');
  });

  test('without an answered search nobody knows', () => {
    expect(rows().check(historyOf({ operations: kept })).valid).toBe('unknown');
  });

  test('what a row may have held is what some order of all its writes says', () => {
    const random = createRandom(7);
    for (let round = 0; round < 400; round++) {
      const writes = Array.from({ length: random.int(0, 5) }, (_, value) => {
        const calledAt = random.int(0, 40);
        const returnedAt = random.chance(0.2) ? Number.POSITIVE_INFINITY : calledAt + random.int(1, 15);
        return { value, calledAt, returnedAt };
      });
      const from = random.int(0, 45);
      const read = { value: -1, calledAt: from, returnedAt: from + random.int(1, 10) };
      const possible = possibleValues(writes, read.calledAt, read.returnedAt);
      expect([...new Set(possible)].sort()).toEqual([...lastBeforeTheRead([...writes, read])].sort());
    }
  });
});

type Timed = Parameters<typeof possibleValues>[0][number];

/** By trying every order that keeps to real time. */
function lastBeforeTheRead(left: readonly Timed[], last: Timed['value'] = null, seen = new Set<Timed['value']>()) {
  for (const next of left) {
    if (left.some((other) => other !== next && other.returnedAt < next.calledAt)) continue;
    if (next.value === -1) seen.add(last);
    else
      lastBeforeTheRead(
        left.filter((other) => other !== next),
        next.value,
        seen,
      );
  }
  return seen;
}
