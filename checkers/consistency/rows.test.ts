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
  ] as const)('is %s if the index returns %j', (verdict, output, anomaly) => {
    const { valid, anomalies } = rows().check(
      historyOf({ operations: [...kept, find(output as unknown as Json, 6, 7)] }),
    );
    expect(valid).toBe(verdict);
    expect(anomalies?.[0]?.name).toBe(anomaly);
  });

  test('an indefinite write may be visible, and a failed one must not be', () => {
    const lost = info('write', 9, 6, 7, { key: 'a', process: 3 });
    const check = (operations: Parameters<typeof historyOf>[0]['operations']) =>
      rows().check(historyOf({ operations: operations ?? [] })).valid;
    expect(
      check([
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
      check([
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
      check([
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

  test('is unknown without a successful search', () => {
    expect(rows().check(historyOf({ operations: kept })).valid).toBe('unknown');
  });

  test('possibleValues agrees with brute force', () => {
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

/** Tries every order that respects real time. */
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
