import { expect, it, vi } from 'vitest';
import { seconds } from '../../core/model/define.ts';
import type { SimOptions } from '../runners/session.ts';
import type { Pool } from '../workers/pool.ts';
import { simulatedTrials } from './simulated.ts';

function perform(run: () => Promise<object>, ended = new AbortController().signal) {
  const options = { target: {}, pattern: {}, test: { expect: {} }, errors: [], signal: new AbortController().signal };
  const trials = simulatedTrials({ width: 1, run } as unknown as Pool, options as unknown as SimOptions);
  return trials.perform({ seed: 1, timeLeft: seconds(10), ended, heartbeat() {} });
}

it('gives up a trial that outlasts the search, and keeps it as a doubt', async () => {
  const run = vi.fn(async () => ({ kind: 'overdue' }));
  expect(await perform(run)).toMatchObject({ totals: { inconclusive: 1, doubt: { kind: 'suspicion' } } });
  expect(run).toHaveBeenCalledWith(expect.objectContaining({ limitMs: 70_000 }), expect.anything());
});

it('does not wait for an endless trial once another has failed', async () => {
  const search = new AbortController();
  const trial = perform(() => new Promise(() => {}), search.signal);
  search.abort();
  expect(await trial).toBeUndefined();
});
