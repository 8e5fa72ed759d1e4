/** Every reporter shows each finding of a pattern, and each point that is inconclusive. */
import { describe, expect, test } from 'vitest';
import { type Anomaly, invalid } from '../../harness/core/model/verdict.ts';
import type { PointResult } from '../../harness/core/test/points.ts';
import { assert } from '../../harness/core/util/errors.ts';
import { asOwnTest, fixtureFinding, fixtureSuite } from '../../reports/fixtures.ts';
import { annotations, markdownSummary } from '../../reports/github.ts';
import { renderFinding, renderIndex } from '../../reports/html/render.ts';
import { junitText } from '../../reports/junit.ts';
import { createTerminalReporter } from '../../reports/terminal/terminal.ts';
import { requestText, resultText } from '../../reports/text.ts';
import type { Finding, SuiteResult, TestResult } from '../../targets/catalogue/results.ts';
import { exitCodeOfSuite } from './outcome.ts';

const base = fixtureFinding();
const sample = base.tests[0]?.shown;
assert(sample !== undefined, 'the fixture has a run');

const anomalyOf = (name: string): Anomaly => ({ name, because: `Saw ${name}.`, operations: [] });
const atPoint = (name: string): Anomaly => ({ ...anomalyOf(name), id: `id/${name}`, point: `at/${name}` });
const runWith = (...anomalies: Anomaly[]) => ({
  ...sample,
  valid: 'invalid' as const,
  verdicts: [invalid('races', anomalies, '')],
});
const runs = [runWith(atPoint('server-error')), runWith(atPoint('node-crashed'), atPoint('lost-update'))] as const;
const open: PointResult = {
  id: 'at/open',
  action: 'pay',
  call: '',
  fault: '',
  window: '',
  outcome: 'INCONCLUSIVE',
  because: 'Saw unconfirmed.',
};
const sweep = { partial: false, points: [open], account: [], notes: [], details: {}, runs };

const failed = (change: Partial<TestResult>): Finding => ({
  ...asOwnTest(base, { outcome: 'FAIL', failure: 'violation', shown: runs[0], ...change }),
  outcome: 'FAIL',
});
const accepted = (change: Partial<TestResult>): Finding => ({ ...failed(change), accepted: { until: '2999-01-01' } });

function terminalText(suite: SuiteResult): string {
  const parts: string[] = [];
  const screen = {
    write: (text: string) => void parts.push(text),
    live: false,
    columns: 100,
    colors: 0,
    now: () => 0,
  } as const;
  createTerminalReporter({ screen, progressScreen: screen }).end(suite, []);
  return parts.join('');
}

const headerOf = (suite: SuiteResult): string =>
  suite.findings.map((finding) => /<header.*?<\/header>/s.exec(renderFinding(finding, suite))?.[0]).join();

describe.each([
  ['the terminal', terminalText, '\n\n'],
  ['the job summary', markdownSummary, '###'],
  ['the annotations', annotations, '\n'],
  ['JUnit', junitText, '<testcase'],
  ['the index', (suite: SuiteResult) => renderIndex(suite), 'class="tile '],
  ["a page's header", headerOf, '<li'],
])('in %s', (_, report, separator) => {
  const entriesIn = (finding: Finding): string[] =>
    report(fixtureSuite([finding]))
      .split(separator)
      .flatMap((entry) => /Saw ([\w-]+)/.exec(entry)?.[1] ?? []);

  test('each finding is an entry with its replay command, and wrong data is first', () => {
    expect(entriesIn(failed({ sweep }))).toEqual(['lost-update', 'node-crashed', 'server-error', 'unconfirmed']);
    expect(new Set(report(fixtureSuite([failed({ sweep })])).match(/--point at\/[\w-]+/g)).size).toBe(4);
  });

  test('each anomaly of a run under load is an entry', () => {
    const shown = runWith(anomalyOf('stale-read'), anomalyOf('stale-read'), anomalyOf('split-brain'));
    expect(entriesIn(failed({ shown }))).toEqual(['stale-read', 'split-brain']);
  });

  test('a known finding does not come first', () => {
    expect(entriesIn(failed({ sweep, known: [{ finding: 'id/lost-update' }] }))[0]).toBe('node-crashed');
  });

  test('an inconclusive point is shown without a finding, and beside known ones', () => {
    const alone = asOwnTest(base, { outcome: 'INCONCLUSIVE', sweep: { ...sweep, runs: [sample] } });
    expect(entriesIn({ ...alone, outcome: 'INCONCLUSIVE' })).toEqual(['unconfirmed']);
    expect(entriesIn(accepted({ sweep }))).toContain('unconfirmed');
  });
});

test("JUnit keeps the pattern's case, and its root has only what Jenkins allows", () => {
  const xml = junitText(fixtureSuite([failed({ sweep })]));
  expect(xml).toContain(`name="${base.pattern.id}"`);
  expect(xml).toMatch(/<testsuites tests="4" failures="3" errors="0" time="[\d.]+">/);
});

test.each([
  [{ points: [] }, 0],
  [{ points: [open] }, 2],
  [{ points: [], details: { suite: { isFailureUnexpected: true } } }, 2],
])('known failures beside %j exit with %i', (change, code) => {
  expect(exitCodeOfSuite(fixtureSuite([accepted({ sweep: { ...sweep, ...change } })]), { failOn: undefined })).toBe(
    code,
  );
});

test("a suite's request is shown by its route and status", () => {
  const completion = { type: 'ok', output: { status: 201, answer: 21 } } as const;
  const operation = { action: 'suite.POST /carts#340d@1', key: 'suite-100001', input: null, completion };
  expect([requestText(operation), resultText(operation)]).toEqual(['POST /carts', '→ HTTP 201']);
});
