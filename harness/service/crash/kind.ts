/** Crash points as a kind of test: which points a selection means, and what the result says about the calls. */

import { closest } from 'fastest-levenshtein';
import { formatCount, formatDuration } from '../../core/measure/format.ts';
import type { JsonObject, Nanos } from '../../core/model/types.ts';
import type { Sweep } from '../../core/test/points.ts';
import { HarnessError } from '../../core/util/errors.ts';
import type { Application } from '../actions/workload.ts';
import type { TestKind } from '../points/kind.ts';
import { type Coverage, describeOmissions, effectOf } from './coverage.ts';
import { byLikelihood, crashCheckers, crashTest } from './explore.ts';
import { pointsNamed } from './former-names.ts';
import type { Point } from './points.ts';

export const crashPoints: TestKind = {
  name: 'crash-points',
  title: 'with a fault at each call',
  about: 'One request at a time, with a fault at one of its calls',
  // Without an invariant, nothing would tell a good point from a bad one.
  appliesTo: ({ isChecked }) => isChecked !== false,
  checkers: crashCheckers,
  driver(application, { named = [], actions = [...application.actions.keys()] }, tracker) {
    let remarks: readonly string[] = [];
    return crashTest({
      ...tracker,
      application,
      actions: named.length === 0 ? actions : actionsOf(named, application),
      choose(points, notes) {
        remarks = notes;
        return tracker.choose(
          named.length === 0 ? byLikelihood(points) : [...new Set(named.flatMap((id) => required(id, points)))],
          points,
        );
      },
      counted: (coverage, watched) => tracker.counted(accountOf(coverage, watched, remarks)),
    });
  },
};

function accountOf(calls: Coverage, watched: Nanos, remarks: readonly string[]): Omit<Sweep, 'points'> {
  const { recorded, withPoints, background, reads, leftOut, omissions } = calls;
  const counts = [
    `${formatCount(withPoints)} with points`,
    `${formatCount(background)} in the background`,
    `${formatCount(reads)} for the invariants`,
    `${formatCount(leftOut)} left out`,
  ];
  return {
    partial: omissions.some((omission) => effectOf(omission) !== 'none'),
    account: [
      `Recorded ${formatCount(recorded)} ${recorded === 1 ? 'call' : 'calls'}: ${counts.join(', ')}.`,
      ...(watched === 0 ? [] : [`Watched ${formatDuration(watched)} for late effects.`]),
    ],
    notes: [...describeOmissions(omissions), ...remarks],
    details: { calls: calls as unknown as JsonObject, watchedMilliseconds: Math.round(watched / 1e6) },
  };
}

/** @throws HarnessError if an ID names no action. No container has started by then. */
function actionsOf(ids: readonly string[], { actions }: Application): readonly string[] {
  const names = [...actions.keys()];
  const stray = ids.find((id) => !names.some((name) => id.startsWith(`${name}/`)));
  if (stray === undefined) return names.filter((name) => ids.some((id) => id.startsWith(`${name}/`)));
  throw new HarnessError({
    code: 'bad-usage',
    message: `\`${stray}\` is not the ID of a point.`,
    hint: `An ID starts with an action (${names.join(', ')}), as in \`${names[0]}/api/lose-reply/db:COMMIT\`. --list shows all IDs.`,
  });
}

function required(id: string, points: readonly Point[]): readonly Point[] {
  const found = pointsNamed(id, points);
  if (found.length > 0) return found;
  const similar =
    points.length === 0
      ? undefined
      : closest(
          id,
          points.map((point) => point.id),
        );
  throw new HarnessError({
    code: 'no-match',
    message: `There is no point \`${id}\`: the action did not make this call.`,
    hint: `${similar === undefined ? '' : `Did you mean \`${similar}\`? `}If the application has changed, run the command without --point.`,
  });
}
