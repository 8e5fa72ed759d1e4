/** The search of a bank that refuses to overdraw an account. */
import { expect, it } from 'vitest';
import { snapshot } from '../../api/index.ts';
import { defineService } from '../../api/wrappers.ts';
import { seconds } from '../../harness/core/model/define.ts';
import type { FullRunResult } from '../../harness/run/run.ts';
import type { Transfer } from '../../workloads/contracts/snapshot/options.ts';
import { problemsOf, runsOf } from './simulated.ts';

async function search(openingBalance: number, duration: number) {
  const environment = { KIND: 'bank', OPENING_BALANCE: String(openingBalance) };
  const bank = defineService({
    name: 'bank',
    programs: { api: { entry: new URL('./stores.mjs', import.meta.url), ports: [8080], environment } },
    implements: snapshot({
      survives: 'nothing',
      client: {
        transfer: ({ input, post }) => post('/transfer', { input }),
        read: ({ post }) => post('/read', {}),
      },
    }),
  });
  const [first] = await runsOf(bank, 'generated', 1, { duration: seconds(duration) });
  const run = first?.run as FullRunResult;
  const transfers = run.history.operations
    .filter(({ action }) => action === 'transfer')
    .map(({ input }) => input as Transfer);
  const paidBy = (account: string) =>
    transfers.reduce((sum, { from, amount }) => sum + (from === account ? amount : 0), 0);
  return { problems: problemsOf(run), paidBy, history: JSON.stringify(run.history) };
}

it('spends the opening balances without a false alarm, and then says that it ended early', {
  tags: 'release',
}, async () => {
  const { problems, paidBy, history } = await search(10_000, 1200);
  expect(problems).toEqual([]);
  for (const account of ['a0', 'a19']) {
    expect(paidBy(account)).toBeGreaterThanOrEqual(9000);
    expect(paidBy(account)).toBeLessThan(10_000);
  }
  expect(history).toContain('the workload ended in round');
});

it('sets no limit for a bank with negative balances', async () => {
  const { problems, paidBy } = await search(0, 100);
  expect(problems).toEqual([]);
  expect(paidBy('a0')).toBeGreaterThan(10_000);
});
