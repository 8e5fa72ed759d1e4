/** Both sides of the edge of the exemption `busy-host`. */
import { expect, it, vi } from 'vitest';
import type { RunResult } from '#targets/catalogue/results';
import { malfunctionNote } from '../../core/faults/malfunction.ts';
import { createRecorder } from '../../core/history/history.ts';
import { seconds } from '../../core/model/define.ts';
import type { HistoryHeader } from '../../core/model/types.ts';
import { unknown, type Verdict } from '../../core/model/verdict.ts';
import { HostOverload } from '../../core/util/errors.ts';
import type { Job } from '../job.ts';
import type { runLive } from '../live-run.ts';
import { searchInRealTime } from './real-time.ts';

function runWith(verdicts: Verdict[], doubts: string[] = [], note?: string): RunResult {
  const recorder = createRecorder({} as HistoryHeader);
  if (note !== undefined) recorder.event({ at: 1, node: 'n1', kind: 'note', name: note, data: '' });
  const valid = verdicts.length + doubts.length === 0 ? 'valid' : 'unknown';
  const counts = { operations: 0, faults: 0, milliseconds: 1 };
  return { seed: 1, variant: {}, valid, verdicts, doubts, anomalies: [], ...counts, history: recorder.end(2) };
}

const passed = runWith([]);
const stalled = runWith([{ ...unknown('limit', 'late'), mayBeStall: true }]);
const overload = new HostOverload({ code: 'broken', message: 'The host stalled.', hint: '' });

it.each<[string, (RunResult | Error)[], number, number | undefined]>([
  ['a breach that a stall explains', [stalled, passed], 0, 1],
  ['a failure of Docker', [runWith([], ['Docker failed'], malfunctionNote), passed], 0, 1],
  ['a run that a stall has ended', [overload, passed], 0, 1],
  ['two stalls in a row', [stalled, stalled], 1, 1],
  ['two runs that a stall has ended', [overload, overload], 1, undefined],
  ['a service that gave up', [runWith([unknown('situation', 'no write succeeded')])], 1, undefined],
  ['a stall beside an exit', [{ ...stalled, doubts: ['n1 crashed'] }], 1, undefined],
])('a trial is tried again only for the host or pitchpole: %s', async (_, attempts, inconclusive, uses) => {
  const run = vi.fn<typeof runLive>();
  for (const attempt of attempts)
    run.mockImplementationOnce(() => (attempt instanceof Error ? Promise.reject(attempt) : Promise.resolve(attempt)));
  const { signal } = new AbortController();
  const options = {
    test: { expectation: 'pass', scenario: { steps: {} } },
    overrides: { isTrial: true },
    errors: [],
    signal,
  };
  const player = searchInRealTime(options as unknown as Job, 1, run);
  const trial = await player.play({ seed: 1, timeLeft: seconds(30), heartbeat() {} }, signal);
  expect(run.mock.calls.map(([{ overrides }, { seed }]) => [seed, overrides.duration])).toEqual(
    attempts.map(() => [1, seconds(30)]),
  );
  expect(trial?.totals.inconclusive).toBe(inconclusive);
  expect(trial && 'run' in trial ? trial.run.exemptions?.['busy-host'] : undefined).toBe(uses);
});
