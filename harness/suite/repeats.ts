/**
 * Under faults that a person chose, flaws that differed only in theirs come to one and the same test of the fixed variant. It is
 * run once, with the first of them.
 */
import type { FailurePattern, Flaw, Scenario, Target } from '../core/model/target.ts';
import type { VariantSettings, WorldKind } from '../core/model/types.ts';
import type { NamedFlaw } from '../run/registry.ts';
import { flawsOf, isControl, type Overrides, scenarioOf, type VariantName, variantOf } from '../run/run-config.ts';

export type Wanted = 'both' | VariantName;

export interface Test {
  readonly scenario: Scenario;
  readonly variant: VariantSettings;
  readonly target: Target;
  readonly name: string;
}

/** What is left to do for one pattern. */
export interface Plan {
  readonly flaws: readonly { readonly flaw: Flaw; readonly twins: Wanted }[];
  /** Where nothing is: the flaw with which it was done. */
  readonly instead?: string;
}

/** Asked for one pattern after the other, it remembers what those before it have tested. */
export function createPlanner(world: WorldKind, overrides: Overrides, twins: Wanted) {
  const chosen = overrides.nemesis !== undefined || overrides.weather !== undefined;
  const before: Test[] = [];
  return (target: Target, pattern: FailurePattern): Plan => {
    let instead: string | undefined;
    const flaws = flawsOf(pattern).flatMap((flaw) => {
      const wanted: Wanted = isControl(flaw) ? 'fixed' : twins;
      if (!(chosen || flaw.sabotage !== undefined) || wanted === 'flawed') return [{ flaw, twins: wanted }];
      const test = testOf({ target, pattern, flaw }, world, overrides);
      const same = before.find((other) => isSame(other, test));
      if (same === undefined) {
        before.push(test);
        return [{ flaw, twins: wanted }];
      }
      instead ??= same.name;
      return wanted === 'fixed' ? [] : [{ flaw, twins: 'flawed' as const }];
    });
    return { flaws, ...(flaws.length > 0 || instead === undefined ? {} : { instead }) };
  };
}

/** What the fixed variant of a flaw is put to. */
export function testOf({ target, pattern, flaw }: NamedFlaw, world: WorldKind, overrides: Overrides): Test {
  const scenario = scenarioOf(flaw, world, overrides);
  const variant = variantOf(target, flaw, scenario, 'fixed');
  return { scenario, variant, target, name: `${pattern.id}, ${flaw.name}` };
}

/** Of two checkers nobody can say that they demand the same, unless they are one. */
export function isSame(one: Test, other: Test): boolean {
  const { checkers, ...scenario } = one.scenario;
  const { checkers: others, ...otherScenario } = other.scenario;
  return (
    one.target === other.target &&
    scenario.rules === otherScenario.rules &&
    JSON.stringify([scenario, one.variant]) === JSON.stringify([otherScenario, other.variant]) &&
    checkers.length === others.length &&
    checkers.every((checker, index) => checker === others[index])
  );
}
