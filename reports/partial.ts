/** Says how much of their points some tests have tried, if that is not all. */
import { formatCount } from '../harness/core/measure/format.ts';
import type { Finding } from '../harness/core/model/finding.ts';
import { type Sweep, suiteFailure } from '../harness/core/test/points.ts';
import { plural } from './text.ts';

/** `no finding in 15 of 87 points`, for all of these tests together. Undefined if none is partial. */
export function partialText(findings: readonly Finding[]): string | undefined {
  const tests = findings
    .flatMap((finding) => finding.tests)
    .filter(({ sweep, outcome }) => sweep && !sweep.isListing && outcome !== 'ERROR');
  const sweeps = tests.flatMap(({ sweep }) => sweep ?? []);
  if (!sweeps.some(({ partial }) => partial)) return undefined;
  return coverageText(
    sweeps,
    tests.some(({ outcome }) => outcome === 'FAIL'),
  );
}

export function coverageText(sweeps: readonly Sweep[], hasFailed: boolean): string {
  const points = sweeps.flatMap((sweep) => sweep.points);
  const decided = points.filter(({ outcome }) => outcome === 'PASS' || outcome === 'FAIL').length;
  const notes = sweeps.flatMap((sweep) => sweep.notes);
  const suspicions = notes.filter((note) => note.startsWith('Suspicion: ')).length;
  const reasons = [
    ...(sweeps.some(({ hasUnplanned }) => hasUnplanned) ? ['more were not planned'] : []),
    ...Object.entries(suiteFailure).flatMap(([what, start]) =>
      notes.some((note) => note.startsWith(start)) ? `the suite ${what}` : [],
    ),
    ...(suspicions > 0 ? [plural(suspicions, 'suspicion')] : []),
  ];
  if (reasons.length === 0 && decided === points.length) reasons.push('other parts were left out or not compared');
  const count = `${hasFailed || decided === 0 ? 'a verdict at' : 'no finding in'} ${formatCount(decided)} of ${plural(points.length, 'point')}`;
  return [points.length === 0 ? 'no point was tried' : count, ...reasons].join('; ');
}
