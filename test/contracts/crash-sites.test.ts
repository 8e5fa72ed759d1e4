/** The crashes at file operations of a generated history, on a simulated program. */

import { expect, it } from 'vitest';
import { log } from '../../api/index.ts';
import { defineService } from '../../api/wrappers.ts';
import { seconds } from '../../harness/core/model/define.ts';
import { type Situation, situationNote } from '../../harness/core/model/steps.ts';
import type { Nanos } from '../../harness/core/model/types.ts';
import { searchCoverageOf } from '../../harness/core/search/coverage.ts';
import { assert } from '../../harness/core/util/errors.ts';
import { serviceOpenings } from '../../harness/loop/shrink/service-script.ts';
import { runOnce } from '../../harness/run/run.ts';
import { type RunConfig, runConfigOf } from '../../harness/run/run-config.ts';
import { combine } from '../../targets/built-ins.ts';
import { testsOf } from '../../targets/catalogue/tests.ts';
import { notesOf } from '../../workloads/contracts/parts/limits.ts';

const call = (at: number, action: string, input: string | number) =>
  ({ at: seconds(at), process: 0, action, input, node: 'n1', phase: 'main' }) as const;

/** Repeats the fifth round, which is the first of this kind. */
function configOf(BUG: string, duration: Nanos, dataFolder = '/data'): RunConfig {
  const target = defineService({
    name: 'journal',
    nodes: 1,
    container: () => ({
      image: 'node:lts-slim',
      command: ['node', '/app/journal.mjs'],
      mounts: [{ from: new URL('.', import.meta.url), to: '/app' }],
      ports: [8080],
      dataFolder,
      environment: { BUG },
    }),
    implements: log({
      survives: 'kill',
      client: {
        append: ({ post, input }) => post('/append', { input }),
        poll: ({ post, input }) => post('/poll', { input }),
      },
      hooks: { trim: ({ post, input }) => post('/trim', { input }) },
    }),
  });
  const pattern = target.patterns.find(({ id }) => id.endsWith('/generated'));
  const [test] = pattern === undefined ? [] : testsOf(pattern);
  assert(pattern !== undefined && test !== undefined, 'the log has no generated history');
  const config = runConfigOf({ target, pattern, test }, 'sim');
  return {
    ...config,
    changed: { episode: 5, duration },
    seed: 1,
    registries: combine([target]),
  };
}

it.each<[string, number, number, RegExp]>([
  ['trim', 1, 10, /`rename to log`, around a call of `trim`/],
  ['answer', 1, 6, /`write of log.*held for/],
  // On seed 1, two starts in a row crash. A script has only times, and so sets both traps for the first.
  ['start', 2, 30, /`rename to log`, during a start/],
])('finds the bug in the %s, and so does the script of that run', async (bug, seed, limit, crash) => {
  const config = { ...configOf(bug, seconds(limit)), seed };
  const { history, anomalies } = await runOnce(config);
  expect(anomalies).not.toEqual([]);
  expect(history.faults.map(({ what }) => what)).toContainEqual(expect.stringMatching(crash));

  const [whole] = serviceOpenings({ ...config, history, anomaly: '' });
  assert(whole !== undefined, 'the run has no script');
  const { schedule, script } = whole[0];
  expect((await runOnce({ ...config, schedule, script })).anomalies).toContain(anomalies[0]);
});

it('passes the fixed log, the same way each time, and counts its sites', async () => {
  const config = configOf('none', seconds(4));
  const { history, anomalies, doubts } = await runOnce(config);
  expect([...anomalies, ...doubts]).toEqual([]);
  expect(notesOf<Situation>(history, situationNote)[0]?.because).toMatch(/crash sites: [1-9]\d* tried, \d+ seen/);
  expect((await runOnce(config)).history.faults).toEqual(history.faults);
});

it('is partial if it has seen sites, but reached none', async () => {
  const { history } = await runOnce(configOf('none', seconds(1), '/state'));
  expect(searchCoverageOf(history)?.goals).toContainEqual(expect.objectContaining({ id: 'crash site', seen: 0 }));
});

it('says so if no file in the data folder changes', async () => {
  const { history } = await runOnce(configOf('none', seconds(1), '/elsewhere'));
  expect(notesOf<Situation>(history, situationNote)[0]?.because).toContain('no crash site, because');
});

it.each([
  ['before', [{ offset: 1, value: 'a' }]],
  ['midway', [{ offset: 1, value: 'a' }]],
  ['after', [{ offset: 1, value: 'a' }, { offset: 2 }]],
])('a crash at the moment `%s` leaves what was written by then', async (moment, records) => {
  const operations = [call(0.1, 'append', 'a'), call(0.2, 'append', 'b'.repeat(5000)), call(1.5, 'poll', 0)];
  const { history } = await runOnce({
    ...configOf('none', seconds(2)),
    schedule: [
      {
        nemesis: 'crash-point',
        options: { kind: 'append', operation: 2, moment, by: 'kill' },
        at: 0,
        lasts: seconds(1),
      },
    ],
    script: { duration: seconds(2), operations },
  });
  expect(history.operations[2]?.completion.output).toMatchObject(records);
});

it.each(['kill', 'power'])('a `crash-loop` by %s restarts the program each time', async (by) => {
  const { history, doubts } = await runOnce({
    ...configOf('none', seconds(2)),
    schedule: [{ nemesis: 'crash-loop', options: { by, everyMs: 50 }, at: 0, lasts: seconds(1.5) }],
    script: {
      duration: seconds(2),
      operations: Array.from({ length: 100 }, (_, n) => call(n / 50, 'append', `r${n}`)),
    },
  });
  expect(doubts).toEqual([]);
  expect(history.events.filter(({ kind }) => kind === 'started').length).toBeGreaterThan(3);
  expect(history.events.findLast(({ kind }) => kind !== 'note')?.kind).toBe('started');
});
