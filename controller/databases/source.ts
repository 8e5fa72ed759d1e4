/** Where the containers of the databases come from. */

import { basename, dirname } from 'node:path';
import { defined } from '../../harness/core/util/defined.ts';
import type { Stack } from '../../harness/databases/survey/stack.ts';
import { composeFile } from '../../harness/worlds/compose/compose-file.ts';
import type { ComposeFiles } from '../../harness/worlds/compose/find-files.ts';
import type { Target } from '../../targets/catalogue/flaws.ts';
import { loadBuiltInTargets } from '../build-registry.ts';

/** Compose files with absolute paths, or the name of a built-in system. */
export type Source = ComposeFiles | { readonly system: string };

export async function stackOf(source: Source): Promise<Stack> {
  if ('system' in source) return stackOfSystem((await loadBuiltInTargets(true))[source.system] as Target);
  const { files, ...options } = source;
  return { name: basename(dirname(files[0] ?? '')), containers: composeFile(files, options).helpers([], {}) };
}

function stackOfSystem({ name, system, reference, roles, defaultNodes }: Target): Stack {
  const nodes = Object.keys(roles(defaultNodes));
  const own = nodes.flatMap((node) => (system === undefined ? [] : [[node, system.container(node, nodes, reference)]]));
  const containers = { ...Object.fromEntries(own), ...system?.helpers?.(nodes, reference) };
  return { name, containers, ...defined({ image: system?.image, images: system?.images }) };
}
