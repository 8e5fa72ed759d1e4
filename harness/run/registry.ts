/**
 * Resolves names to targets, workloads and nemeses. Patterns contain functions, which cannot be sent to a thread or stored in
 * a file, so tasks and history headers refer to them by name.
 */
import type { Nemesis } from '../core/faults/cluster.ts';
import type { Pattern, Target, Workload } from '../core/model/target.ts';
import type { Test } from '../core/test/test.ts';
import { defined } from '../core/util/defined.ts';

/** The workloads and nemeses that scenarios refer to by name. */
export interface Registries {
  readonly workloads: Readonly<Record<string, Workload>>;
  readonly nemeses: Readonly<Record<string, Nemesis>>;
  /** That key of the config file. */
  readonly publicVariables?: readonly string[];
  /** The other variables that the config file reads. */
  readonly privateVariables?: readonly string[];
}

export interface TestNames {
  readonly target: string;
  readonly pattern: string;
  readonly test: string;
  /** See `Test.label`. */
  readonly label?: string;
}

export interface NamedTest {
  readonly target: Target;
  readonly pattern: Pattern;
  readonly test: Test;
}

export const namesOf = ({ target, pattern, test }: NamedTest): TestNames => ({
  target: target.name,
  pattern: pattern.id,
  test: test.name,
  ...defined({ label: test.label }),
});
