import { expect, test } from 'vitest';
import type { Operation } from '../../harness/core/model/types.ts';
import { explain } from './explain.ts';
import type { Guess, Step } from './translate.ts';

const id: Guess = { kind: 'id', field: '', value: '17' };
const sku: Guess = { kind: 'fresh', field: 'sku', value: 'A-1' };
const texts: Guess[] = ['colour', 'coupon'].map((field) => ({ kind: 'text', field, value: 'red' }));

test.each<[number, string, Guess[], string]>([
  [1, 'HTTP 404', [sku, id], 'Probably "17" in the path exists only in the recorded run.'],
  [1, 'HTTP 422 unknown SKU', [id, sku], 'Probably "A-1" in `sku` must stay as it was recorded'],
  [1, 'HTTP 400', [{ kind: 'upload', field: 'photo', value: 'a.png' }], '"a.png" in `photo` needs real content.'],
  [1, 'HTTP 401', [id, sku], 'It probably needs a login'],
  [1, 'no answer within 10000 ms', [sku], 'The application may only be slow.'],
  [1, 'HTTP 409', texts, 'It probably needs data that a new stack lacks.'],
  [2, 'HTTP 409 coupon used', texts, 'It worked the first time, so "red" in `coupon` probably must differ'],
])('in round %i, %s gets advice', (round, error, guesses, advice) => {
  const operation = { action: 'main.order', completion: { type: 'fail', error } } as Operation;
  const step = { name: 'order', guesses } as Partial<Step> as Step;
  expect(explain({ operation, round }, [step])).toEqual([
    `The step \`order\` failed: ${error}`,
    expect.stringContaining(advice),
  ]);
});
