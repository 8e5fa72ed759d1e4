/** Resolves a path as path_resolution(7) describes. Neither `..` nor a link leads above the container's root. */
import { dirname } from 'node:path';
import { Errno, isFolder } from '../abi.ts';

interface Walkable<Found> {
  readonly mode: number;
  readonly target?: string | undefined;
  /** What a link leads to, if its target is no path. */
  readonly referent?: Found | undefined;
}

export interface Place<Found> {
  /** Without links. */
  readonly path: string;
  /** Undefined if only the last name does not exist. */
  readonly found: Found | undefined;
  /** The path ended in a slash. */
  readonly needsFolder: boolean;
  /** Set if the path does not end in the name of what it leads to. Such a path cannot remove or rename that. */
  readonly detour: '.' | '..' | 'link' | undefined;
}

const maxLinks = 40;
const maxNameLength = 255;

export const childOf = (folder: string, name: string): string => (folder === '/' ? `/${name}` : `${folder}/${name}`);

/**
 * @param onAbsent gets the first path that does not exist, and the names that were to follow it
 * @throws Errno
 */
export function walk<Found extends Walkable<Found>>(
  find: (path: string) => Found | undefined,
  start: string,
  given: string,
  followsLast: boolean,
  onAbsent?: (path: string, rest: readonly string[]) => void,
): Place<Found> {
  if (given === '') throw new Errno('ENOENT');
  const needsFolder = given.endsWith('/');
  const names = namesIn(given);
  const last = names.at(-1);
  let detour: Place<Found>['detour'] = last === '.' || last === '..' ? last : undefined;
  let path = given.startsWith('/') ? '/' : start;
  let found = find(path);
  let links = 0;
  for (let name = names.shift(); name !== undefined; name = names.shift()) {
    if (found === undefined) throw new Errno('ENOENT');
    if (!isFolder(found)) throw new Errno('ENOTDIR');
    if (Buffer.byteLength(name) > maxNameLength) throw new Errno('ENAMETOOLONG');
    if (name === '.') continue;
    path = name === '..' ? dirname(path) : childOf(path, name);
    found = find(path);
    if (found === undefined) onAbsent?.(path, names);
    if (found?.target === undefined || (names.length === 0 && !followsLast && !needsFolder)) continue;
    if (++links > maxLinks) throw new Errno('ELOOP');
    if (names.length === 0) detour ??= 'link';
    const { target, referent } = found;
    if (referent === undefined) {
      names.unshift(...namesIn(target));
      path = target.startsWith('/') ? '/' : dirname(path);
    }
    found = referent ?? find(path);
  }
  if (needsFolder && found !== undefined && !isFolder(found)) throw new Errno('ENOTDIR');
  return { path, found, needsFolder, detour };
}

const namesIn = (path: string): string[] => path.split('/').filter((name) => name !== '');
