import type { Dirent } from 'node:fs';
import type { NodeProcess } from '../process.ts';
import { type GivenOptions, optionsOf, pathText } from './arguments.ts';
import { Dir } from './dir.ts';
import { fileOperations } from './file-operations.ts';
import { FileSystem } from './file-system.ts';
import { attributeOperations, pathOperations, readdir } from './path-operations.ts';
import type { Operation } from './steps.ts';

export interface ProcessFiles {
  readonly files: FileSystem;
  /** Every simulated function, by the name of its callback form. */
  readonly operations: Readonly<Record<string, Operation>>;
}

/** What to do instead of calling a function that is not simulated. */
export const refusalAdvice = 'Avoid this call, or run this test in containers.';

const filesByProcess = new WeakMap<NodeProcess, ProcessFiles>();

/** `node:fs` and `node:fs/promises` share a process's file descriptors. */
export function filesOf(owner: NodeProcess): ProcessFiles {
  const known = filesByProcess.get(owner);
  if (known !== undefined) return known;
  const files = new FileSystem(owner);
  const opendir = (path: unknown, options: GivenOptions): Dir => {
    const entries = readdir(files, 'opendir', path, { ...optionsOf(options), withFileTypes: true });
    return new Dir(files, pathText(path), entries as Dirent[]);
  };
  const operations = { ...fileOperations(files), ...pathOperations(files), ...attributeOperations(files), opendir };
  filesByProcess.set(owner, { files, operations });
  return { files, operations };
}
