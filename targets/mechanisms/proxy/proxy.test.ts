import { expect, test } from 'vitest';
import { measureClaims } from '../testing/claims.ts';
import { provePatterns } from '../testing/prove-patterns.ts';
import { proxy } from './patterns.ts';

provePatterns(proxy, [1, 2]);

test("the specification's HAProxy checks detect a dead backend in time", async () => {
  const { 'proxy/haproxy-check-fall': claim } = await measureClaims(proxy, 'check-inter-2000-fall-3-rise-2');
  expect(claim?.holds).toBe(true);
  expect(claim?.measured).toMatch(
    /^a dead backend was marked down after [4-8](\.\d+)? s, and up [2-6](\.\d+)? s after its restart/,
  );
});

test("the specification's nginx limit ejects every backend", async () => {
  const { 'proxy/nginx-max-fails': claim } = await measureClaims(proxy, 'max-fails', 'flawed');
  expect(claim?.holds).toBe(false);
  expect(claim?.measured).toMatch(/failed 20% of their requests for 1\.\d+ s, .* 100% of all requests failed$/);
});
