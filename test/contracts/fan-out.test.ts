import { describe, expect, it } from 'vitest';
import { type Draft, fail, fault, historyOf, ok } from '../../checkers/lib/history.fixture.ts';
import type { Json } from '../../harness/core/model/types.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';
import { fanOut } from '../../targets/mechanisms/fan-out/patterns.ts';
import { keepsDeadline, sameResults, toleratesOneWorker } from '../../workloads/contracts/fan-out/model.ts';
import { itFinds, outcomeOf } from './traffic.fixture.ts';

const promises = { workers: [], deadline: 1e9 };
const answer = (at: number, result: Json, complete = true) => ok('query', null, { result, complete }, at, at + 1);
const check = (checker: Checker, ...operations: Draft[]) =>
  outcomeOf(checker.check(historyOf({ operations, faults: [fault('dependency', [], 100, 5000)] })));

describe('the contract fanOut', () => {
  it.each([
    ['valid', 'another order and rounding', answer(200, [0.1 + 0.2, 'a'])],
    ['valid', 'a result that is marked as partial', answer(200, ['a'], false)],
    ['wrong-aggregate', 'a missing part', answer(200, ['a'])],
    ['wrong-aggregate', 'a repeated part after the fault', answer(6000, ['a', 'a', 0.3])],
    ['unknown', 'a result that varies without faults', answer(20, ['b'])],
  ])('says %s for %s', (outcome, _, last) => {
    expect(check(sameResults(promises), answer(0, ['a', 0.3]), answer(10, ['a', 0.3]), last)).toBe(outcome);
  });

  it.each<[Json, string]>([
    [{ total: 2, hits: ['b'] }, 'valid'],
    [{ total: 4 }, 'wrong-aggregate'],
    [{ hits: ['a', 'a'] }, 'wrong-aggregate'],
  ])('checks the partial result %j only with `additive`', (part, outcome) => {
    const queries = [...[0, 10].map((at) => answer(at, { total: 3, hits: ['a', 'b'] })), answer(200, part, false)];
    expect([false, true].map((additive) => check(sameResults({ ...promises, additive }), ...queries))).toEqual([
      'valid',
      outcome,
    ]);
  });

  it('reports nothing without results to compare with', () =>
    expect(check(sameResults(promises), answer(200, 1), answer(300, 2))).toBe('valid'));

  it('accepts an error at the deadline, but not long after it', () => {
    expect([1210, 3000].map((to) => check(keepsDeadline(promises), fail('query', null, 200, to)))).toEqual([
      'valid',
      'late-answer',
    ]);
  });

  it.each([
    [undefined, ['valid', 'valid']],
    ['partial', ['missing-result', 'valid']],
    ['complete', ['missing-result', 'missing-result']],
  ] as const)('checks an error and a partial result against the promise %s', (withoutOneWorker, outcomes) => {
    const checker = toleratesOneWorker({ ...promises, withoutOneWorker });
    expect([fail('query', null, 200, 201), answer(200, 1, false)].map((query) => check(checker, query))).toEqual(
      outcomes,
    );
  });

  itFinds(fanOut, 'counts-twice', 'late-answers');
});
