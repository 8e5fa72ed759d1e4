/** A node that has stopped answering has `recoverWithin` to come back, even while the others serve. */
import { expect, it } from 'vitest';
import { cluster, play, roundOf, storeWith } from './store.fixture.ts';

const round = roundOf([4000, 'all', { do: 'silence' }]);

it.each([
  [15_000, []],
  [60_000, ['unavailable']],
])('a follower that is silent for %i ms has the anomalies %j', async (ms, anomalies) => {
  const flaw = { node: 'n2', on: 'request', afterMs: 2000, does: 'goes down', ms };
  const run = await play(storeWith([flaw], { ...cluster, scenario: { recoverWithin: '20s', rate: 30 } }), round);
  expect([run.anomalies, run.valid]).toEqual([anomalies, anomalies.length === 0 ? 'valid' : 'invalid']);
});
