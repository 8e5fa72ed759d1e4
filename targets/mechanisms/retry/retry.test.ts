import { expect, test } from 'vitest';
import { measureClaims } from '../testing/claims.ts';
import { provePatterns } from '../testing/prove-patterns.ts';
import { retry } from './patterns.ts';

provePatterns(retry, [1, 2]);

test("the specification's formula is correct only if the first attempt counts as a retry", async () => {
  const { 'retry/success-formula': formula } = await measureClaims(retry, 'independent-errors');
  expect(formula?.holds).toBe(false);
  expect(formula?.measured).toMatch(/and 9[2-5](\.\d)?% of \d+ calls succeeded.*84% for 2 retries; 93\.6%/);
});

test('the formula is not measured if all attempts fail together', async () => {
  expect(await measureClaims(retry, 'three-layers')).toMatchObject({ 'retry/success-formula': undefined });
});

test('the formula is not measured if its readings are indistinguishable', async () => {
  expect(await measureClaims(retry, 'rare-errors')).toMatchObject({ 'retry/success-formula': undefined });
});
