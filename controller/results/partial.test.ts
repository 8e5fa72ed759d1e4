import { expect, test } from 'vitest';
import { nightOf } from '../../harness/core/nights/night.ts';
import type { Sweep } from '../../harness/core/test/points.ts';
import { asOwnTest, fixtureFinding, fixtureSuite } from '../../reports/fixtures.ts';
import { markdownSummary } from '../../reports/github.ts';
import { junitText } from '../../reports/junit.ts';
import { createTerminalReporter } from '../../reports/terminal/terminal.ts';
import { exitCodeOfSuite } from './outcome.ts';

const point = { id: 'a', action: '', call: '', fault: '', window: '', outcome: 'PASS' } as const;
const finding = fixtureFinding();
const complete = { partial: false, points: [point], account: [], notes: [], details: {}, runs: [] };
const suiteWith = (change: Partial<Sweep>) => fixtureSuite([asOwnTest(finding, { sweep: { ...complete, ...change } })]);

function terminal() {
  const lines: string[] = [];
  const screen = {
    write: (line: string) => void lines.push(line),
    live: false,
    columns: 80,
    colors: 0,
    now: () => 0,
  } as const;
  return { lines, reporter: createTerminalReporter({ screen, progressScreen: screen }) };
}

test('a route gets one line in each test, and a note of both tests is printed once', () => {
  const points = ['itself', 'PUT /b'].map((fault) => ({ ...point, action: 'suite.POST /a#0001', fault }));
  const { findings } = suiteWith({ points, notes: ['Not observed: queue'] });
  const { lines, reporter } = terminal();
  for (const one of [...findings, ...findings]) reporter.finding(one);
  expect(lines.filter((line) => /POST|queue/.test(line)).map((line) => line.trim())).toEqual([
    '✓ 2   suite.POST /a#0001',
    'Not observed: queue',
    '✓ 2   suite.POST /a#0001',
  ]);
});

test.each<[string, Partial<Sweep>]>([
  ['no finding in 1 of 2 points', { points: [point, { ...point, outcome: 'SKIPPED' }] }],
  ['no finding in 1 of 1 point; more were not planned', { hasUnplanned: true }],
  [
    'no finding in 1 of 1 point; the suite failed',
    { details: { suite: { failure: 'Exit code 1.', hasFailed: true } } },
  ],
  ['no finding in 1 of 1 point; the suite was stopped', { details: { suite: { failure: 'Late.', hasFailed: false } } }],
  ['no finding in 1 of 1 point; the suite failed or was stopped', { details: { suite: { failure: 'Late.' } } }],
  ['no finding in 1 of 1 point; other parts were left out or not compared', {}],
])('the last line, JUnit and the summary say "%s"', (text, change) => {
  const suite = suiteWith({ partial: true, ...change });
  const { lines, reporter } = terminal();
  reporter.end(suite, ['index.html']);
  expect(lines.at(-1)).toBe(`partial: ${text}\n`);
  expect(junitText(suite)).toContain(text);
  expect(markdownSummary(suite).split('\n')[0]).toContain(text);
});

test.each([
  [true, 'partial', 2],
  [true, 'unknown', 0],
  [false, 'partial', 0],
] as const)('partial: %s with --fail-on %s exits with %i', (partial, failOn, code) => {
  expect(exitCodeOfSuite(suiteWith({ partial }), { failOn })).toBe(code);
});

test('the last line counts the scenarios that a passed pattern has skipped', () => {
  const passed = asOwnTest(finding, {});
  const contract = { ...passed.pattern.contract, skipped: [{ name: 'renewal', because: 'needs `renew`' }] };
  const { lines, reporter } = terminal();
  reporter.end(fixtureSuite([{ ...passed, pattern: Object.assign({}, passed.pattern, { contract }) }]), []);
  expect(lines.at(-1)).toMatch(/^partial: 1 scenario skipped/);
});

test('a skipped pattern gives its one reason once, and a failed one says if the anomaly is not its own', () => {
  const skipped = ['a', 'b'].map((name) => ({ name, because: 'needs `consumers`' }));
  const pattern = { ...finding.pattern, contract: { mechanism: 'events', symptoms: ['false-limiting'], skipped } };
  const { lines, reporter } = terminal();
  reporter.finding({ ...finding, pattern, outcome: 'SKIPPED', tests: [], skipped: 'needs `consumers`' });
  expect(lines.filter((line) => line.includes('consumers'))).toHaveLength(1);
  const violations = [{ checker: 'limit', anomaly: 'over-admission', runs: 1 }];
  reporter.finding({ ...asOwnTest(finding, { violations }), pattern });
  expect(lines.join('')).toMatch(/found over-admission, and no symptom of this pattern.*a, b: skipped/s);
});

test.each([
  ['races', false],
  ['all-or-nothing', true],
])('with a pair that was not raced, a pass of %s rules out earlier findings: %s', (name, passed) => {
  const own = asOwnTest(finding, { sweep: { ...complete, details: { unstaged: ['a with b'] } } });
  const tests = own.tests.map((result) => ({ ...result, test: { ...result.test, name } }));
  expect(nightOf(fixtureSuite([{ ...own, tests }])).tests).toMatchObject([{ passed }]);
});

test('the summary says why a pass is partial, and shows no markup of the system', () => {
  const suite = fixtureSuite([asOwnTest(finding, { otherCaveats: ['`<b>` was not tested'] })]);
  expect(markdownSummary(suite)).toContain(`partial: ${finding.pattern.id}: <code>&#60;b&#62;</code> was not tested`);
});
