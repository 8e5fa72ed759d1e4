/** Says which parts of a test of points have passed, so that a finding there counts as absent. */

import { stepsOfPoint } from '../model/flow-step.ts';
import type { Json } from '../model/types.ts';
import { type Sweep, suspicionsOf } from '../test/points.ts';

const listIn = (value: Json | undefined) => [value ?? []].flat().map((item) => Object(item));

/** `all-or-nothing` also lists the pairs that `races` could not stage on their shared stack. */
const unstagedPairsOf = ({ details }: Sweep, test: string): readonly { steps?: string[] }[] =>
  test === 'all-or-nothing' ? [] : listIn(details.unstaged);

/** A failure that names no point may have needed any of them. */
export function isExhaustive(sweep: Sweep, test: string): boolean {
  if (sweep.partial || sweep.hasUnplanned || unstagedPairsOf(sweep, test).length > 0) return false;
  return sweep.points.every(({ outcome }) => outcome === 'PASS');
}

/** A suspicion may be the finding that could not be confirmed this time. */
export function passedPointsOf(sweep: Sweep): string[] {
  const suspected = new Set(suspicionsOf(sweep).map(({ point }) => point));
  return sweep.points.filter(({ id, outcome }) => outcome === 'PASS' && !suspected.has(id)).map(({ id }) => id);
}

/** The steps and routes that passed at all of their points, and of which nothing was left out. */
export function passedStepsOf(sweep: Sweep, test: string): string[] {
  // What a partial test has left out, such as a table that was not compared, may concern any step.
  if (sweep.partial || sweep.hasUnplanned) return [];
  const passed = new Set(passedPointsOf(sweep));
  const open = new Set([
    ...sweep.points.filter(({ id }) => !passed.has(id)).flatMap(({ id }) => stepsOfPoint(id)),
    ...unstagedPairsOf(sweep, test).flatMap(({ steps = [] }) => steps.flatMap(stepsOfPoint)),
  ]);
  return [...new Set([...passed].flatMap(stepsOfPoint))].filter((step) => !open.has(step));
}
