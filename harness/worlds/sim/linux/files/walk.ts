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
  /** Set if the path ends in one of these, and so not in a name that could be removed or renamed. */
  readonly dots: '.' | '..' | undefined;
}

/**
 * Whether a link in the last name is followed. With false, it is if a slash comes after it. A call that changes the
 * name itself passes `never`, and checks `needsFolder` on its own.
 */
export type FollowsLast = boolean | 'never';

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
  followsLast: FollowsLast,
  onAbsent?: (path: string, rest: readonly string[]) => void,
): Place<Found> {
  if (given === '') throw new Errno('ENOENT');
  let needsFolder = given.endsWith('/');
  const names = namesIn(given);
  const last = names.at(-1);
  const dots = last === '.' || last === '..' ? last : undefined;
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
    if (found?.target === undefined) continue;
    if (names.length === 0 && (followsLast === 'never' || !(followsLast || needsFolder))) continue;
    if (++links > maxLinks) throw new Errno('ELOOP');
    const { target, referent } = found;
    needsFolder ||= names.length === 0 && target.endsWith('/');
    if (referent === undefined) {
      names.unshift(...namesIn(target));
      path = target.startsWith('/') ? '/' : dirname(path);
    }
    found = referent ?? find(path);
  }
  if (followsLast !== 'never' && needsFolder && found !== undefined && !isFolder(found)) throw new Errno('ENOTDIR');
  return { path, found, needsFolder, dots };
}

const namesIn = (path: string): string[] => path.split('/').filter((name) => name !== '');
