/**
 * Resolves names to targets, workloads and nemeses. Patterns contain functions, which cannot be sent to a thread or stored in
 * a file, so tasks and history headers refer to them by name.
 */
import type { Lineage } from '../core/codec/header.ts';
import type { Nemesis } from '../core/faults/cluster.ts';
import { patternsOf } from '../core/matrix/fault-matrix.ts';
import type { FailurePattern, Target, Workload } from '../core/model/target.ts';
import { inVariant, type Test, testOf, testsOf, type VariantName, variantOf } from '../core/test/test.ts';
import { sabotagesOf } from './clients/sabotage.ts';

/** The workloads and nemeses that scenarios refer to by name. */
export interface Registries {
  readonly workloads: Readonly<Record<string, Workload>>;
  readonly nemeses: Readonly<Record<string, Nemesis>>;
  /** That key of the config file. */
  readonly publicVariables?: readonly string[];
}

/** The exports of the module that worker threads import. */
export interface Registry extends Registries {
  readonly targets: Readonly<Record<string, Target>>;
}

export interface TestNames {
  readonly target: string;
  readonly pattern: string;
  readonly test: string;
  readonly variant: VariantName;
}

export interface NamedTest {
  readonly target: Target;
  readonly pattern: FailurePattern;
  readonly test: Test;
}

export const namesOf = ({ target, pattern, test }: NamedTest): TestNames => ({
  target: target.name,
  pattern: pattern.id,
  test: test.name,
  variant: variantOf(test),
});

/** The tests that can be named: the pattern's own, and those that `--sabotage` adds. */
export const allTestsOf = (pattern: FailurePattern): readonly Test[] => [
  ...testsOf(pattern),
  ...sabotagesOf(pattern).map((flaw) => testOf(flaw)),
];

/** Returns undefined if the target, the pattern or the test is unknown. The oldest histories name no variant. */
export function findTest({ targets }: Registry, names: Lineage): NamedTest | undefined {
  const target = targets[names.target];
  const pattern = target && patternsOf(target).find(({ id }) => id === names.pattern);
  const test = pattern && allTestsOf(pattern).find(({ name }) => name === names.test);
  return target && pattern && test && { target, pattern, test: inVariant(test, names.variant ?? 'flawed') };
}
