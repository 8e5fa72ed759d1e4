import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type Draft, historyOf, info, names, ok } from '../lib/history.fixture.ts';
import { causal } from './causal.ts';

const check = (...operations: readonly Draft[]) => causal().check(historyOf({ operations }));
const read = (key: string, value: number | null, at: number, process = 0) =>
  ok('read', null, value, at, at + 1, { process, key });
const write = (key: string, value: number, at: number, process = 0) =>
  ok('write', value, null, at, at + 1, { process, key });

test('detects an effect seen before its cause, which no single session or key shows', () => {
  const question = write('question', 1, 0, 0);
  const answer = [read('question', 1, 10, 1), write('answer', 1, 20, 1)];
  expect(check(question, ...answer, read('answer', 1, 30, 2), read('question', 1, 40, 2)).valid).toBe('valid');
  expect(names(check(question, ...answer, read('answer', 1, 30, 2), read('question', null, 40, 2)))).toEqual([
    'noncausal',
  ]);
});

test('is unknown without a successful read, or with other actions', () => {
  expect(check(write('k', 1, 0), info('read', null, 5, 6, { key: 'k' })).valid).toBe('unknown');
  expect(check(ok('cas', [1, 2], null, 0, 1, { key: 'k' })).valid).toBe('unknown');
});

interface Step {
  readonly process: number;
  readonly key: string;
  readonly value: number;
  readonly reads: boolean;
}

/** Brute force: is there an order of all writes in which each read returns the last write in its causal past? */
function isCausal(steps: readonly Step[]): boolean {
  const before = steps.map(() => new Set<number>());
  for (let changed = true; changed;) {
    changed = false;
    for (const [at, step] of steps.entries()) {
      const own = before[at] as Set<number>;
      const direct = steps.flatMap((other, place) => {
        const wrote = step.reads && !other.reads && other.key === step.key && other.value === step.value;
        return wrote || (other.process === step.process && place < at) ? [place] : [];
      });
      for (const place of direct.flatMap((earlier) => [earlier, ...(before[earlier] ?? [])])) {
        if (own.has(place)) continue;
        own.add(place);
        changed = true;
      }
    }
  }
  if (before.some((own, at) => own.has(at))) return false;
  const writes = steps.flatMap(({ reads }, at) => (reads ? [] : [at]));
  const isFine = (order: readonly number[]): boolean =>
    order.every((write, place) => order.slice(place + 1).every((later) => !before[write]?.has(later))) &&
    steps.every(({ reads, key, value }, at) => {
      if (!reads) return true;
      const heard = order.filter((write) => before[at]?.has(write) && steps[write]?.key === key);
      return (steps[heard.at(-1) ?? -1]?.value ?? 0) === value;
    });
  return orders(writes).some(isFine);
}

const orders = (all: readonly number[]): readonly (readonly number[])[] =>
  all.length === 0
    ? [[]]
    : all.flatMap((first) => orders(all.filter((other) => other !== first)).map((rest) => [first, ...rest]));

test('agrees with a brute-force search over write orders', async () => {
  const step = fc.record({
    process: fc.nat(2),
    key: fc.constantFrom('a', 'b'),
    value: fc.nat(2),
    reads: fc.boolean(),
  });
  const count = { valid: 0, invalid: 0, unknown: 0 };
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 8 }), (drawn) => {
      const written = new Set<string>();
      const steps = drawn.filter(({ reads, key, value }) => {
        if (reads) return true;
        const isNew = value > 0 && !written.has(`${key} ${value}`);
        written.add(`${key} ${value}`);
        return isNew;
      });
      const exists = steps.every(({ reads, key, value }) => !reads || value === 0 || written.has(`${key} ${value}`));
      if (!exists || !steps.some(({ reads }) => reads)) return;
      const { valid } = check(
        ...steps.map(({ reads, key, value, process }, at) =>
          reads ? read(key, value === 0 ? null : value, at * 10, process) : write(key, value, at * 10, process),
        ),
      );
      count[valid]++;
      if (valid !== 'unknown') expect(valid === 'valid').toBe(isCausal(steps));
    }),
    { seed: 7, numRuns: 800 },
  );
  expect(count.valid).toBeGreaterThan(30);
  expect(count.invalid).toBeGreaterThan(30);
  expect(count.unknown).toBeLessThan(20);
});
