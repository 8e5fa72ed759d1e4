/** Resolves a path as path_resolution(7) describes. Neither `..` nor a link leads above the container's root. */
import { dirname } from 'node:path';
import { Errno, isFolder } from '../abi.ts';

interface Walkable {
  readonly mode: number;
  readonly target?: string | undefined;
}

export interface Place<Found> {
  /** Without links. */
  readonly path: string;
  /** Undefined if only the last name does not exist. */
  readonly found: Found | undefined;
  /** The path ended in a slash. */
  readonly needsFolder: boolean;
}

const maxLinks = 40;
const maxNameLength = 255;

export const childOf = (folder: string, name: string): string => (folder === '/' ? `/${name}` : `${folder}/${name}`);

/** @throws Errno */
export function walk<Found extends Walkable>(
  find: (path: string) => Found | undefined,
  start: string,
  given: string,
  followsLast: boolean,
): Place<Found> {
  if (given === '') throw new Errno('ENOENT');
  const needsFolder = given.endsWith('/');
  const names = namesIn(given);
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
    const target = found?.target;
    if (target === undefined || (names.length === 0 && !followsLast && !needsFolder)) continue;
    if (++links > maxLinks) throw new Errno('ELOOP');
    names.unshift(...namesIn(target));
    path = target.startsWith('/') ? '/' : dirname(path);
    found = find(path);
  }
  if (needsFolder && found !== undefined && !isFolder(found)) throw new Errno('ENOTDIR');
  return { path, found, needsFolder };
}

const namesIn = (path: string): string[] => path.split('/').filter((name) => name !== '');
