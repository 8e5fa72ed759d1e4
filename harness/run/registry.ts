/**
 * Resolves names to targets, workloads and nemeses. Patterns contain functions, which cannot be sent to a thread or stored in
 * a file, so tasks and history headers refer to them by name.
 */
import type { Nemesis } from '../core/faults/cluster.ts';
import { patternsOf } from '../core/matrix/fault-matrix.ts';
import type { FailurePattern, Flaw, Target, Workload } from '../core/model/target.ts';
import { flawsOf } from './run-config.ts';
import { sabotagesOf } from './sabotage.ts';

/** The workloads and nemeses that scenarios refer to by name. */
export interface Registries {
  readonly workloads: Readonly<Record<string, Workload>>;
  readonly nemeses: Readonly<Record<string, Nemesis>>;
}

/** The exports of the module that worker threads import. */
export interface Registry extends Registries {
  readonly targets: Readonly<Record<string, Target>>;
}

export interface FlawNames {
  readonly target: string;
  readonly pattern?: string;
  readonly flaw?: string;
}

export interface NamedFlaw {
  readonly target: Target;
  readonly pattern: FailurePattern;
  readonly flaw: Flaw;
}

/** Returns undefined if the target, the pattern or the flaw is unknown. */
export function findFlaw({ targets }: Registry, names: FlawNames): NamedFlaw | undefined {
  const target = targets[names.target];
  const pattern = target && patternsOf(target).find(({ id }) => id === names.pattern);
  const all = pattern === undefined ? [] : [...flawsOf(pattern), ...sabotagesOf(pattern)];
  const flaw = all.find(({ name }) => name === names.flaw);
  return target === undefined || pattern === undefined || flaw === undefined ? undefined : { target, pattern, flaw };
}
