import { expect, test } from 'vitest';
import { type Draft, fail, ok } from '../../../checkers/lib/history.fixture.ts';
import { delayOf, givenOf, problemsOf, seeded, stubFault } from '../parts/guarded/model.fixture.ts';
import { model } from './model.ts';
import type { Promises } from './options.ts';

const usual: Promises = { workers: [], deadline: 1e9, additive: true };
const answer = (result: string[], complete: boolean, from: number, to = from + 1): Draft =>
  ok('query', null, { result, complete }, from, to);
const parts = ['a', 'b'];

function found(later: readonly Draft[], withoutOneWorker?: Promises['withoutOneWorker']): string[] {
  const operations = [answer(parts, true, 0), answer(parts, true, 1), ...later];
  return problemsOf(model(givenOf({ ...usual, withoutOneWorker })), { operations, faults: [stubFault(100, 9000)] });
}

test('reports a partial result that is called complete', () => {
  expect(found([answer(['a'], true, 200)])).toEqual(['wrong-aggregate']);
});

test.each([undefined, 'partial', 'complete'] as const)(
  'accepts `withoutOneWorker: %s` under any delay up to the deadline, but no wrong or late result',
  (design) =>
    seeded((random) => {
      const queries = Array.from({ length: 20 }, () => {
        const from = random.int(100, 9000);
        const to = from + delayOf(random, 1000);
        const result = random.shuffle(parts).slice(design === 'complete' ? 0 : random.int(0, 1));
        const isComplete = result.length === parts.length;
        return design === undefined && !isComplete
          ? fail('query', null, from, to)
          : answer(result, isComplete, from, to);
      });
      const at = random.int(100, 20_000);
      expect(found(queries, design)).toEqual([]);
      expect(found([...queries, answer([...parts, random.pick(parts)], true, at)], design)).toEqual([
        'wrong-aggregate',
      ]);
      expect(found([...queries, answer(parts, true, at, at + 2000)], design)).toEqual(['late-answer']);
    }),
);
