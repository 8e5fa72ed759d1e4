/** A node that stops answering may be stuck, so a search keeps a trial in which to look. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { cluster, roundOf, searching, storeWith, suiteOf } from './store.fixture.ts';

it('a search stores the history and the logs of a trial that passed with an unanswered audit', async () => {
  const flaw = { node: 'n2', on: 'request', afterMs: 2000, does: 'goes down', ms: 40_000 };
  const service = storeWith([flaw], { ...cluster, scenario: { recoverWithin: '60s', rate: 30 } });
  const round = roundOf([4000, 'all', { do: 'silence' }]);
  const { store, result } = suiteOf(service, 'generated', { ...searching(round), seeds: 1 });
  const [test] = (await result).findings[0]?.tests ?? [];
  const { file = 'none', logs: { n2 = 'none' } = {} } = test?.search?.unanswered ?? {};
  expect(test?.because).toContain(`is stored as ${file}`);
  expect([file, n2].map((name) => existsSync(join(store.folder, name)))).toEqual([true, true]);
});
