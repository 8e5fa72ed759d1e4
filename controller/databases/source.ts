/** Where the containers of the databases come from. */

import { basename, dirname } from 'node:path';
import { mapValues } from 'es-toolkit';
import { defined } from '../../harness/core/util/defined.ts';
import type { Stack } from '../../harness/databases/survey/stack.ts';
import { containersOf } from '../../harness/worlds/common/helpers.ts';
import { composeFile } from '../../harness/worlds/compose/compose-file.ts';
import type { ComposeFiles } from '../../harness/worlds/compose/find-files.ts';
import { defaultDataFolder } from '../../harness/worlds/docker/storage/mounts.ts';
import type { Target } from '../../targets/catalogue/flaws.ts';
import { searchedSystems } from '../../targets/systems/searched.ts';
import { loadBuiltInTargets } from '../build-registry.ts';

/** Compose files with absolute paths, or a built-in system. */
export type Source = ComposeFiles | BuiltIn;

interface BuiltIn {
  readonly system: string;
  /** The value of `--nodes`. */
  readonly nodes: number | undefined;
}

export async function stackOf(source: Source): Promise<Stack> {
  if ('system' in source) return stackOfSystem(source);
  const { files, ...options } = source;
  return { name: basename(dirname(files[0] ?? '')), containers: composeFile(files, options).helpers([], {}) };
}

async function stackOfSystem({ system: name, nodes = searchedSystems[name]?.nodes }: BuiltIn): Promise<Stack> {
  const target = (await loadBuiltInTargets(true))[name] as Target;
  const containers = mapValues(containersOf(target, nodes), (container) => ({
    ...(container.once !== true && { dataFolder: defaultDataFolder }),
    ...container,
  }));
  return { name, containers, ...defined({ image: target.system?.image, images: target.system?.images }) };
}
