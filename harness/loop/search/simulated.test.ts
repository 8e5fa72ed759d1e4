import { expect, it, vi } from 'vitest';
import { seconds } from '../../core/model/define.ts';
import type { Job } from '../job.ts';
import type { Pool } from '../workers/task.ts';
import { searchInSimulator } from './simulated.ts';

function perform(run: () => Promise<object>, ended = new AbortController().signal) {
  const options = {
    target: {},
    pattern: {},
    overrides: {},
    test: {},
    flags: {},
    errors: [],
    signal: new AbortController().signal,
  };
  const trials = searchInSimulator({ width: 1, run } as unknown as Pool, options as unknown as Job);
  return trials.play({ seed: 1, timeLeft: seconds(10), heartbeat() {} }, ended);
}

it('repeats a trial whose Node.js program has blocked its worker, up to that event', async () => {
  const event = { number: 7, because: 'n1 has not returned' };
  const run = vi.fn<() => Promise<object>>();
  run.mockResolvedValueOnce({ kind: 'stuck', event }).mockResolvedValueOnce({ kind: 'trial' });
  expect(await perform(run)).toEqual({ kind: 'trial' });
  expect(run).toHaveBeenLastCalledWith(expect.objectContaining({ seed: 1, stuck: event }), expect.anything());
});

it('does not wait for an endless trial once another has failed', async () => {
  const search = new AbortController();
  const trial = perform(() => new Promise(() => {}), search.signal);
  search.abort();
  expect(await trial).toBeUndefined();
});
