/** Orders the planning of tasks and the trying of their points, so that each pair gets its likeliest point before any gets a second. */

import { isCommit, isWrite } from '../../core/calls/effects.ts';
import { isSql } from '../../core/calls/transactions.ts';
import { groupsOf } from '../../core/util/groups.ts';
import { type OwnCall, statementOf, tableOf } from './calls/traffic.ts';
import { isRowCount } from './check/rules.ts';
import { type FlowPoint, injectionOf, type Profile } from './model.ts';
import { byGroup } from './plan/order.ts';
import type { PointRound } from './run.ts';
import { type Points, phases, type Subject, type Task } from './subject.ts';

/** @param plan runs a task */
export function roundsOf(
  subject: Subject,
  tasks: readonly Task[],
  plan: (task: Task) => Points,
): readonly PointRound<FlowPoint>[] {
  const inOrder = (points: readonly FlowPoint[]): readonly FlowPoint[] =>
    byGroup(
      points.filter(({ unless }) => unless === undefined),
      (point) => isUnlikely(point, subject),
    );

  return groupsOf(tasks, ({ phase }) => phase).flatMap((same): PointRound<FlowPoint>[] => {
    const { first, others } = phases[same[0].phase];
    const waiting: FlowPoint[] = [];
    const firsts = same.map((task) => ({
      priority: first,
      isEmpty: () => task.isDone?.() === true,
      async plan() {
        const all = await plan(task);
        const ordered = inOrder(all);
        // The order starts with the likeliest point of each group.
        const count = first === others ? ordered.length : new Set(ordered.map(({ group }) => group)).size;
        const later = ordered.slice(count);
        waiting.push(...later);
        return { all, ordered: ordered.slice(0, count), later };
      },
    }));
    if (first === others) return firsts;
    return [
      ...firsts,
      {
        priority: others,
        isEmpty: () => waiting.length === 0,
        plan: async () => ({ all: [], ordered: inOrder(waiting) }),
      },
    ];
  });
}

/** Housekeeping that changes no row, or that reads do too, such as storing the time of the last login, is not the step's own work. */
function isUnlikely(point: FlowPoint, { routine, baselines }: Subject): boolean {
  const site = injectionOf(point)?.site;
  if (site === undefined || !isSql(site.call) || site.holdsReply) return false;
  const { call, calls } = site;
  const isTogether = (other: OwnCall): boolean =>
    other === call ||
    (other.transaction === call.transaction && (isCommit(call) || call.transaction?.isAtomic === true));
  const work = calls.filter(
    (other) => isWrite(other) && !routine.has(statementOf(other)) && isCompared(other, baselines.flows.profile),
  );
  // Before the first write, a cut can leave nothing half done.
  const isAtStart = site.fault === 'cut' && work.slice(0, 1).some(isTogether) && !work.every(isTogether);
  return isAtStart || !work.some(isTogether);
}

/** The rows of a table are not compared if it grows by itself, or by another number in each run, as a queue of jobs does. */
function isCompared(write: OwnCall, { ignored, varying }: Profile): boolean {
  const unsteady = [...varying.values()].flatMap((facts) => [...facts.values()].filter(isRowCount));
  const table = tableOf(write) ?? '';
  return !ignored.has(table) && !unsteady.some(({ subject }) => subject === table);
}
