import { describe, expect, test } from 'vitest';
import { nemeses, notebook, scenario, workloads } from '../../targets/catalogue/notebook.fixture.ts';
import { testOfControl } from '../core/test/test.ts';
import { HarnessError } from '../core/util/errors.ts';
import { quiet, run } from './run.fixture.ts';
import { runOnce } from './run.ts';
import { scriptOf } from './script.ts';

describe('the same seed', () => {
  test.each([1, 2, 3])('gives the same bytes and the same hash: seed %i', async (seed) => {
    const [first, second] = [
      await run({ scenario, seed, messages: true }),
      await run({ scenario, seed, messages: true }),
    ];
    expect(first.lines.length).toBeGreaterThan(1000);
    expect(second.lines).toEqual(first.lines);
    expect(second.hash).toBe(first.hash);
  });

  test('gives the same run whether or not messages are recorded', async () => {
    const [withMessages, without] = [await run({ scenario, messages: true }), await run({ scenario })];
    expect(withMessages.hash).toBe(without.hash);
    expect(withMessages.lines.filter((line) => !line.startsWith('{"t":"message"'))).toEqual(without.lines);
  });

  test('a different seed gives different bytes', async () => {
    expect((await run({ seed: 1 })).lines.slice(1)).not.toEqual((await run({ seed: 2 })).lines.slice(1));
  });
});

describe('the result of a run', () => {
  test('a checker that throws is inconclusive', async () => {
    const throwing = {
      name: 'throws',
      check: () => {
        throw new Error('not today');
      },
    };
    const { verdicts, valid } = await run({ scenario: { ...quiet, checkers: [throwing] } });
    expect(verdicts.at(-1)).toMatchObject({
      checker: 'throws',
      valid: 'unknown',
      summary: 'the checker threw: not today',
    });
    expect(valid).toBe('unknown');
  });

  test('a node that crashes by itself makes the run inconclusive', async () => {
    const { doubts } = await run({ settings: { sync: true, explodes: 10 } });
    expect(doubts[0]).toMatch(/^n1 crashed after 0\.\d+ s: Error: the notebook burst$/);
  });

  test('an unknown name is refused with the available ones', async () => {
    await expect(run({ scenario: { ...quiet, workload: 'dance' } })).rejects.toThrow('There is no workload `dance`.');
    const faults = [{ nemesis: 'flood', first: [0, 0], lasts: [0, 0] }] as const;
    const error = await run({ scenario: { ...quiet, faults } }).catch((caught: unknown) => caught);
    expect(error).toBeInstanceOf(HarnessError);
    expect((error as HarnessError).hint).toBe('Available: dark.');
  });
});

test('a header has the label, the settings, the script and its world', async () => {
  const script = scriptOf((await run()).history, quiet.duration);
  const base = {
    target: notebook,
    scenario: quiet,
    seed: 7,
    world: 'sim',
    registries: { workloads, nemeses },
  } as const;
  const settings = { sync: false };
  const current = await runOnce({
    ...base,
    test: { ...testOfControl({ name: 'a', about: '', scenario: quiet }), label: 'buggy' },
    settings,
    script,
    sourceWorld: 'docker',
  });
  expect(current.history.header).toMatchObject({
    label: 'buggy',
    variant: settings,
    script,
    sourceWorld: 'docker',
  });
});
