import { expect, test } from 'vitest';
import { fail, ok } from '../../../checkers/lib/history.fixture.ts';
import type { NodeEvent } from '../../../harness/core/model/types.ts';
import type { Random } from '../../../harness/core/util/random.ts';
import {
  delayOf,
  givenOf,
  type Parts,
  problemsOf,
  request,
  seeded,
  stubFault,
} from '../parts/guarded/model.fixture.ts';
import { model } from './model.ts';
import type { Promises } from './options.ts';

const found = (parts: Parts, concurrency: number, queue = 0): string[] =>
  problemsOf(model(givenOf<Promises>({ dependency: { target: 'db' }, concurrency, queue })), parts);
const hang = (from: number) => stubFault(from, from + 1000, { failure: 'hang' });

test('reports a second open request', () => {
  const operations = [0, 10].map((at) => ok('call', null, null, at, 1001));
  const events = [1, 11].flatMap((at) => request('', at, 1000));
  expect(found({ operations, events, faults: [hang(0)] }, 1)).toEqual(['over-capacity']);
});

/** @param sizes the number of permits in each burst */
function pool(random: Random, sizes: readonly number[], queue: number): Parts {
  const events: NodeEvent[] = [];
  const operations = sizes.flatMap((size, round) =>
    Array.from({ length: 12 }, (_, position) => {
      const from = 10_000 * round;
      if (position >= size + queue) return fail('call', null, from, from + delayOf(random, 3000));
      const startedAt = from + (position < size ? 0 : 1001) + delayOf(random, 900);
      const endedAt = Math.max(startedAt, from + 1000);
      events.push(...request(`${position}`, startedAt, endedAt));
      return ok('call', null, null, from, endedAt + delayOf(random, 3000));
    }),
  );
  return { operations, events, faults: sizes.map((_, round) => hang(10_000 * round)) };
}

test.each([0, 3])('accepts a pool with a queue of %d under any delay, but not one of another size', (queue) =>
  seeded((random) => {
    expect(found(pool(random, [4, 4], queue), 4, queue)).toEqual([]);
    expect(found(pool(random, [4, 5], queue), 4, queue)).toEqual(['over-capacity']);
    expect(found(pool(random, [4, 3], queue), 4, queue)).toEqual(['leaked-permits']);
    expect(found(pool(random, [4, 4], queue + 1), 4, queue)).toEqual(['long-queue']);
  }),
);
