/** The two tests that need no invariant. The application, run serially and without faults, is its own specification. */
import { blaming } from '../crash/blame.ts';
import { checkerOf } from '../invariants/checker.ts';
import type { TestKind } from '../points/kind.ts';
import { faultPoints } from './all-or-nothing.ts';
import { explore, type FindPoints, firstStepsOf } from './explore.ts';
import { findingsChecker } from './finding.ts';
import { withCheckable } from './invariants.ts';
import { racePoints } from './races.ts';

const kindOf = (names: Pick<TestKind, 'name' | 'title' | 'about'>, findPoints: FindPoints): TestKind => ({
  ...names,
  isDefault: true,
  appliesTo: (application) => firstStepsOf(application).length > 0,
  observesChanges: true,
  checkers(given) {
    const application = withCheckable(given);
    return [
      findingsChecker(names.name),
      ...application.invariants.map((invariant) => blaming(checkerOf(invariant), application)),
    ];
  },
  driver: (application, selection, tracker) => explore(findPoints, application, selection, tracker),
});

export const serialEquivalence = kindOf(
  {
    name: 'races',
    title: 'with two steps at once',
    about: 'Two steps that overlap must end as they do one after the other',
  },
  racePoints,
);

export const allOrNothing = kindOf(
  {
    name: 'all-or-nothing',
    title: 'with a fault inside each step',
    about: 'After a fault, a step has its whole effect or none',
  },
  async (lab, steps, isWanted) =>
    steps.filter(({ step }) => isWanted(step, '')).flatMap((step) => faultPoints(lab, step)),
);
