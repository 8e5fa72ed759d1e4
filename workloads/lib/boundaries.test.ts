import { expect, test } from 'vitest';
import type { Completion, Invocation, Json, JsonObject } from '../../harness/core/model/types.ts';
import { accountName, bank } from '../bank.ts';
import { register } from '../register.ts';
import { rows } from '../rows.ts';
import { drive, planOf } from './drive.fixture.ts';

const invocationsOf = (workload: typeof rows | typeof register, options: JsonObject = {}): Invocation[] =>
  drive(workload.generator(planOf(options)), { count: 1000 }).map(({ invocation }) => invocation);

/** The consecutive values written to each key. */
function successions(invocations: readonly Invocation[]): (readonly [Json | undefined, Json])[] {
  const last = new Map<string | undefined, Json>();
  return invocations
    .filter(({ action }) => action === 'write')
    .map(({ key, input }) => {
      const before = last.get(key);
      last.set(key, input);
      return [before, input];
    });
}

const repeats = (invocations: readonly Invocation[]): number =>
  successions(invocations).filter(([before, after]) => before === after && after !== null).length;

test.each([rows, register])('$name writes 0 and the same value again, unless `boundaryShare` is 0', (workload) => {
  const [mixed, plain] = [invocationsOf(workload), invocationsOf(workload, { boundaryShare: 0 })];
  expect(repeats(mixed)).toBeGreaterThan(5);
  expect(mixed.map(({ input }) => input)).toContain(0);
  expect(repeats(plain)).toBe(0);
  expect(plain.map(({ input }) => input)).not.toContain(0);
  expect(mixed.map(({ action, key }) => [action, key])).toEqual(plain.map(({ action, key }) => [action, key]));
});

test('values stay unique for checkers that may rely on that, unless `boundaryShare` is set', () => {
  const repeatsWith = (options: JsonObject): number => {
    const driven = drive(register.generator(planOf(options, { needsUniqueValues: true })), { count: 1000 });
    return repeats(driven.map(({ invocation }) => invocation));
  };
  expect(repeatsWith({})).toBe(0);
  expect(repeatsWith({ boundaryShare: 0.3 })).toBeGreaterThan(5);
});

test('rows are searched by ranges of a single number', () => {
  const ranges = invocationsOf(rows).flatMap(({ action, input }) => (action === 'find' ? [input as number[]] : []));
  expect(ranges.some(([from, to]) => from === to && from !== 0)).toBe(true);
});

/** Returns each transfer's amount, and the balance that it would leave. */
function transfersOf(options: JsonObject): { readonly amount: number; readonly left: number }[] {
  const balances = Object.fromEntries(Array.from({ length: 8 }, (_, index) => [accountName(index), 100]));
  const transfers: { amount: number; left: number }[] = [];
  const answer = ({ action, input }: Invocation): Completion => {
    if (action === 'read') return { type: 'ok', output: { ...balances } };
    const [from, to, amount] = input as readonly [string, string, number];
    const left = (balances[from] ?? 0) - amount;
    transfers.push({ amount, left });
    if (left < 0) return { type: 'fail', error: 'precondition' };
    balances[from] = left;
    balances[to] = (balances[to] ?? 0) + amount;
    return { type: 'ok', output: null };
  };
  drive(bank.generator(planOf(options)), { count: 1000, answer });
  return transfers;
}

test('the bank moves nothing, whole balances and one more, and most transfers still succeed', () => {
  const transfers = transfersOf({});
  expect(transfers.map(({ amount }) => amount)).toContain(0);
  expect(transfers.filter(({ amount }) => amount > 10).map(({ left }) => left)).toEqual(
    expect.arrayContaining([0, -1]),
  );
  expect(transfers.filter(({ left }) => left < 0).length).toBeLessThan(0.15 * transfers.length);
});

test('no transfer exceeds an explicit `most`', () => {
  expect(Math.max(...transfersOf({ most: 5 }).map(({ amount }) => amount))).toBe(5);
});

test('a share above 1 is refused', () => {
  expect(() => rows.generator(planOf({ boundaryShare: 2 }))).toThrow('`boundaryShare`');
});
