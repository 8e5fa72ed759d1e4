/** Adds the hooks that the user has named under `maintain` to what a contract tells the search. */

import type { StepControls } from '../../harness/core/model/steps.ts';
import type { NodeId } from '../../harness/core/model/types.ts';
import type { Tolerance } from '../../harness/core/search/tolerances.ts';
import type { RandomHook } from './background.ts';
import type { Generation } from './generation.ts';

export interface SearchControls extends StepControls {
  /** The actions of those hooks, such as `maintain.defragment`. Default: none. */
  readonly maintenance?: readonly string[];
  /** The nodes that take them. Default: the client nodes. */
  readonly maintained?: readonly NodeId[];
  /** What the service lists under that key. Default: nothing. */
  readonly tolerates?: readonly Tolerance[];
}

/** Each is then called in the background, by steps, and while a crash site is waited for. */
export function withMaintenance(controls: SearchControls, generation: Generation): Generation {
  const { clientNodes, maintained = clientNodes, random, hook } = controls;
  const { hooks, crashes, replicas } = generation;
  // `consensus` lists a single function itself.
  const maintenance = controls.maintenance?.filter((action) => !replicas?.hooks?.includes(action)) ?? [];
  if (maintenance.length === 0) return generation;
  const callOf =
    (action: string, target = ''): RandomHook =>
    () =>
      hook({ action, input: null, node: maintained.includes(target) ? (target as NodeId) : random.pick(maintained) });
  return {
    ...generation,
    hooks: [...hooks, ...maintenance.map((action) => callOf(action))],
    crashes: {
      ...crashes,
      hooksAt: (target) => ({
        ...crashes.hooksAt?.(target),
        ...Object.fromEntries(maintenance.map((action) => [action, callOf(action, target)])),
      }),
    },
    replicas: replicas && { ...replicas, hooks: [...(replicas.hooks ?? []), ...maintenance] },
  };
}
