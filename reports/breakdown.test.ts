import { expect, it } from 'vitest';
import { fail, fault, historyOf, info, ok } from '../checkers/lib/history.fixture.ts';
import type { History } from '../harness/core/model/types.ts';
import type { RunResult } from '../targets/catalogue/results.ts';
import { breakdownOf } from './breakdown.ts';
import { asOwnTest, fixtureFinding, fixtureSuite } from './fixtures.ts';
import { renderFinding } from './html/render.ts';

/** The page of passing tests that have no buggy variant. */
function pageOf(...histories: History[]): string {
  const base = fixtureFinding({ operations: 20 });
  const each = histories.map((history) =>
    asOwnTest(base, { shown: { ...(base.tests[0]?.shown as RunResult), history } }),
  );
  const finding = { ...base, ...each[0], tests: each.flatMap(({ tests }) => tests) };
  return renderFinding(finding, fixtureSuite([finding]));
}

const history = historyOf({
  header: { nodes: ['n1', 'n2', 'n3', 'db'] },
  operations: [
    ok('write', 1, null, 0, 2),
    ok('read', null, 1, 3, 9),
    info('write', 2, 10, 20),
    fail('write', 3, 21, 22, { node: 'n2' }, 'HTTP 500: order 17 failed'),
    fail('write', 4, 23, 24, { node: 'n2' }, 'HTTP 503: order 18 failed'),
    fail('write', 5, 25, 26, { node: 'n2' }, 'HTTP 503: order 19 failed'),
    fail('cas', [7, 8], 27, 28, { node: 'n3' }, 'precondition'),
    ok('read', null, 1, 30, 31, { node: 'n2', phase: 'final' }),
  ],
});

it('counts outcomes, latencies and errors by node and by action', () => {
  const { nodes, actions, idle } = breakdownOf(history);
  expect(nodes).toMatchObject([
    { name: 'n1', ok: 2, fail: 0, info: 1, neverSucceeded: false, latencies: [2e6, 6e6] },
    { name: 'n2', ok: 0, fail: 3, info: 0, neverSucceeded: true, latencies: [] },
    { name: 'n3', ok: 0, fail: 1, neverSucceeded: false },
  ]);
  expect(nodes[1]?.errors).toEqual([
    { text: 'HTTP 503: order 18 failed (or similar)', count: 2 },
    { text: 'HTTP 500: order 17 failed', count: 1 },
  ]);
  expect(actions.map(({ name, ok }) => `${name}: ${ok}`)).toEqual(['cas: 0', 'read: 1', 'write: 1', 'read (final): 1']);
  expect(idle).toEqual(['db']);
});

it("lists an invariant's reads after the actions, and shows the response to a refusal", () => {
  const refusal = { type: 'fail', error: 'precondition', output: { error: 'sold-out' } } as const;
  const operations = [ok('books', null, 1, 0, 1), { ...fail('order', 1, 2, 3), completion: refusal }];
  expect(breakdownOf(historyOf({ operations }), ['books']).actions).toMatchObject([
    { name: 'order', errors: [{ text: 'precondition: error=sold-out', count: 1 }] },
    { name: 'books (invariant)' },
  ]);
});

it('points out a node that never served on the page of a passing test', () => {
  const page = pageOf(history);
  expect(page).toContain('<strong>n2 never served a request during the load.</strong>');
  expect(page).toContain('<tr class="wrong"><td>n2: ✕ never served</td>');
});

it('does not point out a node that served in another scenario of the page', () => {
  const other = historyOf({ operations: [ok('write', 1, null, 0, 2, { node: 'n2' })] });
  expect(pageOf(history, other)).not.toContain('never served a request');
});

it('does not count the wait for the final reads as time without a success', () => {
  const slowFinalRead = historyOf({
    header: { load: { duration: 4e9, rate: 1 } },
    faults: [fault('kill', ['n1'], 1000, 2000)],
    operations: [ok('write', 1, null, 900, 1000), ok('read', null, 1, 5000, 30_000, { phase: 'final' })],
  });
  const page = pageOf(slowFinalRead);
  expect(page).toMatch(/>3(\.0+)? s \(until the load ended\)</);
});

it('measures the recovery from a fault that came after the planned end of the load', () => {
  const { loadEnd, recoveries } = breakdownOf(
    historyOf({
      header: { load: { duration: 1e9, rate: 1 } },
      faults: [fault('kill', ['n1'], 3000, 4000)],
      operations: [
        ok('write', 1, null, 2000, 2100),
        ok('write', 2, null, 4400, 4500),
        ok('write', 3, null, 5000, 5100),
      ],
    }),
  );
  expect([loadEnd, recoveries[0]?.afterHeal]).toEqual([5e9, 5e8]);
});
