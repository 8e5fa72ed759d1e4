/** Dependency cycles in the terminal and in the HTML page. */
import { describe, expect, it } from 'vitest';
import type { CycleStep } from '../harness/core/model/verdict.ts';
import type { Finding, TestResult } from '../targets/catalogue/results.ts';
import { fixtureFinding, fixtureSuite, hostileStrings } from './fixtures.ts';
import { renderFinding } from './html/render.ts';
import { createTerminalReporter } from './terminal/terminal.ts';
import { cycleLines, cycleText } from './text.ts';

const steps: readonly CycleStep[] = [
  { from: 2, to: 7, type: 'rw', because: `T2 did not see what T7 appended: ${hostileStrings[0]}` },
  { from: 7, to: 4, type: 'wr', because: 'T4 saw what T7 appended' },
  { from: 4, to: 2, type: 'realtime', because: 'T4 was answered before T2 was asked for' },
];

/** Gives the failing run, buggy or fixed, a cycle as its anomaly. */
function withCycle(cycle: readonly CycleStep[], finding: Finding): Finding {
  const turned = (result: TestResult): TestResult => {
    const buggy = result.buggy?.shown;
    const [verdict, ...others] = buggy?.verdicts ?? [];
    const [anomaly] = verdict?.anomalies ?? [];
    if (buggy === undefined || verdict === undefined || anomaly === undefined)
      throw new Error('the fixture has changed');
    const { counterexample: _, ...bare } = anomaly;
    const failing = { ...buggy, verdicts: [{ ...verdict, anomalies: [{ ...bare, cycle }] }, ...others] };
    return { ...result, buggy: { tried: 1, shown: failing }, ...(finding.outcome === 'FAIL' && { shown: failing }) };
  };
  return { ...finding, tests: finding.tests.map(turned) };
}

describe('a cycle as text', () => {
  it('lists the cycle, then each edge with its reason', () => {
    expect(cycleText(steps)).toBe('T2 -rw-> T7 -wr-> T4 -realtime-> T2');
    expect(cycleLines(steps)[0]).toBe(cycleText(steps));
    expect(cycleLines(steps)[2]).toBe('  T7 -wr-> T4: T4 saw what T7 appended');
    expect(cycleLines([])).toEqual([]);
  });

  it('is printed in the failure details if the fixed variant has one', () => {
    const lines: string[] = [];
    const screen = {
      write: (text: string) => lines.push(text),
      live: false,
      columns: 80,
      colors: 0 as const,
      now: () => 0,
    };
    const print = (finding: Finding): string => {
      lines.length = 0;
      createTerminalReporter({ screen, progressScreen: screen }).end(fixtureSuite([finding]), []);
      return lines.join('');
    };
    const regressed = fixtureFinding({ ends: 'violation' });
    expect(print(withCycle(steps, regressed))).toContain('     T2 -rw-> T7 -wr-> T4 -realtime-> T2\n');
    expect(print(regressed)).not.toContain('-rw->');
  });
});

describe('a cycle in the page', () => {
  const render = (cycle: readonly CycleStep[]): string => {
    const finding = withCycle(cycle, fixtureFinding());
    return renderFinding(finding, fixtureSuite([finding]));
  };
  // Match the rendered step. The inlined script contains the template too.
  const arrows = (page: string): number => page.split('marker-end="url(#cycle-head)" d="M').length - 1;

  it('is a ring with an arrow per edge, an accessible label and a list of reasons', () => {
    const page = render(steps);
    expect(page).toContain('Cycle: ');
    expect(page).toContain('aria-label="T2 -rw-> T7 -wr-> T4 -realtime-> T2"');
    expect(arrows(page)).toBe(3);
    for (const label of ['>T2<', '>T7<', '>T4<', '>rw<', '>wr<', '>realtime<']) expect(page).toContain(label);
    expect(page).toContain('T4 saw what T7 appended.');
    expect(arrows(render(steps.slice(0, 2)))).toBe(2);
  });

  it('escapes text from the system under test', () => {
    const page = render(steps);
    expect(page).not.toContain(hostileStrings[0]);
    expect(page).toContain('&lt;img src=x');
  });

  it('is only listed if it is long, and omitted if there is none', () => {
    const long = Array.from({ length: 13 }, (_, from) => ({
      from,
      to: (from + 1) % 13,
      type: 'ww',
      because: `step ${from}`,
    }));
    expect(arrows(render(long))).toBe(0);
    expect(render(long)).toContain('Step 12.');
    const plain = fixtureFinding();
    expect(arrows(renderFinding(plain, fixtureSuite([plain])))).toBe(0);
  });
});
