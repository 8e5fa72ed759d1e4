/** The stages of `races` and `all-or-nothing`: learns their subject, plans its tasks, and tries their points. */

import { memoized } from '../../core/util/memoized.ts';
import type { Observer } from '../changes/observer.ts';
import type { Executor } from './execute/executor.ts';
import { observerOf } from './learn/flows.ts';
import type { FlowPoint } from './model.ts';
import { learnSuite } from './recorded/subject.ts';
import type { Run, Stages } from './run.ts';
import type { Subject, Task } from './subject.ts';
import { Tries } from './tries.ts';
import { learnWritten } from './written.ts';

export type TasksOf = (subject: Subject) => readonly Task[];

/** Tests on one stack have one executor, and learn only once. */
const sharedBy = memoized((_: Executor): { subject?: Promise<Subject>; observer?: Observer } => ({}));

function subjectOf({ executor, selection }: Run): Promise<Subject> {
  const shared = sharedBy(executor);
  async function observe(): Promise<Observer> {
    shared.observer = await observerOf(executor);
    return shared.observer;
  }
  shared.subject ??= executor.application.suite
    ? observe().then((observer) => learnSuite(executor, observer, selection))
    : learnWritten(executor, observe, selection);
  return shared.subject;
}

export function stagesOf(run: Run, tasksOf: TasksOf): Stages<FlowPoint> {
  let tries: Tries | undefined;
  return {
    async learn() {
      tries = new Tries(run, await subjectOf(run));
      tries.noteDoubts();
      return run.executor.settle();
    },
    plan: async () => ({ all: [], ordered: [] }),
    rounds: () => tries?.roundsFor(tasksOf(tries.subject)) ?? [],
    named(given, points) {
      const id = tries?.subject.currentId(given);
      return points.filter(
        (point) => point.id === id || (point.variant && id === `${point.action}/${point.variant.name}`),
      );
    },
    tryPoint: (point) => (tries as Tries).tryPoint(point),
    async finish() {
      tries?.finish();
      return true;
    },
    close() {
      sharedBy(run.executor).observer?.close();
      return tries?.account();
    },
  };
}
