// Tests each strategy separately, because in `checkOperations` the first to finish masks the others. On histories too
// long for brute force, the strategies must agree with each other.

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { sampled } from '../../../../test/testing/sample.ts';
import { checkOperations } from '../check.ts';
import { casRegister, counter, register } from '../index.ts';
import { histories, type Kind } from '../testing/histories.ts';
import { kinds } from '../testing/kinds.ts';
import { seeded } from '../testing/random-histories.ts';
import type { Model, Operation } from '../types.ts';
import { verifyLinearization } from '../verify.ts';
import { buildProblem } from './problem.ts';
import { reconstructOrder } from './reconstruct.ts';
import { relaxedSearch } from './relaxed.ts';
import { findSaturation } from './saturation.ts';
import { breadthFirst, depthFirst, type StateSearch } from './search.ts';
import { sweep } from './sweep.ts';

const strategies = { depthFirst, breadthFirst };
const combinations = Object.entries(strategies).flatMap(([name, strategy]) =>
  [true, false].map((pruned) => ({ name: `${name}, ${pruned ? 'pruned' : 'plain'}`, strategy, pruned })),
);

describe.each(Object.entries(kinds))('%s', (_, kind) => {
  agree(kind as Kind<unknown, unknown, unknown>);
});

function agree<S, I, O>(kind: Kind<S, I, O>): void {
  it('gets the same verdict from every strategy, with and without lookahead', async () => {
    await fc.assert(
      fc.property(histories(kind, 16), (all) => {
        const partition = kind.model.partition?.(all[0]?.input as I);
        const operations = all.filter(({ input }) => kind.model.partition?.(input) === partition);
        const verdicts = combinations.map(({ strategy, pruned }) => {
          const search = strategy(buildProblem(kind.model, operations, { pruned }));
          const verdict = stepwise(search);
          if (verdict) {
            const order = reconstructOrder(search);
            expect(verifyLinearization(kind.model, operations, [{ partition, order }])).toBeUndefined();
          }
          return verdict;
        });
        const byCall = operations.toSorted((a, b) => a.call - b.call);
        const swept = sweep(kind.model, byCall, 10_000);
        if (swept !== undefined) {
          const { order } = swept;
          verdicts.push(order !== undefined);
          if (order) expect(verifyLinearization(kind.model, byCall, [{ partition, order }])).toBeUndefined();
        }
        for (const pruned of [true, false]) {
          const problem = buildProblem(kind.model, operations, { pruned, hiddenWrites: true });
          const saturation = findSaturation(problem);
          if (saturation === undefined) continue;
          // Success of the relaxed search is inconclusive.
          if (saturation.stuck >= 0 || stepwise(relaxedSearch(problem, saturation)) === false) verdicts.push(false);
        }
        const decided = new Set(verdicts.filter((verdict) => verdict !== undefined));
        expect(decided.size).toBeLessThanOrEqual(1);
      }),
      { numRuns: sampled(250) },
    );
  });
}

/** Runs in turns, as `checkOperations` does. Gives up if lost enqueues create too many states. */
function stepwise<S, I, O>(search: StateSearch<S, I, O>): boolean | undefined {
  for (let limit = 2; limit < 10_000; limit += 3) {
    const outcome = search.run(limit);
    if (outcome !== undefined) return outcome;
    limit += search.space.size >> 1;
  }
  return undefined;
}

describe('many operations in flight', () => {
  const crowd_ = (size: number) =>
    Array.from({ length: size }, (_, i) => ({
      process: i,
      input: { action: 'write' as const, value: i },
      call: 0,
      return: 10,
    }));
  const read = (output: number, call: number) => ({
    process: -1,
    input: { action: 'read' as const },
    call,
    return: call + 1,
    output,
  });
  const model = register<number | null>({ initial: null });

  it.each([31, 32, 33, 64, 100])('%i concurrent writes and a read of one of them', (size) => {
    const operations = [...crowd_(size), read(size - 1, 11), read(size - 1, 13)];
    const result = checkOperations(model, operations);
    expect(result.verdict).toBe('valid');
    if (result.verdict === 'valid')
      expect(verifyLinearization(model, operations, result.linearizations)).toBeUndefined();
  });

  it.each([33, 64])('%i concurrent increments form one class, so a wrong sum is found quickly', (size) => {
    const operations = Array.from({ length: size }, (_, i) => ({
      process: i,
      input: { action: 'add' as const, by: 1 },
      call: 0,
      return: 10,
    }));
    const sum = (output: number) => [
      ...operations,
      { process: -1, input: { action: 'read' as const }, call: 11, return: 12, output },
    ];
    expect(checkOperations(counter(), sum(size)).verdict).toBe('valid');
    expect(checkOperations(counter(), sum(size - 1)).verdict).toBe('invalid');
    expect(checkOperations(counter(), sum(size + 1)).verdict).toBe('invalid');
  });

  it('300 lost writes of 40 values, and a read of a value that was never written', () => {
    const lost = Array.from({ length: 300 }, (_, i) => ({
      process: i,
      input: { action: 'write' as const, value: i % 40 },
      call: i,
    }));
    expect(checkOperations(model, [...lost, read(7, 400), read(39, 402)]).verdict).toBe('valid');
    expect(checkOperations(model, [...lost, read(7, 400), read(40, 402)]).verdict).toBe('invalid');
  });

  it('a lost write that explains one failed compare-and-set can make the next impossible', () => {
    const operations = [
      { process: 0, input: { action: 'write', value: 1 }, call: 11, return: 14 },
      { process: 1, input: { action: 'write', value: 1 }, call: 5 },
      { process: 2, input: { action: 'cas', from: 0, to: 1 }, output: false, call: 8, return: 10 },
      { process: 3, input: { action: 'cas', from: 1, to: 0 }, output: false, call: 11, return: 16 },
    ] as const;
    const observed = casRegister<number>({ initial: 0, failedCas: 'observation' });
    expect(observed.decide?.(operations)?.verdict).not.toBe('valid');
    expect(checkOperations(observed, operations).verdict).toBe('invalid');
  });

  it('an overwritten lost write can be read again only if there is a second one', () => {
    const write = (value: number, call: number) => ({
      process: call,
      input: { action: 'write' as const, value },
      call,
    });
    const acknowledged = { ...write(1, 5), return: 6 };
    const twice = [read(7, 3), acknowledged, read(1, 7), read(7, 9)];
    expect(checkOperations(model, [write(7, 1), ...twice]).verdict).toBe('invalid');
    expect(checkOperations(model, [write(7, 1), write(7, 2), ...twice]).verdict).toBe('valid');
  });
});

describe('transformations that preserve the verdict', () => {
  const kind = kinds['cas-register, failure observed'];
  const model: Model<unknown, unknown, unknown> = kind.model as Model<unknown, unknown, unknown>;
  const property = (change: (operations: Operation[]) => Operation[], holds: (before: string, after: string) => void) =>
    fc.assert(
      fc.property(histories(kind, 14), (operations) => {
        const given = operations as Operation[];
        holds(checkOperations(model, given).verdict, checkOperations(model, change(given)).verdict);
      }),
      { numRuns: sampled(400) },
    );
  const same = (before: string, after: string): void => expect(after).toBe(before);

  it('renaming processes', () =>
    property((operations) => operations.map((operation, i) => ({ ...operation, process: `p${i}` })), same));

  it('reordering the list of operations', () => property((operations) => operations.toReversed(), same));

  it('scaling and shifting time', () =>
    property(
      (operations) =>
        operations.map(({ call, return: returned, ...rest }) => ({
          ...rest,
          call: 0.25 * call - 9,
          return: returned === undefined ? undefined : 0.25 * returned - 9,
        })),
      same,
    ));

  it('renaming values', async () => {
    const rename = (value: unknown): unknown => (typeof value === 'number' ? { n: [value] } : value);
    await property(
      (operations) =>
        operations.map(({ input, output, ...rest }) => {
          const entries = Object.entries(input as object).map(([name, entry]) => [name, rename(entry)]);
          return { ...rest, input: Object.fromEntries(entries), output: rename(output) };
        }),
      same,
    );
  });

  it('a longer interval keeps a valid history valid', () =>
    property(
      (operations) =>
        operations.map((operation, i) => ({
          ...operation,
          call: operation.call - (i % 3),
          return: operation.return === undefined ? undefined : operation.return + (i % 2),
        })),
      (before, after) => {
        if (before === 'valid') expect(after).toBe('valid');
      },
    ));

  it('losing an operation or a read output keeps a valid history valid', () =>
    property(
      (operations) =>
        operations.map((operation, i) =>
          i % 4 === 1
            ? { ...operation, return: undefined }
            : i % 4 === 2
              ? { ...operation, output: undefined }
              : operation,
        ),
      (before, after) => {
        if (before === 'valid') expect(after).toBe('valid');
      },
    ));
});

describe('long histories', () => {
  // Histories of a correct register are valid by construction. A read of an unwritten value makes them invalid.
  const model = casRegister<number | null>({ initial: null, failedCas: 'observation' });
  it('fifty clients with compare-and-set on five values need less than one configuration per operation', () => {
    const random = seeded(4);
    let state: number | null = null;
    const operations = Array.from({ length: 3000 }, (_, at) => {
      const [from, to] = [random(5), random(5)];
      const inputs = [{ action: 'read' }, { action: 'write', value: to }, { action: 'cas', from, to }] as const;
      const input = inputs[random(3) as 0 | 1 | 2];
      const output = { read: state, write: undefined, cas: state === from }[input.action];
      state = model.step(state, input, output) ?? null;
      const wait = (): number => -17 * Math.log((1 + random(1000)) / 1000);
      return { process: at, input, output, call: at - wait(), return: random(100) === 0 ? undefined : at + wait() };
    });
    expect(checkOperations(model, operations, { budget: { configurations: 3000 } }).verdict).toBe('valid');
  });

  it.each([1, 2, 3])('300 operations with crashes, seed %i', async (seed) => {
    const linearizableHistories = { ...kinds['cas-register, failure observed'], wrongOutput: fc.constant(undefined) };
    const [operations] = await fc.sample(histories(linearizableHistories, 300, 300), { seed, numRuns: 1 });
    const given = operations as Operation<Parameters<typeof model.step>[1], number | boolean | null>[];
    const result = checkOperations(model, given);
    expect(result.verdict).toBe('valid');
    if (result.verdict === 'valid') expect(verifyLinearization(model, given, result.linearizations)).toBeUndefined();
    const last = given.findLastIndex(
      ({ input, return: returned }) => input.action === 'read' && returned !== undefined,
    );
    const broken = given.map((operation, i) => (i === last ? { ...operation, output: 9 } : operation));
    expect(checkOperations(model, broken).verdict).toBe('invalid');
  });
});
