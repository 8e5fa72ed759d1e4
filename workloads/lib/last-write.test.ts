import { describe, expect, test } from 'vitest';
import type { Operation } from '../../harness/core/model/types.ts';
import { writesOf } from '../contracts/parts/workload/accesses.ts';
import { register } from '../register.ts';
import { txnRwRegister } from '../txn-rw-register.ts';
import { drive, planOf } from './drive.fixture.ts';

const served = { type: 'ok', output: null } as const;
const refused = { type: 'fail', error: 'ECONNREFUSED' } as const;

describe.each([register, txnRwRegister])('$name', (workload) => {
  const writtenKeys = (checksLosses: boolean, isDown: (index: number) => boolean, seed = 1) =>
    drive(workload.generator(planOf({ aimedReads: true }, { checksLosses, duration: 60e9 })), {
      seed,
      count: 100,
      answer: (_, index) => (isDown(index) ? refused : served),
    }).map(({ invocation }) => writesOf(invocation as Operation).map(({ key }) => key));

  const isOverwritten = (checksLosses: boolean, seed: number) => {
    const keys = writtenKeys(checksLosses, (index) => index >= 20 && index < 25, seed);
    return keys
      .slice(25)
      .flat()
      .includes(keys.slice(0, 20).flat().at(-1) ?? '');
  };
  const seeds = [1, 2, 3, 4, 5, 6, 7, 8];

  test('keeps the last write before an outage, if a checker looks for losses', () => {
    expect(seeds.filter((seed) => isOverwritten(true, seed))).toEqual([]);
    expect(seeds.filter((seed) => isOverwritten(false, seed))).toEqual(seeds);
  });

  test('never overwrites the first key that it has written, in a search', () => {
    const isRewritten = (keepsFirstWrite: boolean, seed: number) => {
      const plan = planOf({ aimedReads: true }, { keepsFirstWrite, duration: 60e9 });
      const [first, ...later] = drive(workload.generator(plan), { seed, count: 50, answer: () => served })
        .map(({ invocation }) => writesOf(invocation as Operation).map(({ key }) => key))
        .filter((keys) => keys.length > 0);
      return later.flat().includes(first?.at(-1) ?? '');
    };
    expect(seeds.filter((seed) => isRewritten(true, seed))).toEqual([]);
    expect(seeds.filter((seed) => isRewritten(false, seed))).toEqual(seeds);
  });

  test('still writes keys repeatedly while one node of several is down', () => {
    const keys = writtenKeys(true, (index) => index % 3 === 2).flat();
    expect(new Set(keys).size).toBeLessThan(keys.length / 4);
  });
});
