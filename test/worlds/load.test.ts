/** Verifies each load fault in the simulator by the resulting operations. `load.release.test.ts` does the same for containers. */
import { describe, expect, it } from 'vitest';
import type { Scenario } from '../../harness/core/model/target.ts';
import { type RunConfig, runOnce } from '../../harness/run/run.ts';
import { scriptOf } from '../../harness/run/script.ts';
import { nemeses } from '../../targets/catalogue.ts';
import { consensus } from '../../targets/mechanisms/consensus/patterns.ts';
import { workloads } from '../../workloads/index.ts';
import { loadFaults, loadScenario, rate } from './faults/load.ts';

async function run(scenario: Scenario, seed = 1, more: Partial<RunConfig> = {}) {
  const lines: string[] = [];
  const result = await runOnce({
    target: consensus,
    scenario,
    seed,
    world: 'sim',
    settings: consensus.reference,
    registries: { workloads, nemeses },
    sink: (line) => lines.push(line),
    ...more,
  });
  return { ...result, lines };
}

describe.each(Object.keys(loadFaults) as (keyof typeof loadFaults)[])('%s', (nemesis) => {
  it('changes the operations until it is healed', async () => {
    for (const seed of [1, 2, 3]) {
      const { history, valid, doubts } = await run(loadScenario(nemesis), seed);
      expect([valid, doubts]).toEqual(['valid', []]);
      loadFaults[nemesis](history);
    }
  });

  it('gives the same history for the same seed, byte for byte', async () => {
    const [one, other] = [await run(loadScenario(nemesis), 7), await run(loadScenario(nemesis), 7)];
    expect(other.lines).toEqual(one.lines);
    expect(other.hash).toBe(one.hash);
  });

  it('is skipped in a scripted run, whose script already contains its operations', async () => {
    const { history } = await run(loadScenario(nemesis), 3);
    const scripted = await run(loadScenario(nemesis), 3, {
      schedule: history.header.schedule,
      script: scriptOf(history, loadScenario(nemesis).duration),
    });
    expect(scripted.history.faults.map(({ skipped }) => skipped)).toEqual([expect.stringMatching(/scripted/)]);
    expect(scripted.doubts).toEqual([]);
    expect(scripted.history.operations.filter(({ phase }) => phase === 'main').length).toBe(
      history.operations.filter(({ phase }) => phase === 'main').length,
    );
  });
});

describe('load faults are verified', () => {
  it('an overload that the clients cannot generate makes the run inconclusive', async () => {
    const { valid, doubts } = await run(loadScenario('overload', { factor: 200, clients: 6 }));
    expect(valid).toBe('unknown');
    expect(doubts).toEqual([
      expect.stringMatching(/^overload .* did not take effect: .* from 6 clients: .* \(requested: 12,?000\)/),
    ]);
  });

  it('hot-key is skipped if the workload has one key, and the run is inconclusive', async () => {
    const one = await run({ ...loadScenario('hot-key'), workloadOptions: { keys: 1 } });
    expect(one.history.faults[0]?.skipped).toBe('cannot key-skew here: this workload has only one key');
    expect(one.valid).toBe('unknown');
  });

  it("a herd arrives even if all of the scenario's clients are waiting for replies", async () => {
    const patient = { ...consensus.reference, attemptTimeoutMs: 9000, operationTimeoutMs: 9000 };
    const scenario: Scenario = {
      ...loadScenario('thundering-herd'),
      concurrency: 3,
      duration: 4e9,
      faults: [
        { nemesis: 'pause', options: { target: 'all' }, first: 1e9, lasts: 2e9 },
        { nemesis: 'thundering-herd', first: 2e9, lasts: 0.5e9 },
      ],
    };
    const { doubts, history } = await run(scenario, 1, { settings: patient });
    expect(doubts).toEqual([]);
    const requests = history.operations.filter(({ calledAt }) => calledAt >= 2e9 && calledAt < 2.5e9);
    expect(requests.length).toBeGreaterThanOrEqual(32);
  });

  it('a process ID is never used by two clients at once, including added clients', async () => {
    const { history } = await run(loadScenario('overload', { factor: 30 }));
    const ends = new Map<number, number>();
    for (const { process, calledAt, returnedAt, completion } of history.operations) {
      expect(calledAt).toBeGreaterThanOrEqual(ends.get(process) ?? 0);
      ends.set(process, completion.type === 'info' ? Number.POSITIVE_INFINITY : (returnedAt ?? Number.NaN));
    }
    expect(history.operations.length).toBeGreaterThan(2000);
  });
});

it('a lull stops all requests, and the load resumes afterwards', async () => {
  const faults = [{ nemesis: 'lull', first: 2e9, lasts: 1e9 }];
  const { valid, history } = await run({ ...loadScenario('overload'), faults });
  expect(valid).toBe('valid');
  const requests = (from: number, to: number) =>
    history.operations.filter(({ calledAt }) => calledAt > from * 1e9 && calledAt < to * 1e9).length / (to - from);
  expect(requests(2, 3)).toBe(0);
  expect(Math.abs(requests(3, 5) / rate - 1)).toBeLessThan(0.35);
});

it.each([3, 70])('a lull ends with a burst of exactly %i requests', async (burst) => {
  const faults = [{ nemesis: 'lull', options: { burst }, first: 2e9, lasts: 1e9 }];
  const { valid, history } = await run({ ...loadScenario('overload'), duration: 3.5e9, faults });
  expect(valid).toBe('valid');
  const times = history.operations.map(({ calledAt }) => calledAt).filter((at) => at > 2e9 && at <= 3e9);
  expect(times).toEqual(new Array(burst).fill(3e9));
});

it('overlapping load faults: the strongest surge applies, a herd holds all requests, and each heals independently', async () => {
  const scenario: Scenario = {
    ...loadScenario('overload'),
    faults: [
      { nemesis: 'overload', options: { factor: 3 }, first: 1e9, lasts: 4e9 },
      { nemesis: 'overload', options: { factor: 6 }, first: 2e9, lasts: 1e9 },
      { nemesis: 'hot-key', first: 2.5e9, lasts: 2e9 },
      { nemesis: 'thundering-herd', first: 3.5e9, lasts: 1e9 },
    ],
  };
  const { valid, doubts, history } = await run(scenario);
  expect([valid, doubts]).toEqual(['valid', []]);
  const requests = (from: number, to: number) =>
    history.operations.filter(({ calledAt }) => calledAt >= from * 1e9 && calledAt < to * 1e9).length / (to - from);
  expect(Math.abs(requests(2, 3) / (6 * rate) - 1)).toBeLessThan(0.2);
  expect(Math.abs(requests(1, 2) / (3 * rate) - 1)).toBeLessThan(0.2);
  expect(Math.abs(requests(5, 6) / rate - 1)).toBeLessThan(0.35);
});
