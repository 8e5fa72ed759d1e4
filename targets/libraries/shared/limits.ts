/** What libraries that limit calls at a time have in common: the settings, and what our own bulkhead goes through. */
import type { Control, Scenario } from '../../../harness/core/model/target.ts';
import { withinCapacity } from './capacity.ts';
import { dependencySettings } from './nodes.ts';
import { hangingDependency } from './scenarios.ts';

export const reference = {
  ...dependencySettings,
  /** Calls at a time of one caller to one dependency. */
  capacity: 10,
  callTimeoutMs: 250,
} as const;

export const hanging: Scenario = {
  ...hangingDependency,
  rate: 120,
  checkers: [...hangingDependency.checkers, withinCapacity(reference.capacity)],
};

export const asOurs: Control = {
  name: 'hanging-dependency',
  about: 'what our own bulkhead goes through: one dependency of several hangs',
  scenario: hanging,
};

/** One limiter for each dependency. */
export function perDependency<T>(create: () => T): (to: string) => T {
  const all = new Map<string, T>();
  return (to) => {
    const known = all.get(to) ?? create();
    all.set(to, known);
    return known;
  };
}
