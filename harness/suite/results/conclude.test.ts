import { expect, test } from 'vitest';
import type { RunResult } from '../../core/model/finding.ts';
import type { Flaw } from '../../core/model/target.ts';
import { scenario } from '../../run/notebook.fixture.ts';
import { conclude, type Evidence } from './conclude.ts';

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
const baseline: Evidence = {
  flawed: failed,
  flawedTried: 1,
  fixedTried: 9,
  convicted: [],
  unknown: [],
  alarmed: [],
  interrupted: false,
  asPlanned: true,
};

test.each<[string, Partial<Evidence>, string]>([
  ['as expected', {}, 'reproduced'],
  ['never failed', { flawed: run({}) }, 'not-reproduced'],
  ['failed with another anomaly', { flawed: run({ valid: 'invalid', anomalies: ['other'] }) }, 'not-reproduced'],
  ['silent signal', { flawed: run({ valid: 'invalid', anomalies: ['lost-write'] }) }, 'not-reproduced'],
  [
    'no signal before it was ended early',
    { flawed: run({ valid: 'invalid', anomalies: ['lost-write'], stoppedAt: 1 }) },
    'reproduced',
  ],
  [
    'silent signal in a replay',
    { single: true, flawed: run({ valid: 'invalid', anomalies: ['lost-write'] }) },
    'reproduced',
  ],
  ['inconclusive replay', { single: true, flawed: run({ valid: 'unknown' }) }, 'unknown'],
  ['false alarm', { alarmed: [run({ signal })] }, 'not-reproduced'],
  ['fixed variant unknown', { unknown: [run({ valid: 'unknown', doubts: ['no proof'] })] }, 'unknown'],
  ['fixed variant failed', { convicted: [failed] }, 'regressed'],
  ['crashed', { crashed: 'boom' }, 'crashed'],
  ['interrupted', { interrupted: true }, 'unknown'],
  ['interrupted before the flaw showed', { interrupted: true, flawed: run({}) }, 'unknown'],
  ['interrupted after the fixed variant failed', { interrupted: true, convicted: [failed] }, 'regressed'],
  ['unknown and false alarm', { unknown: [run({})], alarmed: [run({ signal })] }, 'not-reproduced'],
  ['failed and crashed', { convicted: [failed], crashed: 'boom' }, 'crashed'],
])('%s', (_, change, status) => {
  const conclusion = conclude(flaw, { ...baseline, ...change });
  expect(conclusion.status).toBe(status);
  expect(conclusion.because).not.toMatch(/undefined/);
});

test('the buggy variant is the reason if both variants give the same status', () => {
  const conclusion = conclude(flaw, { ...baseline, flawed: run({}), alarmed: [run({ signal })] });
  expect(conclusion.run?.variant).toBe('flawed');
});
