/**
 * Under a custom fault plan, flaws that differed only in their faults have identical tests of the fixed variant. Each such
 * test is run once, with the first flaw.
 */
import type { FailurePattern, Flaw, Scenario, Target } from '../core/model/target.ts';
import type { VariantSettings, WorldKind } from '../core/model/types.ts';
import type { NamedFlaw } from '../run/registry.ts';
import {
  faultPlanOf,
  flawsOf,
  isControl,
  type Overrides,
  scenarioOf,
  settingsOf,
  type VariantName,
} from '../run/run-config.ts';

export type Wanted = 'both' | VariantName;

export interface Test {
  readonly scenario: Scenario;
  readonly settings: VariantSettings;
  readonly target: Target;
  readonly name: string;
}

/** What remains to be run for one pattern. */
export interface Plan {
  readonly flaws: readonly { readonly flaw: Flaw; readonly variants: Wanted }[];
  /** If nothing remains: the flaw that runs the same test. */
  readonly instead?: string;
}

/** The returned function is called once per pattern and remembers the tests of earlier patterns. */
export function createPlanner(world: WorldKind, overrides: Overrides, variants: Wanted) {
  const hasCustomFaults = overrides.nemesis !== undefined || faultPlanOf(overrides) !== undefined;
  const seen: Test[] = [];
  return (target: Target, pattern: FailurePattern): Plan => {
    let instead: string | undefined;
    const flaws = flawsOf(pattern).flatMap((flaw) => {
      const wanted: Wanted = isControl(flaw) ? 'fixed' : variants;
      if (!(hasCustomFaults || flaw.sabotage !== undefined) || wanted === 'flawed') return [{ flaw, variants: wanted }];
      const test = testOf({ target, pattern, flaw }, world, overrides);
      const same = seen.find((other) => isSameTest(other, test));
      if (same === undefined) {
        seen.push(test);
        return [{ flaw, variants: wanted }];
      }
      instead ??= same.name;
      return wanted === 'fixed' ? [] : [{ flaw, variants: 'flawed' as const }];
    });
    return { flaws, ...(flaws.length > 0 || instead === undefined ? {} : { instead }) };
  };
}

/** The test of a flaw's fixed variant. */
export function testOf({ target, pattern, flaw }: NamedFlaw, world: WorldKind, overrides: Overrides): Test {
  const scenario = scenarioOf(flaw, world, overrides);
  const settings = settingsOf(target, flaw, scenario, 'fixed');
  return { scenario, settings, target, name: `${pattern.id}, ${flaw.name}` };
}

/** Checkers are compared by identity, since functions cannot be compared otherwise. */
export function isSameTest(test: Test, other: Test): boolean {
  const { checkers, ...scenario } = test.scenario;
  const { checkers: others, ...otherScenario } = other.scenario;
  return (
    test.target === other.target &&
    scenario.rules === otherScenario.rules &&
    JSON.stringify([scenario, test.settings]) === JSON.stringify([otherScenario, other.settings]) &&
    checkers.length === others.length &&
    checkers.every((checker, index) => checker === others[index])
  );
}
