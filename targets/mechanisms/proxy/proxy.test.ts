import { expect, test } from 'vitest';
import type { Json } from '#harness/core/model/types';
import { fakeEnvironment } from '../parts/environment.fixture.ts';
import { measureClaims } from '../testing/claims.ts';
import { provePatterns } from '../testing/prove-patterns.ts';
import { proxy } from './patterns.ts';
import { proxyNode } from './proxy.ts';

provePatterns(proxy, [1, 2]);

test("the specification's HAProxy checks detect a dead backend in time", async () => {
  const { 'proxy/haproxy-check-fall': claim } = await measureClaims(
    proxy,
    'check-inter-2000-fall-3-rise-2',
    'fixed',
    'docker',
  );
  expect(claim?.holds).toBe(true);
  expect(claim?.measured).toMatch(
    /^a dead backend was marked down after [4-8](\.\d+)? s, and up [2-6](\.\d+)? s after its restart/,
  );
});

test('a simulated run does not confirm the detection time', async () => {
  const claims = await measureClaims(proxy, 'check-inter-2000-fall-3-rise-2');
  expect(claims).toHaveProperty(['proxy/haproxy-check-fall'], undefined);
});

test("the specification's nginx limit ejects every backend", async () => {
  const { 'proxy/nginx-max-fails': claim } = await measureClaims(proxy, 'max-fails', 'buggy');
  expect(claim?.holds).toBe(false);
  expect(claim?.measured).toMatch(/failed 20% of their requests for 1\.\d+ s, .* 100% of all requests failed$/);
});

test.each([
  ['timeout', 'error', 'timeout'],
  ['timeout', 'ok', 'ok'],
  ['error', 'error', 'error'],
])('a request whose attempts end in %s and %s has the outcome %s', (first, second, outcome) => {
  const { environment, sent, wait } = fakeEnvironment<{ readonly id: number }>();
  const roles = { n1: 'proxy', n2: 'backend', n3: 'backend' };
  const node = proxyNode({ ...environment, roles }, { timeoutMs: 100, requestMs: 0, handshakeMs: 0 });
  const replies: Json[] = [];
  node.onRequest({ session: 1 }, (body) => replies.push(body));
  wait(1);
  for (const result of [first, second]) {
    const last = sent.at(-1);
    if (result === 'timeout') wait(100);
    else node.onMessage(last?.to ?? '', { id: last?.message.id ?? 0, outcome: result });
  }
  expect(sent).toHaveLength(2);
  expect(replies).toMatchObject([{ outcome }]);
});
