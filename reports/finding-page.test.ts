import { expect, it } from 'vitest';
import { abstained, type Verdict } from '../harness/core/model/verdict.ts';
import { findingPage } from './finding-page.ts';
import { fixtureFinding, fixtureSuite } from './fixtures.ts';
import { renderFinding } from './html/render.ts';
import { wrongOperations } from './html/view/summary.ts';

/** A finding whose buggy run has other verdicts. */
function withVerdicts(change: (verdicts: readonly Verdict[]) => Verdict[]) {
  const finding = fixtureFinding();
  const tests = finding.tests.map(({ buggy, ...test }) => ({
    ...test,
    ...(buggy?.shown && { buggy: { ...buggy, shown: { ...buggy.shown, verdicts: change(buggy.shown.verdicts) } } }),
  }));
  return { ...finding, tests };
}

it.each([
  ['nonlinearizable', 1],
  ['split-brain', 0],
])('marks the operations of %s only if they are wrong themselves', (name, marked) => {
  const finding = withVerdicts((verdicts) =>
    verdicts.map((verdict) => ({ ...verdict, anomalies: verdict.anomalies.map((anomaly) => ({ ...anomaly, name })) })),
  );
  const run = findingPage(finding, fixtureSuite([finding])).flaws[0]?.buggy;
  expect(run && wrongOperations(run).size).toBe(marked);
});

it('replays the shrunk run if the headline is that of the shrunk run', () => {
  const finding = fixtureFinding({ shrunk: true });
  const { replay, flaws } = findingPage(finding, fixtureSuite([finding]));
  expect(replay).toBe(flaws[0]?.shrunk?.replay);
  expect(replay).not.toBe(flaws[0]?.buggy?.replay);
});

it('shows a checker that abstained as skipped, and not as passed', () => {
  const finding = withVerdicts((verdicts) => [...verdicts, abstained('needs', 'there was no outage')]);
  const page = renderFinding(finding, fixtureSuite([finding]), false);
  expect(/(\w+)<\/span> <b>needs</.exec(page)?.[1]).toBe('SKIPPED');
});
