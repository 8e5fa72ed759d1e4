import { expect, test } from 'vitest';
import { type Flow, flowOf } from './flows.ts';
import { problemsIn } from './simulated.ts';

test.each<[Flow, string, number?]>([
  ['batch', 'linger'],
  ['batch', 'ticker'],
  ['batch', 'times-out'],
  ['fanOut', 'pool'],
  ['fanOut', 'no-key'],
  ['sampling', 'counter'],
  ['sampling', 'random', 1],
  ['sampling', 'random', 0],
  ['shadow', 'counter'],
  ['shadow', 'random', 0.01],
  ['proxy', 'round-robin'],
  ['proxy', 'random'],
  ['proxy', 'hash'],
])('%s passes the design %s (case %#)', async (flow, design, share = undefined) => {
  expect(await problemsIn(flowOf(flow, design, share))).toEqual([]);
});

test.each<[Flow, string, string, string, number?]>([
  ['batch', 'no-timer-while-busy', 'lost-item', 'slow-flush'],
  ['batch', 'one-item-late', 'late-flush', 'full-batches'],
  ['batch', 'short-timer', 'early-flush', 'full-batches'],
  ['batch', 'flush-skips-open-batch', 'incomplete-flush', 'explicit-flush'],
  ['fanOut', 'arrival-order', 'reordered-result', 'slow-workers'],
  ['fanOut', 'serial', 'late-request', 'slow-workers'],
  ['fanOut', 'keeps-working', 'leftover-request', 'failure-among-slow'],
  ['sampling', 'ignores-dropped-parent', 'partial-trace', 'parent-decides'],
  ['sampling', 'whole-percent', 'biased-sample', 'skewed-traffic', 0.001],
  ['shadow', 'whole-percent', 'wrong-share', 'production-falters', 0.005],
  ['shadow', 'awaits-copy', 'late-answer', 'shadow-hangs', 0.01],
  ['proxy', 'skips-last', 'unbalanced-load', 'steady-calls'],
  ['proxy', 'modulo', 'lost-affinity', 'same-keys'],
  ['proxy', 'ejects-once', 'dead-backend', 'fails-again'],
])('%s reports the bug %s as %s in %s', async (flow, bug, anomaly, scenario, share = undefined) => {
  expect(await problemsIn(flowOf(flow, bug, share), scenario)).toEqual([`${scenario}: ${anomaly}`]);
});

test('an item that gets no timer is late if another one follows, and otherwise lost', async () => {
  const problems = await problemsIn(flowOf('batch', 'no-timer-while-busy'), 'generated');
  expect(problems).toEqual(['generated: late-flush', 'generated: lost-item']);
});
