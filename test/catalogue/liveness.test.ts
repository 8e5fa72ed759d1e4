/** The liveness phase of a run: a majority is healed and must make progress while the other nodes stay unavailable. */
import { expect, test } from 'vitest';
import { progress } from '../../checkers/availability/progress.ts';
import { milliseconds, seconds } from '../../harness/core/model/define.ts';
import type { FullRunResult } from '../../harness/run/run.ts';
import { runOnce } from '../../harness/run/run.ts';
import * as notebooks from '../../targets/catalogue/notebook.fixture.ts';
import { nemeses } from '../../targets/catalogue.ts';
import { common } from '../../targets/mechanisms/consensus/patterns/scenario.ts';
import { consensus } from '../../targets/mechanisms/consensus/patterns.ts';
import { workloads } from '../../workloads/index.ts';

const liveness = { within: seconds(3) };

const runConsensus = (seed: number, nemesis: string, options = {}, members = 0): Promise<FullRunResult> =>
  runOnce({
    target: consensus,
    settings: { ...consensus.reference, members },
    seed,
    world: 'sim',
    registries: { workloads, nemeses },
    scenario: {
      ...common,
      workload: 'register',
      duration: seconds(2),
      liveness,
      checkers: [...common.checkers, progress()],
      // The fault outlasts the load, so it is still active when the liveness phase starts.
      faults: [{ nemesis, options, first: [seconds(1), seconds(1)], lasts: seconds(9) }],
    },
  });

/** The notebook depends on a single node, which may be among the unavailable ones. */
const runNotebook = (seed: number): Promise<FullRunResult> =>
  runOnce({
    target: notebooks.notebook,
    settings: { sync: true },
    seed,
    world: 'sim',
    registries: notebooks,
    scenario: { ...notebooks.scenario, duration: seconds(1), liveness: { within: seconds(1) }, checkers: [progress()] },
  });

const verdictOf = ({ verdicts }: FullRunResult) => verdicts.find(({ checker }) => checker === 'progress');

test.each([
  ['all nodes were down', 'kill', { target: 'all' }],
  ['a majority was paused', 'pause', { target: 'majority' }],
  ['the primary was cut off', 'partition', { shape: 'isolate-primary' }],
])('a majority of the reference recovers after %s, without the other nodes', async (_, nemesis, options) => {
  const run = await runConsensus(3, nemesis, options);
  expect(run.valid).toBe('valid');
  expect(verdictOf(run)?.summary).toMatch(/^n\d, n\d, n\d made progress [\d.]+ ms into the liveness phase$/);
  const [gone] = run.history.faults.filter((fault) => fault.nemesis === 'quorum-core');
  expect(gone?.nodes.length).toBe(2);
  expect(gone?.what).toMatch(
    /^n\d is (down|cut off), n\d is (down|cut off) permanently; n\d, n\d, n\d must make progress$/,
  );
  expect((gone?.until ?? 0) - (gone?.from ?? 0)).toBe(liveness.within);
  // The active fault is healed immediately, and the quorum-core fault at the end.
  const active = run.history.faults.find((fault) => fault.nemesis === nemesis);
  expect(active?.until).toBeLessThan(seconds(2) + milliseconds(10));
});

test('a membership change is undone during the phase, and the unavailable nodes are never a majority of the members', async () => {
  for (const [move, members, gone] of [
    ['leave', 0, 1],
    ['leave', 4, 1],
    ['join', 3, 1],
    ['replace', 3, 0],
  ] as const) {
    for (const seed of [1, 2]) {
      const run = await runConsensus(seed, 'membership', { move }, members);
      expect([run.valid, run.doubts]).toEqual(['valid', []]);
      const [core] = run.history.faults.filter(({ nemesis }) => nemesis === 'quorum-core');
      const [moved] = run.history.faults.filter(({ nemesis }) => nemesis === 'membership');
      expect(core?.nodes).toHaveLength(gone);
      expect(core?.nodes.filter((node) => moved?.nodes.includes(node))).toEqual([]);
      expect(moved?.until).toBeLessThan(seconds(5));
    }
  }
});

test('nodes outside the majority stay down until the phase ends', async () => {
  const { history } = await runConsensus(1, 'kill', { target: 'all' });
  const gone = history.faults.find(({ nemesis }) => nemesis === 'quorum-core');
  const dead = gone?.nodes.filter((node) => gone.what.includes(`${node} is down`)) ?? [];
  expect(dead.length).toBeGreaterThan(0);
  const restarts = history.events.filter(
    ({ kind, node, at }) => kind === 'started' && dead.includes(node) && at > seconds(1) && at < (gone?.until ?? 0),
  );
  expect(restarts).toEqual([]);
});

test('a system that depends on one node fails if that node is unavailable, and the verdict shows the state of the others', async () => {
  const runs = await Promise.all(Array.from({ length: 12 }, (_, seed) => runNotebook(seed)));
  const keeperGone = (run: FullRunResult) =>
    run.history.faults.some(({ nemesis, nodes }) => nemesis === 'quorum-core' && nodes.includes('n1'));
  expect(runs.some(keeperGone) && !runs.every(keeperGone)).toBe(true);
  for (const run of runs) {
    expect(run.anomalies).toEqual(keeperGone(run) ? ['no-progress'] : []);
    if (!keeperGone(run)) continue;
    expect(verdictOf(run)?.summary).toMatch(
      /^No progress: n2, n3 were connected from 1 s, but none of \d+ operations succeeded within 1 s\. Leader: none\. Last state: n2 /,
    );
  }
});

test('the same seed gives the same run', async () => {
  const [one, other] = [await runConsensus(5, 'kill'), await runConsensus(5, 'kill')];
  expect(one.hash).toBe(other.hash);
});

test('without a liveness phase, the progress check is inconclusive', async () => {
  const { liveness: _, ...scenario } = {
    ...notebooks.scenario,
    liveness,
    duration: seconds(1),
    checkers: [progress()],
  };
  const run = await runOnce({
    target: notebooks.notebook,
    settings: {},
    seed: 1,
    world: 'sim',
    registries: notebooks,
    scenario,
  });
  expect(verdictOf(run)?.valid).toBe('unknown');
});
