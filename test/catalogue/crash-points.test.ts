/** Crash points fire at the recorded disk operation. The reference survives them, and acknowledging before a sync does not. */

import { describe, expect, it } from 'vitest';
import { createPool } from '../../controller/suite/workers/pool.ts';
import { seconds } from '../../harness/core/model/define.ts';
import type { FaultPlan } from '../../harness/core/model/target.ts';
import { runOnce, type WorldFactory } from '../../harness/run/run.ts';
import {
  type CrashPointOfRun,
  crashPointsOf,
  evenly,
  tryPoints,
} from '../../targets/catalogue/disk-points/crash-points.ts';
import { type CrashTrials, tryCrashes } from '../../targets/catalogue/disk-points/crash-trials.ts';
import { testOf } from '../../targets/catalogue/tests.ts';
import { nemeses, targets, type VariantRun, variantRuns, workloads } from '../testing/registries.ts';

const seed = 1;
const duration = seconds(1.5);
const registry = { targets, nemeses, workloads };
const [buggy, fixed] = variantRuns.filter(({ flaw }) => flaw.name === 'unsynced-ack') as [VariantRun, VariantRun];

const run = (
  { target, flaw, variant, settings }: VariantRun,
  faults: readonly FaultPlan[],
  createWorld?: WorldFactory,
) =>
  runOnce({
    target,
    test: testOf(flaw, variant),
    settings,
    seed,
    world: 'sim',
    registries: registry,
    scenario: { ...flaw.scenario, duration, faults },
    ...(createWorld === undefined ? {} : { createWorld }),
  });

const pointsOf = (subject: VariantRun, alone = false): Promise<readonly CrashPointOfRun[]> =>
  crashPointsOf((createWorld) => run(subject, [], createWorld), { duration, alone });

async function failuresOf(subject: VariantRun, most: number): Promise<(readonly string[])[]> {
  const { target, pattern, flaw, variant } = subject;
  const pool = createPool({ workers: 0, registryUrl: '', registry });
  const base = { target: target.name, pattern: pattern.id, test: flaw.name, label: variant, overrides: { duration } };
  const signal = new AbortController().signal;
  const points = evenly(await pointsOf(subject), most);
  let reported = 0;
  const progress = (done: number): void => {
    reported = done;
  };
  const tried = await tryPoints(pool, points, { base, seed, signal, progress });
  expect([reported, tried.length]).toEqual([most, most]);
  expect(tried.filter(({ valid }) => valid === 'unknown')).toEqual([]);
  return tried.filter(({ valid }) => valid === 'invalid').map(({ anomalies }) => anomalies);
}

describe('crash points', () => {
  it.each([false, true])('fire at the recorded disk operation (alone: %s)', async (alone) => {
    const points = await pointsOf(fixed, alone);
    expect(points.length).toBeGreaterThan(500);
    for (const { node, at, moment, operation, fault } of evenly(points, 25)) {
      const { history } = await run(fixed, [fault]);
      const dead = history.events.filter(({ kind }) => kind === 'power-cut');
      expect(dead.map((event) => event.node)).toEqual(alone ? [node] : history.header.nodes);
      // A sync takes time, and the power fails just before or just after it completes.
      const late = (dead[0]?.at ?? 0) - at;
      if (operation.startsWith('sync')) expect(late).toBeGreaterThan(moment === 'after' ? 100_000 : 99_999);
      else expect(late).toBe(0);
    }
  });

  it('pass with the consensus reference', async () => {
    expect(await failuresOf(fixed, 40)).toEqual([]);
  });

  it('detect an acknowledgement before the sync', async () => {
    const found = await failuresOf(buggy, 12);
    expect(found.length).toBeGreaterThan(0);
    expect(found.flat()).toContain('lost-write');
  });
});

it('a limited sample is spread evenly over all points', () => {
  const all = Array.from({ length: 1000 }, (_, index) => index);
  expect(evenly(all, 4)).toEqual([0, 250, 500, 750]);
  expect(evenly(all, 1000)).toEqual(all);
  expect(evenly(all, 5000)).toEqual(all);
});

it("a suite's crash trials fail an early acknowledgement and pass the reference", async () => {
  const trials = ({ target, flaw, settings }: VariantRun) =>
    tryCrashes({
      seed,
      count: 12,
      duration,
      run: (change) =>
        runOnce({
          target,
          test: testOf(flaw),
          settings,
          seed,
          world: 'sim',
          registries: registry,
          ...change,
          scenario: { ...flaw.scenario, duration, faults: [] },
        }),
    });
  expect(await trials(fixed)).toEqual({ kind: 'crash-trials', tried: 12, failed: [] });
  const { failed: failures } = (await trials(buggy)) as CrashTrials;
  expect(failures.length).toBeGreaterThan(0);
});

it('healing a crash loop during a sync leaves no node down', async () => {
  const loop = { nemesis: 'crash-loop', first: seconds(0.2), lasts: seconds(1), options: { everyMs: 10, downMs: 5 } };
  const slow = { nemesis: 'disk-slow', lasts: seconds(1.3), options: { target: 'all', byMs: 40 } };
  const { history } = await run(fixed, [loop, slow]);
  for (const node of history.header.nodes) {
    const last = history.events.findLast((event) => event.node === node && event.kind !== 'note');
    expect(last?.kind, node).toBe('started');
  }
});

describe('a crash loop', () => {
  it.each(['work', 'takeover'])(
    'crashes nodes repeatedly for a few milliseconds, and the reference survives (%s)',
    async (during) => {
      const loop = {
        nemesis: 'crash-loop',
        first: seconds(0.5),
        lasts: seconds(1),
        options: { during, everyMs: 50, downMs: 20 },
      };
      const { history, valid, doubts } = await run(fixed, [loop]);
      expect([valid, doubts]).toEqual(['valid', []]);
      const ends = history.events.filter(({ kind }) => kind === 'power-cut');
      expect(ends.length).toBeGreaterThan(4);
      // The leader stays down until another node has crashed while taking over.
      const back = ends.filter(({ node, at }) =>
        history.events.some(
          (event) => event.node === node && event.kind === 'started' && event.at > at && event.at <= at + 21e6,
        ),
      );
      expect(back.length).toBeGreaterThan(ends.length / 3);
    },
  );
});
