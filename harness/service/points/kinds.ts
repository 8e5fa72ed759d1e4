/** The kinds of test that a service with actions gets besides its load tests. */
import type { FailurePattern, Target } from '../../core/model/target.ts';
import type { TestDefinition } from '../../core/test/test.ts';
import type { Application } from '../actions/workload.ts';
import { crashPoints } from '../crash/kind.ts';
import { createExplorer } from './explorer.ts';
import type { TestKind } from './kind.ts';

const allKinds: readonly TestKind[] = [crashPoints];

type Patterns = Pick<Target, 'patterns' | 'optionalPatterns'>;

/**
 * Adds a pattern of each kind to the service's load tests, whose settings they share.
 *
 * @param workload the name of the application's workload
 */
export function withPointTests(
  { name: service, worlds, patterns }: Pick<Target, 'name' | 'worlds' | 'patterns'>,
  application: Application,
  workload: string,
  kinds = allKinds,
): Patterns {
  const load = patterns.flatMap(({ controls = [] }) => controls).find(({ scenario }) => scenario.workload === workload);
  if (load === undefined) return { patterns };
  const patternOf = (kind: TestKind): FailurePattern => {
    const { name, title, about } = kind;
    const checkers = kind.checkers(application, load.scenario.checkers);
    const test: TestDefinition = {
      name,
      about,
      scenario: { ...load.scenario, faults: [], checkers, checkCoverage: false, concurrency: 2, recoverWithin: 0 },
      explore: (options) => createExplorer(kind, application, checkers, options),
    };
    return { id: `${service}/${name}`, title: `${service} ${title}`, worlds, flaws: [], controls: [test] };
  };
  const defaults = kinds.filter((kind) => kind.isDefault?.(application));
  return {
    patterns: [...patterns, ...defaults.map(patternOf)],
    optionalPatterns: kinds.filter((kind) => !defaults.includes(kind)).map(patternOf),
  };
}
