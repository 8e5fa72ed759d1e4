/**
 * Each kind of sabotage becomes a flaw of an existing pattern. Its buggy variant has sabotaged clients and its fixed variant
 * has normal ones, so it is run, stored, replayed and reported like any other flaw.
 */
import type { Sabotage, Scenario, Workload } from '../../harness/core/model/target.ts';
import { descriptions } from '../../harness/run/clients/sabotage.ts';
import type { FailurePattern, Flaw, Target } from './flaws.ts';

/** The pattern with its flaws replaced by every kind of sabotage for each of its scenarios. */
export function sabotaged(pattern: FailurePattern): FailurePattern {
  return { ...pattern, flaws: sabotagesOf(pattern), controls: [], claims: [] };
}

/**
 * The patterns of a suite with sabotage, without the runs that could show nothing new: a kind that the workload rules out, and a
 * test with faults if the same workload also has one without.
 */
export function withSabotage<Chosen extends { readonly target: Target; readonly pattern: FailurePattern }>(
  chosen: readonly Chosen[],
  workloads: Readonly<Record<string, Workload>>,
): readonly Chosen[] {
  const onlyScenario = ({ pattern: { flaws = [], controls = [] } }: Chosen): Scenario | undefined =>
    flaws.length === 0 && controls.length === 1 ? controls[0]?.scenario : undefined;
  const hasBaseline = (test: Chosen): boolean =>
    chosen.some((other) => {
      const scenario = onlyScenario(other);
      return (
        other.target === test.target &&
        scenario?.faults.length === 0 &&
        scenario.workload === onlyScenario(test)?.workload
      );
    });
  const applies = ({ sabotage, scenario }: Flaw): boolean =>
    workloads[scenario.workload]?.sabotages?.includes(sabotage as Sabotage) !== false;
  return chosen
    .filter((test) => onlyScenario(test)?.faults.length === 0 || !hasBaseline(test))
    .map((test) => {
      const flaws = sabotagesOf(test.pattern).filter(applies);
      return { ...test, pattern: { ...sabotaged(test.pattern), flaws } };
    });
}

export const isSabotaged = ({ flaws = [] }: FailurePattern): boolean =>
  flaws.some(({ sabotage }) => sabotage !== undefined);

/** Flaws that share a scenario get one set of sabotages between them. */
export function sabotagesOf({ flaws = [], controls = [] }: FailurePattern): readonly Flaw[] {
  const tests = controls.length > 0 ? controls : flaws.filter(({ scenario }, index) => isFirst(flaws, scenario, index));
  return tests.flatMap(({ name, scenario, inDocker }) =>
    (Object.keys(descriptions) as Sabotage[]).map((sabotage) => ({
      name: tests.length === 1 ? sabotage : `${name}-${sabotage}`,
      about: `sabotage: an occasional ${descriptions[sabotage][0]} is ${descriptions[sabotage][2]}`,
      switches: {},
      expect: ['any breach'],
      sabotage,
      scenario,
      ...(inDocker === undefined ? {} : { inDocker }),
    })),
  );
}

const isFirst = (flaws: readonly Flaw[], scenario: Flaw['scenario'], index: number): boolean =>
  flaws.findIndex((other) => other.scenario === scenario) === index;
