/** The kinds of test that a service with actions gets besides its load tests. */

import type { Pattern, Scenario, Target } from '../../core/model/target.ts';
import type { Checker } from '../../core/model/verdict.ts';
import { checkedPart, type ExploreOptions } from '../../core/test/points.ts';
import type { TestDefinition } from '../../core/test/test.ts';
import type { TestedApplication } from './application.ts';
import { crashPoints } from './crash-test.ts';
import { createExplorer } from './explorer.ts';
import { allOrNothing, races } from './flow-tests.ts';
import type { PointTest } from './run.ts';

const allKinds: readonly PointTest[] = [races, allOrNothing, crashPoints];

type Patterns = Pick<Target, 'patterns' | 'optionalPatterns'>;

/**
 * Adds a pattern of each kind to the service's load tests, whose settings they share.
 *
 * @param workload the name of the application's workload
 * @param hasLoadTests if not, they run only if they are named
 */
export function withPointTests(
  { name: service, worlds, patterns }: Pick<Target, 'name' | 'worlds' | 'patterns'>,
  application: TestedApplication,
  workload: string,
  hasLoadTests: boolean,
): Patterns {
  const load = patterns.flatMap(({ controls = [] }) => controls).find(({ scenario }) => scenario.workload === workload);
  if (load === undefined) return { patterns };
  const patternOf = (kind: PointTest): Pattern => ({
    id: `${service}/${kind.name}`,
    title: `${service} ${kind.title}`,
    worlds,
    controls: [definitionOf(kind, application, load.scenario)],
  });
  const applicable = allKinds.filter((kind) => kind.appliesTo?.(application) !== false);
  const patternsOf = (isDefault: boolean) =>
    applicable.filter((kind) => (kind.isDefault ?? false) === isDefault).map(patternOf);
  return {
    patterns: [...patternsOf(true), ...(hasLoadTests ? patterns : [])],
    optionalPatterns: [...(hasLoadTests || application.suite ? [] : patterns), ...patternsOf(false)],
  };
}

export function definitionOf(kind: PointTest, application: TestedApplication, load: Scenario): TestDefinition {
  const { name, about, observesChanges } = kind;
  const settings = observesChanges && { settings: { ...load.settings, observesChanges } };
  // A test of points does not sample the nodes, so it sees no leaders.
  const others = load.checkers.filter((checker) => checker.name !== 'split-brain');
  const checkers = kind
    .checkers(application, others)
    .map((checker): Checker => ({ ...checker, check: (history) => checker.check(checkedPart(history, name)) }));
  const explore = (options: ExploreOptions) =>
    createExplorer(kind, { ...application, acceptedCrashes: load.acceptedCrashes }, checkers, options);
  return {
    name,
    about,
    scenario: {
      ...load,
      faults: [],
      checkers,
      checkCoverage: false,
      concurrency: 2,
      recoverWithin: 0,
      ...settings,
    },
    explore: Object.assign(explore, {
      sharesStack: observesChanges === true,
      runsCommand: application.suite !== undefined,
    }),
  };
}
