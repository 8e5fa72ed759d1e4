/** Keeps track of which points are tried and how they end, over all runs of a crash test, and shows the progress. */

import type { Context } from '../../controller/context.ts';
import { suggestion } from '../../controller/options/values.ts';
import { overwrite } from '../../controller/screen.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import type { Application } from '../../harness/service/actions/workload.ts';
import { type Coverage, describeOmissions, effectOf } from '../../harness/service/crash/coverage.ts';
import { byLikelihood, type CrashTestOptions } from '../../harness/service/crash/explore.ts';
import type { Point } from '../../harness/service/crash/points.ts';
import { plural, visible } from '../../reports/text.ts';
import type { PointOutcome, Sweep, Violation } from './text.ts';

export interface Selection {
  /** `--points` */
  readonly most: number | undefined;
  /** `--point` */
  readonly named: readonly string[];
}

export interface Search {
  /** The options of the next run, which skips the points that have been tried. */
  begin(): CrashTestOptions;
  /**
   * Takes what the checkers found in that run.
   *
   * @param undecided why an invariant says nothing about the points that seemed to pass
   */
  end(violations: readonly Violation[], undecided: string | undefined): void;
  /** The point after which the invariants did not hold in that run. */
  stoppedAt(): string | undefined;
  /** Whether the last run ended at a point, and others are left. */
  canContinue(): boolean;
  sweep(): Sweep;
  log(text: string): void;
  clear(): void;
}

/** How often an unchanged wait is printed if stderr is not a terminal. */
const logIntervalMs = 15_000;

export function createSearch({ stderr }: Context, application: Application, { most, named }: Selection): Search {
  const outcomes = new Map<string, PointOutcome>();
  const notes = new Set<string>();
  let chosen: readonly string[] = [];
  let stoppedAt: string | undefined;
  let passed: string[] = [];
  let calls: Coverage | null = null;
  let watchedMilliseconds = 0;
  let isShortened = named.length > 0;
  let printedAt = 0;
  const actions = named.length === 0 ? [...application.actions.keys()] : actionsOf(named, application);
  const isOpen = (id: string): boolean => outcomes.get(id)?.outcome === 'SKIPPED';
  const update = (id: string, change: Partial<PointOutcome>): void =>
    void outcomes.set(id, { ...(outcomes.get(id) as PointOutcome), ...change });
  const clear = (): void => overwrite(stderr, '');
  const log = (text: string): void => {
    clear();
    stderr.write(`${visible(text)}\n`);
    printedAt = stderr.now();
  };

  const choose: CrashTestOptions['choose'] = (points, remarks, pointsNamed) => {
    for (const remark of remarks) notes.add(remark);
    const wanted =
      named.length === 0
        ? byLikelihood(points)
        : [...new Set(named.flatMap((id) => required(id, pointsNamed(id), points)))];
    for (const { id, action, call, fault, window } of points.filter((point) => wanted.includes(point))) {
      if (!outcomes.has(id)) outcomes.set(id, { id, action, call, fault, window, outcome: 'SKIPPED' });
    }
    const tried = [...outcomes.keys()].filter((id) => !isOpen(id));
    const left = wanted.filter(({ id }) => isOpen(id)).slice(0, most === undefined ? most : most - tried.length);
    chosen = [...tried, ...left.map(({ id }) => id)];
    isShortened ||= wanted.some(({ id }) => !chosen.includes(id));
    log(`Trying ${plural(left.length, 'point')}`);
    return left;
  };
  const status = (text: string, point?: Point): void => {
    const position = point && `[${chosen.indexOf(point.id) + 1}/${chosen.length}] ${point.window}`;
    const line = ` … ${[position, text].filter(Boolean).join(': ')}`;
    if (stderr.live) overwrite(stderr, visible(line).slice(0, stderr.columns - 1));
    else if (text === '' || !/^wa(it|tch)ing for/.test(text) || stderr.now() - printedAt > logIntervalMs) log(line);
  };
  return {
    begin() {
      [stoppedAt, passed] = [undefined, []];
      return {
        application,
        actions,
        choose,
        status,
        isShortened: () => isShortened,
        counted(coverage, watched) {
          [calls, watchedMilliseconds] = [coverage, Math.round(watched / 1e6)];
        },
        tried({ id }, { holds, doubt, evidence }, duration) {
          if (!holds) stoppedAt = id;
          const because = holds ? doubt : 'an invariant did not hold, but the fault is not known to be the cause';
          const outcome = because === undefined ? 'PASS' : 'INCONCLUSIVE';
          if (outcome === 'PASS') passed.push(id);
          update(id, { outcome, ...(because && { because }), evidence, milliseconds: Math.round(duration / 1e6) });
        },
      };
    },
    end(violations, undecided) {
      if (undecided !== undefined) for (const id of passed) update(id, { outcome: 'INCONCLUSIVE', because: undecided });
      for (const { point, because } of violations.toReversed()) {
        if (point !== null) update(point, { outcome: 'FAIL', because });
      }
      const isOthers = violations.length > 0 && violations.every(({ point }) => point !== null && point !== stoppedAt);
      if (stoppedAt !== undefined && isOthers)
        update(stoppedAt, { outcome: 'SKIPPED', because: 'an earlier point failed late' });
    },
    canContinue: () => stoppedAt !== undefined && chosen.some(isOpen),
    stoppedAt: () => stoppedAt,
    sweep() {
      const omissions = calls?.omissions ?? [];
      const isSkipping = isShortened || [...outcomes.keys()].some(isOpen);
      return {
        partial: isSkipping || omissions.some((omission) => effectOf(omission) !== 'none'),
        points: [...outcomes.values()],
        calls,
        watchedMilliseconds,
        notes: [...describeOmissions(omissions), ...notes],
      };
    },
    log,
    clear,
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
    hint: `An ID starts with an action (${names.join(', ')}), as in \`${names[0]}/api/lose-reply/db:COMMIT\`. --json lists all IDs.`,
  });
}

function required(id: string, found: readonly Point[], points: readonly Point[]): readonly Point[] {
  if (found.length > 0) return found;
  const ids = points.map((point) => point.id);
  throw new HarnessError({
    code: 'no-match',
    message: `There is no point \`${id}\`: the action did not make this call.`,
    hint: suggestion(id, ids, 'If the application has changed, run the command without --point.'),
  });
}
