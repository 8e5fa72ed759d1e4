/** What the search does to a key-value store. */
import { expect, it } from 'vitest';
import { keyValue } from '../../api/index.ts';
import { defineService } from '../../api/wrappers.ts';
import { searchCoverageOf } from '../../harness/core/search/coverage.ts';
import { itemAt } from '../../harness/core/util/asserted.ts';
import type { FullRunResult } from '../../harness/run/run.ts';
import { longText, rowOfLongText } from '../../workloads/contracts/index/witnesses.ts';
import { runsOf } from './simulated.ts';

function storeWith(BUG: string, survives: 'kill' | 'nothing') {
  const environment = { KIND: 'table', BUG };
  return defineService({
    name: 'store',
    programs: { api: { entry: new URL('./stores.mjs', import.meta.url), ports: [8080], environment } },
    implements: keyValue({
      survives,
      client: {
        write: ({ key, text, post }) => post('/write', { key, input: text }),
        read: ({ key, post }) => post('/read', { key }),
      },
      hooks: { compact: ({ post }) => post('/rebuild', {}) },
    }),
  });
}

async function trialsOf(BUG: string, survives: 'kill' | 'nothing', seeds = 10, first = 1): Promise<FullRunResult[]> {
  const store = storeWith(BUG, survives);
  const trials = [];
  for (let seed = first; seed < first + seeds; seed++)
    trials.push(...(await runsOf(store, 'generated', seed, { isTrial: true })));
  return trials.map(({ run }) => run as FullRunResult);
}

it('finds a store that cuts long values short on its disk, and passes a sound one', async () => {
  const anomaliesWith = async (bug: string) => (await trialsOf(bug, 'kill')).flatMap(({ anomalies }) => anomalies);
  expect(await anomaliesWith('cuts-long-texts')).toContain('unexpected-value');
  expect(await anomaliesWith('none')).toEqual([]);
});

it('leaves a long text in the store through all faults of a run', async () => {
  const runs = await runsOf(storeWith('none', 'kill'), 'generated', 1, { duration: 10e9 });
  const { history } = itemAt(runs, 0).run as FullRunResult;
  const changes = history.operations.filter(({ key, action }) => key === rowOfLongText && action !== 'read');
  // The first write fills the table.
  expect(changes.map(({ input }) => Number(input) >= longText.from)).toEqual([false, true]);
});

it('compacts a store that survives nothing under load', async () => {
  let hooks: string[] = [];
  for (let seed = 1; seed <= 30 && hooks.length === 0; seed++) {
    const trials = await trialsOf('none', 'nothing', 1, seed);
    hooks = trials.flatMap(({ history }) => Object.keys(searchCoverageOf(history)?.counts.hooks ?? {}));
  }
  expect(hooks).toContain('compact');
});
