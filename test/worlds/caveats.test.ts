/** A caveat of a world, on its way from the history to the result. */
import { expect, test } from 'vitest';
import { caveatNote, caveatsIn, withCaveats } from '#harness/core/faults/caveats';
import { createRecorder } from '#harness/core/history/history';
import type { History, HistoryHeader } from '#harness/core/model/types';
import { abstained, together, valid } from '#harness/core/model/verdict';
import { concernsOfRuns } from '#harness/core/test/concerns';
import { createSealableRecorder } from '#harness/run/recovery/sealable-recorder';
import { sumVerified, verifiedOf } from '../../harness/loop/results/runs.ts';
import { resultOf } from '../../harness/loop/results/test-result.ts';
import { testSentence, testStatus } from '../../reports/model.ts';
import { scenario } from '../../targets/catalogue/notebook.fixture.ts';
import type { RunResult } from '../../targets/catalogue/results.ts';
import { testOf } from '../../targets/catalogue/tests.ts';

/** The caveats come up during the recovery check, which keeps most events out of the history. */
function historyWith(...caveats: string[]): History {
  const { recorder, seal } = createSealableRecorder(createRecorder({} as HistoryHeader));
  seal(1);
  for (const data of caveats) recorder.event({ at: 2, node: 'n1', kind: 'note', name: caveatNote, data });
  return recorder.end(3);
}

const runWith = (...caveats: string[]): RunResult => ({
  seed: 1,
  variant: {},
  valid: 'valid',
  verdicts: withCaveats([valid('model', 'held')], historyWith(...caveats)),
  anomalies: [],
  operations: 1,
  faults: 1,
  doubts: [],
  milliseconds: 1,
});

function resultWith(shown: RunResult, ...others: RunResult[]) {
  const verified = sumVerified([shown, ...others].map(verifiedOf));
  const control = testOf({ name: 'kill', about: '', switches: {}, expect: [], scenario });
  return resultOf({ verified, shown, interrupted: false }, { test: control });
}

test('the caveats of a history are sorted, and listed once', () => {
  expect(caveatsIn(historyWith('b', 'a', 'b'))).toEqual(['a', 'b']);
});

test('a pass without a caveat is plain', () => {
  expect(testStatus(resultWith(runWith(), runWith()))).toBe('held');
});

test.each([
  ['the shown run', [runWith('it leaks'), runWith()]],
  ['another run', [runWith(), runWith(), runWith('it leaks')]],
  ['every run', [runWith('it leaks'), runWith('it leaks')]],
] as const)('a caveat of %s makes a pass partial, and is named once', (_, [shown, ...others]) => {
  const result = resultWith(shown, ...others);
  expect([result.outcome, testStatus(result)]).toEqual(['PASS', 'partial']);
  expect(testSentence(result).match(/it leaks/g)).toHaveLength(1);
});

test('a caveat counts beside a known failure', () => {
  expect(concernsOfRuns(verifiedOf(runWith('it leaks')))).toEqual([{ kind: 'not-tried', because: 'it leaks' }]);
});

test('a caveat does not make a run pass that no checker could decide', () => {
  expect(together(withCaveats([abstained('model', 'no data')], historyWith('it leaks')))).toBe('unknown');
});
