/** Under a custom fault plan, tests that differed only in their faults are identical. Each is run once, under its first name. */

import type { Scenario } from '#harness/core/model/target';
import type { VariantSettings, WorldKind } from '#harness/core/model/types';
import { type Overrides, scenarioOf, settingsOf } from '#harness/run/run-config';
import type { NamedTest } from '../find-test.ts';
import type { FailurePattern, Target } from '../flaws.ts';
import { isPaired, type Test, testsOf, type VariantName } from '../tests.ts';

export type Wanted = 'both' | VariantName;

/** What the runs of a test depend on. */
export interface Setup {
  readonly scenario: Scenario;
  readonly settings: VariantSettings;
  readonly target: Target;
  readonly name: string;
}

export interface PlannedTest {
  readonly test: Test;
  /** Which tests of a pair to run. */
  readonly variants: Wanted;
}

/** What remains to be run for one pattern. */
export interface Plan {
  readonly tests: readonly PlannedTest[];
  /** If nothing remains: the test that is the same. */
  readonly instead?: string;
}

/** The returned function is called once per pattern and remembers the tests of earlier patterns. */
export function createPlanner(world: WorldKind, overrides: Overrides, wanted: Wanted) {
  const hasCustomFaults = overrides.nemesis !== undefined || overrides.faultPlan !== undefined;
  const seen: Setup[] = [];
  return (target: Target, pattern: FailurePattern): Plan => {
    let instead: string | undefined;
    const tests = testsOf(pattern).flatMap((test): PlannedTest[] => {
      const variants = isPaired(test) ? wanted : 'fixed';
      if (!(hasCustomFaults || test.flaw?.sabotage !== undefined) || variants === 'buggy') return [{ test, variants }];
      const setup = setupOf({ target, pattern, test }, world, overrides);
      const same = seen.find((other) => isSameSetup(other, setup));
      if (same === undefined) {
        seen.push(setup);
        return [{ test, variants }];
      }
      instead ??= same.name;
      return variants === 'fixed' ? [] : [{ test, variants: 'buggy' }];
    });
    return { tests, ...(tests.length > 0 || instead === undefined ? {} : { instead }) };
  };
}

export function setupOf({ target, pattern, test }: NamedTest, world: WorldKind, overrides: Overrides): Setup {
  const scenario = scenarioOf(test, world, overrides);
  return { scenario, settings: settingsOf(target, test, scenario), target, name: `${pattern.id}, ${test.name}` };
}

/** Checkers are compared by identity, since functions cannot be compared otherwise. */
export function isSameSetup(setup: Setup, other: Setup): boolean {
  const { checkers, ...scenario } = setup.scenario;
  const { checkers: others, ...otherScenario } = other.scenario;
  return (
    setup.target === other.target &&
    scenario.rules === otherScenario.rules &&
    JSON.stringify([scenario, setup.settings]) === JSON.stringify([otherScenario, other.settings]) &&
    checkers.length === others.length &&
    checkers.every((checker, index) => checker === others[index])
  );
}
