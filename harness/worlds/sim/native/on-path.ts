/** Finds programs of this machine. */
import { resolve } from 'node:path';
import which from 'which';

/** All executables that a shell could mean by `name`. */
export const onPath = (name: string): string[] =>
  (which.sync(name, { all: true, nothrow: true }) ?? []).map((path) => resolve(path));
