/** The files of a simulated process: the simulated disk, over a read-only view of the application's own files. */
import type { Factory } from '../process.ts';
import { createFs } from './callback-api.ts';
import { createFsPromises } from './promise-api.ts';

export const fileModules: Readonly<Record<string, Factory>> = {
  fs: createFs,
  'fs/promises': createFsPromises,
};
