/** What both worlds say of the files outside a node's `dataFolder`, which the faults of its disk do not reach. */
import { serviceOf } from '#harness/core/faults/topology';
import type { Target } from '#harness/core/model/target';
import type { NodeId, VariantSettings } from '#harness/core/model/types';

/** Runtimes and servers read these at a start, but only to reuse a cache or to look for another instance of themselves. */
const bookkeeping =
  /\.pid$|^(\/var)?\/run\/.*\.lock$|(\/\.s\.PGSQL\.\d+|\.sock)\.lock$|\/__pycache__(\/|$)|^\/tmp\/(hsperfdata_|node-compile-cache)/;

/** A store may have a file for each key. */
export const maxNamedFiles = 3;

export const isPath = (ignored: string): boolean => ignored.startsWith('/');

/** The files and folders that hold no data, according to `ignore` in `programs`. */
export function ignoredPathsOf(node: NodeId, { system }: Pick<Target, 'system'>, variant: VariantSettings): string[] {
  const programs = system?.programs?.(variant) ?? {};
  return (programs[node] ?? programs[serviceOf(node)])?.ignore?.filter(isPath) ?? [];
}

export const mayHoldData = (path: string, ignored: readonly string[]): boolean =>
  !bookkeeping.test(path) && !ignored.some((folder) => `${path}/`.startsWith(folder.replace(/\/*$/, '/')));

/** What is known of a file after the restart that follows a fault. Containers cannot always tell in which order things happened. */
const uses = {
  read: 'was read after a restart',
  'read-and-changed': 'was both read and changed after a restart',
  unknown: 'was changed (its file system does not record reads)',
};

export type FileUse = keyof typeof uses;

/** Numbers and hexadecimal IDs become `*`, so that the text is the same in every run. */
export const outsideCaveat = (path: string, use: FileUse = 'read'): string =>
  `disk faults did not reach \`${path.replace(/[\da-f]{8}[\da-f-]*(?<!-)|\d+/g, '*')}\`, which is outside the \`dataFolder\` and ${uses[use]} (if it holds no data, list it under \`ignore\` in \`programs\`)`;
