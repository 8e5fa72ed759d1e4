import { expect, test } from 'vitest';
import type { Verified } from '../../harness/core/model/finding.ts';
import { noneVerified } from '../../harness/loop/results/runs.ts';
import type { Flaw } from './flaws.ts';
import { scenario } from './notebook.fixture.ts';
import { searchOf } from './pairs/searched.ts';
import type { RunResult } from './results.ts';
import { resultOf, type TestContext } from './test-result.ts';
import { testOf } from './tests.ts';

const flaw: Flaw = {
  name: 'f',
  about: '',
  switches: {},
  expect: ['lost-write'],
  scenario,
  signal: { name: 'alert', quote: '', fires: () => undefined },
};
const run = (change: Partial<RunResult>): RunResult => ({
  seed: 1,
  variant: {},
  valid: 'valid',
  verdicts: [],
  anomalies: [],
  operations: 1,
  faults: 1,
  doubts: [],
  milliseconds: 1,
  ...change,
});
const signal = { at: 1, because: 'so' };
const failed = run({ valid: 'invalid', anomalies: ['lost-write'], signal });

interface Runs extends Verified {
  readonly buggy: RunResult;
  readonly alarmed: readonly RunResult[];
  readonly single: boolean;
  readonly interrupted: boolean;
  readonly crashed: string;
}

function conclude({
  buggy = failed,
  single = false,
  interrupted = false,
  crashed,
  alarmed = [],
  ...runs
}: Partial<Runs>) {
  const searched = searchOf(buggy, testOf(flaw, 'buggy'));
  const verified = { ...noneVerified, tried: 9, ...runs };
  const context: TestContext = {
    test: testOf(flaw),
    world: 'sim',
    overrides: {},
    guided: false,
    baseSeed: 1,
    seeds: 9,
    single,
  };
  return resultOf(
    {
      searched,
      verified,
      observed: { alarmed, marks: {} },
      buggy,
      interrupted,
      ...(crashed && { error: { message: crashed } }),
    },
    context,
  );
}

test.each<[string, Partial<Runs>, string]>([
  ['as expected', {}, 'PASS'],
  ['never failed', { buggy: run({}) }, 'missed'],
  ['failed with another anomaly', { buggy: run({ valid: 'invalid', anomalies: ['other'] }) }, 'missed'],
  ['silent signal', { buggy: run({ valid: 'invalid', anomalies: ['lost-write'] }) }, 'missed'],
  [
    'no signal before it was ended early',
    { buggy: run({ valid: 'invalid', anomalies: ['lost-write'], stoppedAt: 1 }) },
    'PASS',
  ],
  ['silent signal in a replay', { single: true, buggy: run({ valid: 'invalid', anomalies: ['lost-write'] }) }, 'PASS'],
  ['inconclusive replay', { single: true, buggy: run({ valid: 'unknown' }) }, 'INCONCLUSIVE'],
  ['false alarm', { alarmed: [run({ signal })] }, 'false-alarm'],
  ['fixed variant unknown', { inconclusive: [run({ valid: 'unknown', doubts: ['no proof'] })] }, 'INCONCLUSIVE'],
  ['fixed variant failed', { failed: [failed] }, 'violation'],
  ['crashed', { crashed: 'boom' }, 'ERROR'],
  ['interrupted', { interrupted: true }, 'INCONCLUSIVE'],
  ['interrupted before the flaw showed', { interrupted: true, buggy: run({}) }, 'INCONCLUSIVE'],
  ['interrupted after the fixed variant failed', { interrupted: true, failed: [failed] }, 'violation'],
  ['unknown and false alarm', { inconclusive: [run({})], alarmed: [run({ signal })] }, 'false-alarm'],
  ['failed and crashed', { failed: [failed], crashed: 'boom' }, 'ERROR'],
])('%s', (_, change, expected) => {
  const conclusion = conclude(change);
  expect(conclusion.failure ?? conclusion.outcome).toBe(expected);
  expect(conclusion.because).not.toMatch(/undefined/);
});

test('the buggy variant is the reason if both variants give the same outcome', () => {
  const conclusion = conclude({ buggy: run({}), alarmed: [run({ signal })] });
  expect(conclusion.decisiveRun?.label).toBe('buggy');
});
