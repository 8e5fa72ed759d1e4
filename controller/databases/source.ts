/** Where the containers of the databases come from. */

import { basename, dirname } from 'node:path';
import { mapValues } from 'es-toolkit';
import type { SystemContainer } from '../../harness/core/model/target.ts';
import { defined } from '../../harness/core/util/defined.ts';
import type { Stack } from '../../harness/databases/survey/stack.ts';
import { containersOf } from '../../harness/worlds/common/helpers.ts';
import { composeFile } from '../../harness/worlds/compose/compose-file.ts';
import type { ComposeFiles } from '../../harness/worlds/compose/find-files.ts';
import { defaultDataFolder } from '../../harness/worlds/docker/storage/mounts.ts';
import type { Target } from '../../targets/catalogue/flaws.ts';
import { searchedSystems } from '../../targets/systems/searched.ts';
import { loadBuiltInTargets } from '../build-registry.ts';
import { containersOnImage } from '../running/against.ts';

/** Compose files with absolute paths, or a built-in system. */
export type Source = ComposeFiles | BuiltIn;

interface BuiltIn {
  readonly system: string;
  /** The value of `--nodes`. */
  readonly nodes: number | undefined;
}

/** @param images the value of `--image` */
export async function stackOf(source: Source, images: string | undefined): Promise<Stack> {
  const stack = 'system' in source ? await stackOfSystem(source) : stackOfFiles(source);
  return { ...stack, containers: containersOnImage(stack.containers, images) };
}

const stackOfFiles = ({ files, ...options }: ComposeFiles): Stack => ({
  name: basename(dirname(files[0] ?? '')),
  containers: composeFile(files, options).helpers([], {}),
});

async function stackOfSystem({ system: name, nodes }: BuiltIn): Promise<Stack> {
  const target = (await loadBuiltInTargets(true))[name] as Target;
  const searched = searchedSystems[name] ?? {};
  const containers = mapValues(
    containersOf(target, nodes ?? searched.nodes),
    (container): SystemContainer => ({
      ...(container.once !== true && { dataFolder: defaultDataFolder }),
      ...(searched.restarts === true && { restart: { on: 'failure' } }),
      ...container,
    }),
  );
  return { name, containers, ...defined({ image: target.system?.image, images: target.system?.images }) };
}
