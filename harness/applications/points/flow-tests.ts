/** `races` and `all-or-nothing` need no invariant. The application, run serially and without faults, is its own specification. */

import { checkerOf } from '../../service/invariants/checker.ts';
import { blaming } from './check/blame.ts';
import { findingsChecker } from './check/findings.ts';
import { withCheckable } from './check/invariants.ts';
import { stagesOf, type TasksOf } from './flow-stages.ts';
import { firstStepsOf } from './learn/flows.ts';
import type { PointTest } from './run.ts';

export const races = testOf(
  {
    name: 'races',
    title: 'with two steps at once',
    about: 'Two steps that overlap must end as they do one after the other',
  },
  (subject) => subject.races,
);

export const allOrNothing = testOf(
  {
    name: 'all-or-nothing',
    title: 'with a fault inside each step',
    about: 'After a fault, a step has its whole effect or none',
  },
  (subject) => subject.faults,
);

function testOf(names: Pick<PointTest, 'name' | 'title' | 'about'>, tasksOf: TasksOf): PointTest {
  return {
    ...names,
    isDefault: true,
    appliesTo: (application) => application.suite !== undefined || firstStepsOf(application).length > 0,
    observesChanges: true,
    checkers(given) {
      const application = withCheckable(given);
      return [
        findingsChecker(names.name),
        ...application.invariants.map((invariant) => blaming(checkerOf(invariant), application)),
      ];
    },
    narrow: withCheckable,
    stages: (run) => stagesOf(run, tasksOf),
  };
}
