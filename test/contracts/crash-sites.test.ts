/** The crashes at file operations of a generated history, on a simulated program. */
import { expect, it } from 'vitest';
import { log } from '../../api/index.ts';
import { defineService } from '../../api/wrappers.ts';
import { seconds } from '../../harness/core/model/define.ts';
import { type Situation, situationNote } from '../../harness/core/model/steps.ts';
import { testsOf } from '../../harness/core/test/test.ts';
import { assert } from '../../harness/core/util/errors.ts';
import { runOnce } from '../../harness/run/run.ts';
import { type RunConfig, runConfigOf } from '../../harness/run/run-config.ts';
import { serviceOpenings } from '../../harness/suite/shrink/service-script.ts';
import { combine } from '../../targets/built-ins.ts';
import { notesOf } from '../../workloads/contracts/parts/limits.ts';

/** Repeats the second episode, which is the first of this kind. */
function configOf(BUG: string, duration = seconds(32)): RunConfig {
  const target = defineService({
    name: 'journal',
    programs: { n1: { entry: new URL('./journal.mjs', import.meta.url), ports: [8080], environment: { BUG } } },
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
    // This only shortens the opening burst.
    scenario: { ...config.scenario, duration: seconds(1) },
    changed: { episode: 2, duration },
    seed: 1,
    registries: combine([target]),
  };
}

it.each([
  ['answer', /`write of \S*log.*held for/],
  ['trim', /`rename to \S*log`, around a call of `trim`/],
  ['start', /`rename to \S*log`, during a start/],
])('finds the bug in the %s, and so does the script of that run', async (bug, crash) => {
  const config = configOf(bug);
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
  expect(notesOf<Situation>(history, situationNote)[0]?.because).toMatch(/[1-9]\d* of \d+ crash sites tried/);
  expect((await runOnce(config)).history.faults).toEqual(history.faults);
});
