/** Orders the planning of tasks and the trying of their points, so that each pair gets its likeliest point before any gets a second. */

import { isCommit, isWrite } from '../core/calls/effects.ts';
import { isSql } from '../core/calls/transactions.ts';
import { groupsOf } from '../core/util/groups.ts';
import { type OwnCall, statementOf } from './calls/traffic.ts';
import { type FlowPoint, injectionOf, isRace } from './model.ts';
import { byGroup } from './plan/order.ts';
import type { Round } from './run.ts';
import { type Points, phases, type Subject, type Task } from './subject.ts';

/** @param plan runs a task */
export function roundsOf(
  subject: Subject,
  tasks: readonly Task[],
  plan: (task: Task) => Points,
): readonly Round<FlowPoint>[] {
  const inOrder = (points: readonly FlowPoint[]): readonly FlowPoint[] =>
    byGroup(
      points.filter(({ unless }) => unless === undefined),
      (point) => isUnlikely(point, subject),
    );

  const rounds = groupsOf(tasks, ({ phase }) => phase).flatMap((same): Round<FlowPoint>[] => {
    const { first, others } = phases[same[0].phase];
    const waiting: FlowPoint[] = [];
    const firsts = same.map((task) => ({
      priority: first,
      async plan() {
        const all = await plan(task);
        const ordered = inOrder(all);
        const count = first === others ? ordered.length : new Set(ordered.map(({ group }) => group)).size;
        const later = ordered.slice(count);
        waiting.push(...later);
        return { all, ordered: ordered.slice(0, count), later };
      },
    }));
    if (first === others) return firsts;
    return [...firsts, { priority: others, plan: async () => ({ all: [], ordered: inOrder(waiting) }) }];
  });
  return rounds.sort((a, b) => a.priority - b.priority);
}

/** Housekeeping that changes no row, or that reads do too, such as storing the time of the last login, is not the step's own work. */
function isUnlikely(point: FlowPoint, { baselines: { flows } }: Subject): boolean {
  const site = injectionOf(point)?.site;
  if (site === undefined || !isRace(point) || !isSql(site.call) || site.holdsReply) return false;
  const { call, calls } = site;
  const isCommitted = (other: OwnCall): boolean => isCommit(call) && other.transaction === call.transaction;
  const ofReads = [...flows.writingReads.values()].flatMap((read) => read.calls.map(statementOf));
  return !calls.some(
    (other) => (other === call || isCommitted(other)) && isWrite(other) && !ofReads.includes(statementOf(other)),
  );
}
