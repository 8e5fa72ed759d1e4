import { dirname } from 'node:path';

export const isWithin = (path: string, parent: string): boolean =>
  path === parent || path.startsWith(parent === '/' ? '/' : `${parent}/`);

/** The folders that contain `path`, innermost first. */
export const ancestorsOf = (path: string): string[] =>
  path === dirname(path) ? [] : [dirname(path), ...ancestorsOf(dirname(path))];

/** The names in `folder` that lead to any of `paths`. */
export const namesToward = (paths: readonly string[], folder: string): string[] =>
  paths
    .filter((path) => path !== folder && isWithin(path, folder))
    .map((path) => path.slice(folder.length).split('/').find(Boolean) as string);
