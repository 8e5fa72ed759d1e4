/** Finds programs of this machine. */
import { accessSync, constants, existsSync } from 'node:fs';
import { delimiter, resolve } from 'node:path';

/** All executables that a shell could mean by `name`. */
export function onPath(name: string): string[] {
  const folders = name.includes('/') ? ['.'] : (process.env.PATH ?? '').split(delimiter);
  return folders.map((folder) => resolve(folder, name)).filter(isExecutable);
}

function isExecutable(path: string): boolean {
  if (!existsSync(path)) return false;
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
