import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type Draft, historyOf, info, names, ok } from '../lib/history.fixture.ts';
import { sessions } from './sessions.ts';

const check = (...operations: readonly Draft[]) => sessions().check(historyOf({ operations }));
const read = (value: number | null, from: number, process = 0, key = 'k') =>
  ok('read', null, value, from, from + 1, { process, key });
const write = (value: number, from: number, process = 0, key = 'k') =>
  ok('write', value, null, from, from + 1, { process, key });

test('a client that only moves to newer versions passes, even on a lagging replica', () => {
  expect(check(write(1, 0), write(2, 10), read(1, 20, 1), read(2, 30, 1), read(2, 40, 0)).valid).toBe('valid');
});

test('detects two clients that see two writes in opposite orders', () => {
  const verdict = check(write(1, 0, 8), write(2, 0, 9), read(1, 10, 0), read(2, 20, 0), read(2, 10, 1), read(1, 20, 1));
  expect(names(verdict)).toEqual(['no-monotonic-reads']);
  expect(verdict.anomalies[0]?.operations).toHaveLength(4);
});

test('detects a client that reads null after its own write', () => {
  expect(names(check(write(1, 0), read(null, 10)))).toEqual(['no-read-your-writes']);
});

test('checks only the requested guarantees', () => {
  const history = historyOf({ operations: [write(1, 0), read(null, 10)] });
  expect(sessions({ guarantees: ['monotonic-reads'] }).check(history).valid).toBe('unknown');
});

test('a write with an unknown outcome constrains nothing', () => {
  const lost = info('write', 1, 0, 5, { process: 0, key: 'k' });
  expect(check(lost, read(null, 10), read(null, 20)).valid).toBe('unknown');
});

test('is unknown if a value was written twice', () => {
  expect(check(write(1, 0), write(1, 10), read(1, 20)).valid).toBe('unknown');
});

test('agrees with a brute-force search over version orders', async () => {
  const step = fc.record({
    process: fc.nat(2),
    reads: fc.boolean(),
    value: fc.nat(3),
  });
  let rejected = 0;
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 9 }), (steps) => {
      const written = new Set<number>();
      const operations = steps.flatMap(({ process, reads, value }, at): Draft[] => {
        if (reads) return [read(value === 0 ? null : value, at * 10, process)];
        if (value === 0 || written.has(value)) return [];
        written.add(value);
        return [write(value, at * 10, process)];
      });
      const possible = [
        [1, 2, 3],
        [1, 3, 2],
        [2, 1, 3],
        [2, 3, 1],
        [3, 1, 2],
        [3, 2, 1],
      ].some((order) => {
        const newest = new Map<number, number>();
        return operations.every(({ process, action, input, completion }) => {
          const value = action === 'read' && completion.type === 'ok' ? completion.output : input;
          const version = value === null ? 0 : order.indexOf(value as number) + 1;
          const fine = version >= (newest.get(process) ?? 0);
          newest.set(process, version);
          return fine;
        });
      });
      const verdict = check(...operations).valid;
      if (!possible) rejected++;
      expect(verdict === 'invalid').toBe(!possible);
    }),
    { seed: 7, numRuns: 2000 },
  );
  expect(rejected).toBeGreaterThan(200);
});
