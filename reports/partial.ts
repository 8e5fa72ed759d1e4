/** Says what a suite has left out: whole services, and the points that tests have not tried. */

import { counted, formatCount } from '../harness/core/measure/format.ts';
import { decideBesideKnown, isIncomplete } from '../harness/core/test/concerns.ts';
import { type Sweep, stateTotals, suspicionsOf } from '../harness/core/test/points.ts';
import { groupsOf } from '../harness/core/util/groups.ts';
import type { Finding } from '../targets/catalogue/results.ts';
import { sentence, visible } from './text.ts';

/** One sentence for each service of which nothing was run, with the reason. */
export function untestedServices(findings: readonly Finding[]): string[] {
  const untested = findings.filter((finding) => finding.untested);
  return groupsOf(untested, ({ target }) => target).map((own) => {
    const { target, skipped = '' } = own.find(({ pattern }) => pattern.contract?.notCheckable === undefined) ?? own[0];
    return `${target} was not tested. ${sentence(skipped)}`;
  });
}

const maxReasons = 3;

/** One line for each known failure beside which the pattern is partial or inconclusive, with the reasons. */
export const linesBesideKnown = (findings: readonly Finding[]): string[] =>
  findings.flatMap((finding) => {
    const { kind, doubts, gaps } = decideBesideKnown(finding);
    if (kind === 'pass') return [];
    const reasons = [...doubts, ...gaps];
    const more = reasons.length > maxReasons ? `; and ${formatCount(reasons.length - maxReasons)} more` : '';
    const shown = visible(reasons.slice(0, maxReasons).join('; '));
    return `${kind}: ${finding.pattern.id}, apart from its known failure: ${shown}${more}`;
  });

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

/** Undefined if no pattern has passed without some of its scenarios, or a part of one. */
export function skippedScenariosText(findings: readonly Finding[]): string | undefined {
  const passed = findings.filter(({ outcome }) => outcome === 'PASS');
  const { length } = passed.flatMap(({ pattern }) => pattern.contract?.skipped ?? []);
  const incomplete = passed.flatMap(({ tests }) => tests).filter(isIncomplete);
  const counts = [
    ...(length > 0 ? [`${counted(length, 'scenario')} skipped`] : []),
    ...(incomplete.length > 0 ? [`${counted(incomplete.length, 'scenario')} incomplete`] : []),
  ];
  return counts.length === 0 ? undefined : `${counts.join(' and ')}, for the reasons above`;
}

export function coverageText(sweeps: readonly Sweep[], hasFailed: boolean): string {
  const points = sweeps.flatMap((sweep) => sweep.points);
  const decided = points.filter(({ outcome }) => outcome === 'PASS' || outcome === 'FAIL').length;
  const suspicions = sweeps.flatMap(suspicionsOf).length;
  const untested = new Set(sweeps.flatMap(untestedRoutesOf));
  const reasons = [
    ...stateTotals(points),
    ...(sweeps.some(({ hasUnplanned }) => hasUnplanned) ? ['more were not planned'] : []),
    ...new Set(sweeps.flatMap((sweep) => suiteProblemOf(sweep) ?? [])),
    ...(untested.size > 0 ? [`${counted(untested.size, 'route')} not tested`] : []),
    ...(suspicions > 0 ? [counted(suspicions, 'suspicion')] : []),
  ];
  if (reasons.length === 0 && decided === points.length) reasons.push('other parts were left out or not compared');
  const count = `${hasFailed || decided === 0 ? 'a verdict at' : 'no finding in'} ${formatCount(decided)} of ${counted(points.length, 'point')}`;
  return [points.length === 0 ? 'no point was tried' : count, ...reasons].join('; ');
}

function suiteProblemOf({ details }: Sweep): string | undefined {
  const { failure, hasFailed }: { failure?: string | null; hasFailed?: boolean } = Object(details.suite);
  if (typeof failure !== 'string') return undefined;
  // Results from before 0.11.0 do not say which.
  if (hasFailed === undefined) return 'the suite failed or was stopped';
  return hasFailed ? 'the suite failed' : 'the suite was stopped';
}

function untestedRoutesOf({ details }: Sweep): readonly string[] {
  const leftOut: readonly { request: string; isGap?: boolean }[] = Object(details.suite).leftOut ?? [];
  return leftOut.filter(({ isGap }) => isGap).map(({ request }) => request);
}
