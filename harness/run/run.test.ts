import { describe, expect, test } from 'vitest';
import { HarnessError } from '../core/util/errors.ts';
import { scenario } from './notebook.fixture.ts';
import { quiet, run } from './run.fixture.ts';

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
    const [loud, quietly] = [await run({ scenario, messages: true }), await run({ scenario })];
    expect(loud.hash).toBe(quietly.hash);
    expect(loud.lines.filter((line) => !line.startsWith('{"t":"message"'))).toEqual(quietly.lines);
  });

  test('another seed gives other bytes', async () => {
    expect((await run({ seed: 1 })).lines.slice(1)).not.toEqual((await run({ seed: 2 })).lines.slice(1));
  });
});

describe('what is judged', () => {
  test('a checker that throws has no opinion', async () => {
    const sulks = {
      name: 'sulks',
      check: () => {
        throw new Error('not today');
      },
    };
    const { verdicts, valid } = await run({ scenario: { ...quiet, checkers: [sulks] } });
    expect(verdicts.at(-1)).toMatchObject({
      checker: 'sulks',
      valid: 'unknown',
      summary: 'the checker threw: not today',
    });
    expect(valid).toBe('unknown');
  });

  test('a node that crashes of its own code is a doubt', async () => {
    const { doubts } = await run({ variant: { sync: true, explodes: 10 } });
    expect(doubts[0]).toMatch(/^n1 crashed after 0\.\d+ s: Error: the notebook burst$/);
  });

  test('unknown names are told with those that are known', async () => {
    await expect(run({ scenario: { ...quiet, workload: 'dance' } })).rejects.toThrow('There is no workload `dance`.');
    const faults = [{ nemesis: 'flood', first: [0, 0], lasts: [0, 0] }] as const;
    const error = await run({ scenario: { ...quiet, faults } }).catch((caught: unknown) => caught);
    expect(error).toBeInstanceOf(HarnessError);
    expect((error as HarnessError).hint).toBe('Known are: dark.');
  });
});
