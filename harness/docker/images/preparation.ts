/** What has to be there before a run makes anything: the images of all its containers, and nothing that dead runs have left. */
import type { NodeId } from '../../core/model/types.ts';
import type { WorldOptions } from '../../core/model/world.ts';
import type { Engine } from '../engine/engine.ts';
import { sweep } from '../engine/sweep.ts';
import { type Helpers, helpersOf } from '../nodes/helpers.ts';
import { baseImage, foreignImage, recipesOf, targetImage } from './images.ts';

export interface Preparation {
  /** Reference of the image on which the fault agent runs. */
  readonly base: string;
  /** Reference of the image that a container's setting names. */
  imageOf(name: string): string;
  readonly helpers: Helpers;
  /** Nodes, and after them helpers. */
  readonly all: readonly NodeId[];
  /** Whether no client asks it, as a database behind a service. */
  isBehind(id: NodeId): boolean;
}

/** How long a run waits for what others left. */
const strangersLimitMs = 3000;

export async function prepare(
  engine: Engine,
  { target, variant, roles }: Pick<WorldOptions, 'target' | 'variant' | 'roles'>,
  progress: ((text: string) => void) | undefined,
): Promise<Preparation> {
  const { system, clientRole } = target;
  const making = { engine, progress };
  const base = await baseImage(making);
  const ids = Object.keys(roles);
  const helpers = helpersOf(target, ids, variant);
  const systems = ids.flatMap((id) => system?.container(id, ids, variant) ?? []);
  const references = new Map<string, string>();
  for (const name of new Set([...systems, ...Object.values(helpers)].map((setting) => setting.image))) {
    const recipe = recipesOf(system).find((one) => one.name === name);
    references.set(name, await (recipe === undefined ? foreignImage(name, making) : targetImage(recipe, making)));
  }
  for (const { run, stuck } of await sweep(engine, strangersLimitMs)) {
    const told = `something of the dead run ${run} stays: \`pitchpole doctor --clean\` says why`;
    if (stuck !== undefined) progress?.(told);
  }
  return {
    base,
    // Our own nodes run on the base.
    imageOf: (name) => references.get(name) ?? base,
    helpers,
    all: [...ids, ...Object.keys(helpers)],
    isBehind: (id) => id in helpers || (system !== undefined && clientRole !== undefined && roles[id] !== clientRole),
  };
}
