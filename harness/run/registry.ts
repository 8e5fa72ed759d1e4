/**
 * What names stand for. A pattern has functions, and a function neither crosses a thread nor stands in a file: tasks and
 * the headers of histories tell names, and whoever gets them looks here for what they mean.
 */
import type { Nemesis } from '../core/faults/cluster.ts';
import type { FailurePattern, Flaw, Target, Workload } from '../core/model/target.ts';
import { flawsOf } from './run-config.ts';
import { sabotagesOf } from './sabotage.ts';

/** What names in scenarios stand for. */
export interface Registries {
  readonly workloads: Readonly<Record<string, Workload>>;
  readonly nemeses: Readonly<Record<string, Nemesis>>;
}

/** What the module that a worker imports must export. */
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

/** Undefined where the registry lacks any of the three. */
export function findFlaw({ targets }: Registry, names: FlawNames): NamedFlaw | undefined {
  const target = targets[names.target];
  const pattern = target?.patterns.find(({ id }) => id === names.pattern);
  const all = pattern === undefined ? [] : [...flawsOf(pattern), ...sabotagesOf(pattern)];
  const flaw = all.find(({ name }) => name === names.flaw);
  return target === undefined || pattern === undefined || flaw === undefined ? undefined : { target, pattern, flaw };
}
