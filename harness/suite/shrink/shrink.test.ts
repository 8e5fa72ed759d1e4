import { createHash } from 'node:crypto';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { FailurePattern, Flaw } from '../../core/model/target.ts';
import type { History } from '../../core/model/types.ts';
import { nemeses, notebook, patterns, scenario, workloads } from '../../run/notebook.fixture.ts';
import { type FullRunResult, runOnce } from '../../run/run.ts';
import { variantOf } from '../../run/run-config.ts';
import { scriptOf } from '../../run/script.ts';
import { minimize } from './minimize.ts';
import { runScript } from './seeded-script.ts';
import { type ShrinkOptions, shrink } from './shrink.ts';

const registries = { workloads, nemeses };
const pattern = patterns[0] as FailurePattern;
const flaw = pattern.flaws[0] as Flaw;
const base = { target: notebook, pattern, flaw, scenario, registries };
const variant = (twin: 'flawed' | 'fixed') => variantOf(notebook, flaw, scenario, twin);

const runSeed = (seed: number, twin: 'flawed' | 'fixed'): Promise<FullRunResult> =>
  runOnce({ ...base, variant: variant(twin), seed, world: 'sim' });

/** The first seed that loses a number. */
async function failing(): Promise<FullRunResult> {
  for (let seed = 1; seed <= 20; seed++) {
    const run = await runSeed(seed, 'flawed');
    if (run.valid === 'invalid') return run;
  }
  throw new Error('the flawed notebook lost nothing');
}

const optionsFor = (history: History): ShrinkOptions => ({
  ...base,
  variant: variant('flawed'),
  history,
  anomaly: 'lost-write',
  limitMs: 60_000,
});

describe('shrink', () => {
  it('leaves one write, one read and one power cut of a notebook that lost some of hundreds', async () => {
    const run = await failing();
    const shrunk = await shrink(optionsFor(run.history));
    expect(run.operations).toBeGreaterThan(100);
    expect(shrunk?.finished).toBe(true);
    expect(shrunk?.seeded.story.operations.map(({ action }) => action).sort()).toEqual(['add', 'read']);
    expect(shrunk?.seeded.schedule).toHaveLength(1);
    expect(shrunk?.seeded.nodes).toBe(1);
    expect(shrunk?.run.anomalies).toEqual(['lost-write']);
  });

  it('takes drawn settings back to the usual ones, but for those that it needs', async () => {
    const varied = { settings: { sync: [false], colour: ['red'] } };
    const usual = {
      ...flaw,
      switches: {},
      scenario: { ...scenario, varied, settings: { sync: true, colour: 'blue' } },
    };
    const { history } = await failing();
    const drawn = { ...history.header.variant, sync: false, colour: 'red' };
    const options = { ...optionsFor(history), flaw: usual, scenario: usual.scenario, variant: drawn };
    expect((await shrink(options))?.run.variant).toMatchObject({ sync: false, colour: 'blue' });
  });

  it('tells the same script with the same bytes each time', async () => {
    const { history } = await failing();
    const digest = async (): Promise<string> => {
      const shrunk = await shrink(optionsFor(history));
      const hash = createHash('sha256');
      if (shrunk) await runScript(optionsFor(history), shrunk.seeded, (line) => hash.update(line));
      return hash.digest('hex');
    };
    expect(await digest()).toBe(await digest());
  });

  it('says nothing of a run that does not fail', async () => {
    const { history } = await runSeed(1, 'fixed');
    const options = { ...optionsFor(history), variant: variant('fixed') };
    expect(await shrink(options)).toBeUndefined();
  });

  it('stops at its limit with the best so far', async () => {
    const { history } = await failing();
    const shrunk = await shrink({ ...optionsFor(history), limitMs: 0 });
    expect(shrunk?.finished).toBe(false);
    expect(shrunk?.run.anomalies).toContain('lost-write');
  });
});

describe('storyOf', () => {
  it('asks what the history asked, of the same nodes, in the same order', async () => {
    const { history } = await runSeed(3, 'fixed');
    const script = scriptOf(history, scenario.duration);
    const told = await runScript(
      { ...base, variant: variant('fixed') },
      { seed: 3, nodes: 3, schedule: history.header.schedule, story: script },
    );
    const asked = ({ operations }: History) =>
      operations.filter(({ phase }) => phase === 'main').map(({ node, action, input }) => `${action} ${input} ${node}`);
    expect(asked(told.history)).toEqual(asked(history));
    expect(told.valid).toBe('valid');
  });
});

describe('minimize', () => {
  it('finds exactly what is needed, where all of it is needed together', async () => {
    await fc.assert(
      fc.asyncProperty(
        fc.integer({ min: 0, max: 60 }),
        fc.uniqueArray(fc.nat(59), { maxLength: 6 }),
        async (n, wanted) => {
          const items = Array.from({ length: n }, (_, index) => index);
          const needed = wanted.filter((item) => item < n).sort((a, b) => a - b);
          const fails = async (rest: readonly number[]) => needed.every((item) => rest.includes(item));
          expect(await minimize(items, fails)).toEqual(needed);
        },
      ),
      { numRuns: 200 },
    );
  });

  it('leaves nothing that could be left out alone, where one of several is enough', async () => {
    const fails = async (rest: readonly number[]) => rest.filter((item) => item % 3 === 0).length >= 2;
    const kept = await minimize(
      Array.from({ length: 40 }, (_, index) => index),
      fails,
    );
    expect(kept).toHaveLength(2);
    expect(await fails(kept)).toBe(true);
  });
});
