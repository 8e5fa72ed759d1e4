/** Reads this machine's disk. A path that leads through a file, or through a folder that cannot be read, does not exist. */
import { closeSync, lstatSync, openSync, readdirSync, readSync, type Stats, statSync } from 'node:fs';

export function hostStats(path: string, followsLinks = true): Stats | undefined {
  try {
    return (followsLinks ? statSync : lstatSync)(path, { throwIfNoEntry: false });
  } catch {
    return undefined;
  }
}

export const isOnHost = (path: string): boolean => hostStats(path, false) !== undefined;

export const isHostFile = (path: string): boolean => hostStats(path)?.isFile() === true;

export function hostFileStartsWith(path: string, text: string): boolean {
  const [start, file] = [Buffer.alloc(text.length), openSync(path, 'r')];
  try {
    readSync(file, start);
    return start.toString('latin1') === text;
  } finally {
    closeSync(file);
  }
}

export function hostNames(folder: string): string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}
