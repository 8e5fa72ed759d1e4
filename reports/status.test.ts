/** Every reporter shows the same five outcomes, and none mentions flaws or variants for a user's own system. */

import { describe, expect, it } from 'vitest';
import type { Flaw } from '../targets/catalogue/flaws.ts';
import type { Finding, TestResult } from '../targets/catalogue/results.ts';
import { testOf } from '../targets/catalogue/tests.ts';
import { asOwnTest, type Ending, fixtureFinding, fixtureSuite, withTests } from './fixtures.ts';
import { annotations, markdownSummary } from './github.ts';
import { renderFinding, renderIndex } from './html/render.ts';
import { junitText } from './junit.ts';
import { displayStatus, findingReplay } from './model.ts';
import { statusLabel } from './status.ts';
import { createTerminalReporter } from './terminal/terminal.ts';

function terminalText(finding: Finding): string {
  let text = '';
  const write = (more: string): void => {
    text += more;
  };
  const screen = { write, live: false, columns: 120, colors: 0, now: () => 0 } as const;
  const reporter = createTerminalReporter({ screen, progressScreen: screen });
  reporter.finding(finding);
  reporter.end(fixtureSuite([finding]), []);
  return text;
}

const visibleText = (page: string): string =>
  page.replace(/<(script|style|template)\b.*?<\/\1>/gs, '').replace(/<[^>]*>/g, ' ');

function outputsOf(finding: Finding) {
  const suite = { ...fixtureSuite([finding]), environment: {} };
  return {
    terminal: terminalText(finding),
    junit: junitText(suite),
    github: annotations(suite) + markdownSummary(suite),
    page: visibleText(renderFinding(finding, suite)),
    index: visibleText(renderIndex(suite)),
  };
}

function changed(ends: Ending, change: Partial<TestResult> = {}): Finding {
  const finding = fixtureFinding({ ends, operations: 60 });
  return withTests(finding, () => change);
}

it.each([
  ['pass', 'PASS (reproduced)'],
  ['violation', 'FAIL (regressed)'],
  ['missed', 'FAIL (not reproduced)'],
  ['inconclusive', 'INCONCLUSIVE (lacks evidence)'],
  ['error', 'ERROR (aborted)'],
] as const)('shows %s as %s everywhere', (ends, label) => {
  const { junit, ...others } = outputsOf(changed(ends));
  for (const text of Object.values(others)) expect(text).toContain(label);
  // A passing test case has no message.
  if (ends !== 'pass') expect(junit).toContain(label);
});

it('shows a skipped pattern with its reason', () => {
  const { terminal, junit } = outputsOf({
    ...changed('inconclusive'),
    outcome: 'SKIPPED',
    tests: [],
    skipped: 'it runs in docker only',
  });
  expect(terminal).toMatch(/SKIPPED \(not run\) +it runs in docker only/);
  expect(junit).toContain('type="SKIPPED"');
});

it('calls a signal in the fixed variant a false alarm, and replays that run', () => {
  const finding = changed('missed', { failure: 'false-alarm', decisiveRun: { label: 'fixed', seed: 7 } });
  expect(statusLabel(displayStatus(finding))).toBe('FAIL (false alarm)');
  expect(findingReplay(finding)).toMatch(/--variant fixed --seed 0x00000007$/);
});

it('does not blame the buggy variant if it was not run', () => {
  const finding = changed('missed', {
    failure: 'false-alarm',
    buggy: { tried: 0 },
    because: 'the signal fired',
  });
  const text = terminalText(finding);
  expect(text).toContain('FAIL (false alarm)');
  expect(text).not.toMatch(/buggy|not reproduced/i);
});

it('offers no replay of another run for a crash without a seed', () => {
  expect(findingReplay(changed('error'))).toBeUndefined();
});

describe("a user's own system", () => {
  function ownFinding(ends: Ending, world: Finding['world'], source?: string): Finding {
    const finding = changed(ends);
    const control = { name: 'kill', about: 'kills a node', scenario: (finding.tests[0] as TestResult).test.scenario };
    // Users may leave the card out.
    const pattern = { id: 'shop/kill', title: 'shop', source, worlds: [world], flaws: [], controls: [control] };
    const { tests } = asOwnTest(finding, { test: testOf(control), because: 'a reason' });
    return { ...finding, pattern: pattern as unknown as Finding['pattern'], target: 'shop', world, tests };
  }

  it.each([
    ['pass', 'docker', 'PASS (no violation)'],
    ['violation', 'docker', 'FAIL (violation)'],
    ['inconclusive', 'docker', 'INCONCLUSIVE'],
    ['violation', 'process', 'FAIL (violation)'],
  ] as const)('%s in %s mentions no flaw, variant or specification', (ends, world, label) => {
    const outputs = outputsOf(ownFinding(ends, world));
    expect(outputs.page).toContain(label);
    for (const text of Object.values(outputs)) {
      expect(text).not.toMatch(/flaw|variant|\bfixed|buggy|document|specification|source/i);
    }
  });

  it('shows no variants under sabotage', () => {
    const finding = changed('pass', { because: 'a reason' });
    const { tests } = withTests(finding, ({ test }) => ({
      test: testOf({ ...(test.flaw as Flaw), sabotage: 'stale-read' }),
    }));
    const { page, index } = outputsOf({ ...finding, tests });
    expect(page).toContain('sabotaged run');
    expect(page + index).not.toMatch(/buggy (run|variant)|fixed (run|variant)/);
  });

  it('is replayed by pattern and seed', () => {
    const replay = findingReplay(ownFinding('violation', 'docker'));
    expect(replay).toBe('npx pitchpole replay shop/kill --seed 0x5eed1a7e -w docker');
  });

  it('may cite a source', () => {
    expect(outputsOf(ownFinding('violation', 'docker', 'Incident 12')).page).toContain('Source: Incident 12');
  });
});

it('keeps the job summary within the limit of GitHub, and says that it is cut', () => {
  const findings = Array(3000).fill({ ...fixtureFinding(), skipped: 'x'.repeat(400) });
  const summary = markdownSummary(fixtureSuite(findings));
  expect(Buffer.byteLength(summary)).toBeLessThan(2 ** 20);
  expect(summary).toMatch(/^## pitchpole.*does not fit into a job summary/s);
});
