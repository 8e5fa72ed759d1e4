/** What both worlds say of the files outside a node's `dataFolder`, which the faults of its disk do not reach. */
import { serviceOf } from '#harness/core/faults/topology';
import type { NodeId, VariantSettings } from '#harness/core/model/types';
import type { WorldOptions } from '#harness/core/model/world';

/** Runtimes and servers read these at a start, but only to reuse a cache or to look for another instance of themselves. */
const bookkeeping = /\.pid$|^(\/var)?\/run\/.*\.lock$|\/__pycache__(\/|$)|^\/tmp\/(hsperfdata_|node-compile-cache)/;

/** A store may have a file for each key. */
export const maxNamedFiles = 3;

/** Returns a test for the files of a node that may hold its data. `ignore` in `programs` can list files and folders that do not. */
export function mayHoldDataOf(
  node: NodeId,
  { target, variant }: { readonly target: Pick<WorldOptions['target'], 'system'>; readonly variant: VariantSettings },
): (path: string) => boolean {
  const programs = target.system?.programs?.(variant) ?? {};
  const { ignore = [] } = programs[node] ?? programs[serviceOf(node)] ?? {};
  const folders = ignore.filter(isPath).map((path) => path.replace(/\/*$/, '/'));
  return (path) => !bookkeeping.test(path) && !folders.some((folder) => `${path}/`.startsWith(folder));
}

export const isPath = (ignored: string): boolean => ignored.startsWith('/');

/** Numbers and hexadecimal IDs become `*`, so that the text is the same in every run. */
export const outsideCaveat = (path: string): string =>
  `disk faults did not reach \`${path.replace(/[\da-f]{8}[\da-f-]*(?<!-)|\d+/g, '*')}\`, which is outside the \`dataFolder\` and was read after a restart`;
