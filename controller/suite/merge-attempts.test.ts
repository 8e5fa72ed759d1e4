import { expect, test } from 'vitest';
import { patterns } from '../../targets/catalogue/notebook.fixture.ts';
import type { Finding, SuiteResult } from '../../targets/catalogue/results.ts';
import { latestAttempts } from './merge-attempts.ts';

const attempt = (id: string, finding: Partial<Finding> = {}): SuiteResult => ({
  pitchpole: 2,
  id,
  version: '0',
  world: 'sim',
  baseSeed: 1,
  seeds: 2,
  milliseconds: 1,
  interrupted: false,
  environment: {},
  asked: { guided: false, overrides: {} },
  shard: { index: 1, of: 2, elsewhere: [] },
  findings: [{ pattern: patterns[0], outcome: 'PASS', ...finding } as Finding],
});

test('the latest attempt counts in any order, and the other one is named', () => {
  const [early, late] = [attempt('0100'), attempt('0200', { outcome: 'FAIL' })];
  const expected = { shards: [late], replaced: ['Shard 1/2 ran again: 0200 (FAIL) replaces 0100 (PASS).'] };
  expect([latestAttempts([early, late]), latestAttempts([late, early])]).toEqual([expected, expected]);
});

test.each([
  ['patterns', { pattern: patterns[1] }],
  ['scenarios', { pattern: { ...patterns[0], flaws: [], controls: [] } }],
  ['variables', { provenance: { variables: { MODE: 'stable' } } }],
])('a job with other %s does not replace a failure', (what, finding) => {
  expect(() =>
    latestAttempts([attempt('0100', { outcome: 'FAIL' }), attempt('0200', finding as Partial<Finding>)]),
  ).toThrow(what);
});
