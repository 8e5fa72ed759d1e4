/**
 * End-to-end tests in the simulator: the reference under all faults combined, and each flaw under its own scenario.
 * `pitchpole run` can try many more seeds; these are enough to catch a regression.
 */

import { describe, expect, test } from 'vitest';
import { availability } from '#checkers/availability/availability';
import { crashes } from '#checkers/availability/crashes';
import { splitBrain } from '#checkers/coordination/split-brain';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { FaultRule, Scenario } from '#harness/core/model/target';
import type { History, JsonObject, VariantSettings } from '#harness/core/model/types';
import { runOnce } from '#harness/run/run';
import { createSimWorld, type SimOptions } from '#harness/worlds/sim/world';
import { workloads } from '#workloads/index';
import type { Flaw } from '../../catalogue/flaws.ts';
import type { FullRunResult } from '../../catalogue/results.ts';
import { testOf } from '../../catalogue/tests.ts';
import { nemeses } from '../../catalogue.ts';
import { racesControl } from './patterns/races.ts';
import { within } from './patterns/scenario.ts';
import { consensus } from './patterns.ts';

const registries = { workloads, nemeses };

const run = (
  scenario: Scenario,
  seed: number,
  switches: VariantSettings = {},
  sim: SimOptions = {},
  flaw?: Flaw,
): Promise<FullRunResult> =>
  runOnce({
    target: consensus,
    scenario,
    settings: { ...consensus.reference, ...scenario.settings, ...switches },
    seed,
    world: 'sim',
    registries,
    createWorld: (options) => createSimWorld({ ...options, ...sim }),
    ...(flaw === undefined ? {} : { test: testOf(flaw) }),
  });

const often = (nemesis: string, options: JsonObject): FaultRule => ({
  nemesis,
  options,
  first: within(300, 3000),
  lasts: within(50, 1200),
  gap: within(300, 2500),
});

/** All fault types, several at a time. */
const harsh = {
  concurrency: 10,
  rate: 60,
  duration: seconds(7),
  settle: seconds(2),
  observeEvery: milliseconds(100),
  checkers: [splitBrain(), crashes(), availability({ mustRecoverWithinMs: 3000 })],
  settings: { snapshotThreshold: 25, snapshotTrailing: 5 },
  faults: [
    often('partition', { shape: 'random' }),
    often('kill', { target: 'random' }),
    often('kill', { target: 'all' }),
    often('power', { target: 'random', count: 2 }),
    often('power', { target: 'all' }),
    often('pause', { target: 'random', count: 2 }),
    often('pause', { target: 'primary' }),
    often('clock', { target: 'random', mode: 'strobe' }),
    often('slow', { target: 'random', count: 2 }),
    often('membership', {}),
    often('membership', { target: 'primary' }),
  ],
} as const satisfies Partial<Scenario>;

const lossy: SimOptions = { network: { loss: 0.03, duplication: 0.03 } };

/** High, heavy-tailed latencies, so that operations overlap as much as possible. */
const heavyTailed: SimOptions = {
  network: {
    loss: 0.05,
    duplication: 0.05,
    delay: { median: [250_000, 9_000_000], spread: 0.9, tailChance: 0.05, tailShape: 1, max: 200_000_000 },
  },
  disk: {
    sync: { median: [500_000, 20_000_000], spread: 0.8, tailChance: 0.05, tailShape: 1, max: 300_000_000 },
    tear: 0.4,
  },
};
const shortTimeouts = {
  electionTimeoutMs: 150,
  heartbeatMs: 30,
  snapshotThreshold: 5,
  snapshotTrailing: 0,
  maxBatch: 2,
};

/** Checks Raft's safety properties, regardless of what clients observe (Raft paper, figure 3). */
function expectSafety(history: History, label: string): void {
  const violations: string[] = [];
  const digests = new Map<number, unknown>();
  for (const { state } of history.observations) {
    const { applied, digest } = state as { readonly applied?: number; readonly digest?: number };
    if (applied === undefined) continue;
    // State machine safety: all replicas apply the same entry at each index.
    if (digests.has(applied) && digests.get(applied) !== digest) violations.push(`two entries at index ${applied}`);
    digests.set(applied, digest);
  }
  const leaders = new Map<unknown, string>();
  for (const { node, name, data } of history.events) {
    if (name === 'rewound') violations.push(`${node} overwrote a committed entry`);
    if (name !== 'leader') continue;
    const { term } = data as { readonly term: number };
    if ((leaders.get(term) ?? node) !== node) violations.push(`two leaders in term ${term}`);
    leaders.set(term, node);
  }
  expect(violations, label).toEqual([]);
}

describe('the reference', () => {
  test.each([
    ['registers, a lossy network', 'register', lossy, {}, 5, 1000, 60],
    ['lists, a lossy network', 'append', lossy, {}, 5, 2000, 40],
    ['registers, slow networks and disks, frequent snapshots', 'register', heavyTailed, shortTimeouts, 5, 3000, 50],
    ['lists, slow networks and disks, frequent snapshots', 'append', heavyTailed, shortTimeouts, 5, 4000, 40],
    ['three nodes, slow networks and disks', 'register', heavyTailed, shortTimeouts, 3, 5000, 30],
    ['seven nodes, two of them spares, lossy', 'register', lossy, { members: 5 }, 7, 6000, 10],
  ] as const)(
    'is linearizable under all faults, and recovers after they heal: %s',
    async (...row) => {
      const [, workload, sim, switches, nodes, from, count] = row;
      let faults = 0;
      for (let seed = from; seed < from + count; seed++) {
        const result = await run({ ...harsh, workload, nodes }, seed, switches, sim);
        const label = `seed ${seed}`;
        expect(
          result.verdicts.filter(({ valid }) => valid === 'invalid').map(({ summary }) => summary),
          label,
        ).toEqual([]);
        expect(result.doubts, label).toEqual([]);
        expectSafety(result.history, label);
        faults += result.faults;
      }
      expect(faults).toBeGreaterThan(count * 5);
    },
    120_000,
  );

  test('a single-node cluster commits on its own', async () => {
    const { history, valid } = await run({ ...harsh, faults: [], workload: 'register', nodes: 1 }, 1);
    expect(valid).toBe('valid');
    expect(history.operations.filter(({ completion }) => completion.type === 'ok').length).toBeGreaterThan(200);
  });

  test('without faults nothing fails and one election is enough', async () => {
    const { history } = await run({ ...harsh, faults: [], workload: 'append' }, 1);
    expect(history.operations.filter(({ completion }) => completion.type !== 'ok')).toEqual([]);
    expect(history.events.filter(({ name }) => name === 'candidate')).toHaveLength(1);
    const metrics = history.observations.at(-1)?.metrics ?? {};
    expect(metrics.consensus_applied_index).toBeGreaterThan(300);
    expect(metrics.consensus_log_size_bytes).toBeLessThan(20_000);
    expect(metrics.consensus_snapshot_age_seconds).toBeLessThan(2);
    const latencies = history.observations.map((seen) => seen.metrics.consensus_commit_latency_seconds ?? 0);
    expect(Math.max(...latencies)).toBeLessThan(0.1);
  });

  test('a follower catches up from a snapshot after a long outage', async () => {
    const outage: FaultRule = {
      nemesis: 'kill',
      options: { target: 'random', spare: 'primary' },
      first: within(500, 500),
      lasts: within(5000, 5000),
    };
    const { history, valid } = await run({ ...harsh, workload: 'append', faults: [outage] }, 4);
    expect(valid).toBe('valid');
    expect(history.events.filter(({ name }) => name === 'installed')).toHaveLength(1);
    const last = history.observations.slice(-5).map(({ state }) => (state as { readonly applied: number }).applied);
    expect(new Set(last).size).toBe(1);
  });
});

describe('the races', () => {
  const scenario = { ...racesControl.scenario, duration: seconds(15), varied: {} };

  test('pass on the reference, and change the leader often', async () => {
    const { valid, doubts, history } = await run(scenario, 1);
    expect({ valid, doubts }).toEqual({ valid: 'valid', doubts: [] });
    expect(history.events.filter(({ name }) => name === 'leader').length).toBeGreaterThan(8);
  });

  test('show clients that reads are not confirmed', async () => {
    const { anomalies } = await run(scenario, 1, { readIndex: false });
    expect(anomalies).toContain('stale-read');
  });
});

describe.each(
  consensus.patterns.flatMap((pattern) => pattern.flaws.map((flaw) => [pattern.id, flaw.name, flaw] as const)),
)('%s, %s', (_, __, flaw) => {
  test('the buggy variant fails within a few seeds, and the signal fires', async () => {
    let detected = 0;
    let fired = 0;
    for (let seed = 1; seed <= 6; seed++) {
      const { anomalies, signal } = await run(flaw.scenario, seed, flaw.switches, {}, flaw);
      if (anomalies.some((name) => (flaw.expect as readonly string[]).includes(name))) detected++;
      if (signal !== undefined) fired++;
    }
    expect(detected).toBeGreaterThanOrEqual(2);
    expect(fired).toBeGreaterThanOrEqual(2);
  }, 60_000);

  test('the fixed variant passes on the same seeds, and the signal does not fire', async () => {
    for (let seed = 1; seed <= 10; seed++) {
      const { valid, signal, verdicts, history } = await run(flaw.scenario, seed, {}, {}, flaw);
      expect(valid, `seed ${seed}: ${verdicts.map(({ summary }) => summary).join(' | ')}`).toBe('valid');
      expect(signal, `seed ${seed}`).toBe(undefined);
      expectSafety(history, `seed ${seed}`);
    }
  }, 60_000);
});
