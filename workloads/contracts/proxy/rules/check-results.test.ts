import { expect, it } from 'vitest';
import { type CheckResult, failuresAtEnd, isStillRising } from './check-results.ts';

it('counts only the failures since the last passed check', () => {
  expect(failuresAtEnd(['failed', 'passed', 'failed', 'failed'])).toBe(2);
  expect(failuresAtEnd(['failed', 'passed'])).toBe(0);
});

it.each<[CheckResult[], boolean]>([
  [['failed', 'passed'], false],
  [['failed', 'failed'], false],
  [['failed', 'failed', 'passed', 'failed', 'passed'], true],
  [['failed', 'failed', 'passed', 'passed', 'failed', 'passed'], false],
  [['failed', 'failed', 'passed', 'passed', 'failed', 'failed', 'passed'], true],
])('with `fall` and `rise` of 2, a backend is still rising after %j: %s', (results, expected) => {
  expect(isStillRising(results, 2, 2)).toBe(expected);
});
