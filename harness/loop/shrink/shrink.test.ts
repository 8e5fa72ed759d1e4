import { createHash } from 'node:crypto';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { FailurePattern, Flaw } from '#targets/catalogue/flaws';
import { nemeses, notebook, patterns, scenario, workloads } from '#targets/catalogue/notebook.fixture';
import { testOf } from '#targets/catalogue/tests';
import type { History } from '../../core/model/types.ts';
import { type FullRunResult, runOnce } from '../../run/run.ts';
import { settingsOf } from '../../run/run-config.ts';
import { scriptOf } from '../../run/script.ts';
import { minimize } from './minimize.ts';
import { runScript } from './seeded-script.ts';
import { type ShrinkConfig, shrink } from './shrink.ts';

const registries = { workloads, nemeses };
const pattern = patterns[0] as FailurePattern;
const flaw = pattern.flaws?.[0] as Flaw;
const base = { target: notebook, pattern, test: testOf(flaw, 'buggy'), scenario, registries };
const settingsFor = (variant: 'buggy' | 'fixed') => settingsOf(notebook, testOf(flaw, variant), scenario);

const runSeed = (seed: number, variant: 'buggy' | 'fixed'): Promise<FullRunResult> =>
  runOnce({ ...base, settings: settingsFor(variant), seed, world: 'sim' });

/** The first seed that loses a number. */
async function failing(): Promise<FullRunResult> {
  for (let seed = 1; seed <= 20; seed++) {
    const run = await runSeed(seed, 'buggy');
    if (run.valid === 'invalid') return run;
  }
  throw new Error('the buggy notebook lost nothing');
}

const optionsFor = (history: History): ShrinkConfig => ({
  ...base,
  settings: settingsFor('buggy'),
  history,
  anomaly: 'lost-write',
  limitMs: 60_000,
});

describe('shrink', () => {
  it('reduces hundreds of operations to one write, one read and one power cut', async () => {
    const run = await failing();
    const shrunk = await shrink(optionsFor(run.history));
    expect(run.operations).toBeGreaterThan(100);
    expect(shrunk?.finished).toBe(true);
    expect(shrunk?.seeded.script.operations.map(({ action }) => action).sort()).toEqual(['add', 'read']);
    expect(shrunk?.seeded.schedule).toHaveLength(1);
    expect(shrunk?.seeded.nodes).toBe(1);
    expect(shrunk?.run.anomalies).toEqual(['lost-write']);
  });

  it('resets drawn settings, except those that the failure needs', async () => {
    const varied = { settings: { sync: [false], colour: ['red'] } };
    const usual = {
      ...flaw,
      switches: {},
      scenario: { ...scenario, varied, settings: { sync: true, colour: 'blue' } },
    };
    const { history } = await failing();
    const drawn = { ...history.header.variant, sync: false, colour: 'red' };
    const options = { ...optionsFor(history), flaw: usual, scenario: usual.scenario, settings: drawn };
    expect((await shrink(options))?.run.variant).toMatchObject({ sync: false, colour: 'blue' });
  });

  it('is deterministic', async () => {
    const { history } = await failing();
    const digest = async (): Promise<string> => {
      const shrunk = await shrink(optionsFor(history));
      const hash = createHash('sha256');
      if (shrunk) await runScript(optionsFor(history), shrunk.seeded, (line) => hash.update(line));
      return hash.digest('hex');
    };
    expect(await digest()).toBe(await digest());
  });

  it('returns nothing for a run that does not fail', async () => {
    const { history } = await runSeed(1, 'fixed');
    const options = { ...optionsFor(history), settings: settingsFor('fixed') };
    expect(await shrink(options)).toBeUndefined();
  });

  it('stops at its limit with the best so far', async () => {
    const { history } = await failing();
    const shrunk = await shrink({ ...optionsFor(history), limitMs: 0 });
    expect(shrunk?.finished).toBe(false);
    expect(shrunk?.run.anomalies).toContain('lost-write');
  });
});

describe('scriptOf', () => {
  it('repeats the same operations on the same nodes in the same order', async () => {
    const { history } = await runSeed(3, 'fixed');
    const script = scriptOf(history, scenario.duration);
    const scripted = await runScript(
      { ...base, settings: settingsFor('fixed') },
      { seed: 3, nodes: 3, schedule: history.header.schedule, script },
    );
    const invocations = ({ operations }: History) =>
      operations.filter(({ phase }) => phase === 'main').map(({ node, action, input }) => `${action} ${input} ${node}`);
    expect(invocations(scripted.history)).toEqual(invocations(history));
    expect(scripted.valid).toBe('valid');
  });
});

describe('minimize', () => {
  it('finds exactly the items that are needed together', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: 60 }), fc.uniqueArray(fc.nat(59), { maxLength: 6 }), async (n, wanted) => {
        const items = Array.from({ length: n }, (_, index) => index);
        const needed = wanted.filter((item) => item < n).sort((a, b) => a - b);
        const fails = async (rest: readonly number[]) => needed.every((item) => rest.includes(item));
        expect(await minimize(items, fails)).toEqual(needed);
      }),
      { numRuns: 200 },
    );
  });

  it('leaves no removable item if there are several minimal sets', async () => {
    const fails = async (rest: readonly number[]) => rest.filter((item) => item % 3 === 0).length >= 2;
    const kept = await minimize(
      Array.from({ length: 40 }, (_, index) => index),
      fails,
    );
    expect(kept).toHaveLength(2);
    expect(await fails(kept)).toBe(true);
  });
});
