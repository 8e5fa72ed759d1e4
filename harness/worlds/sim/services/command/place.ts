import { resolve } from 'node:path';
import type { ModuleFiles } from '../../node/loader/packages.ts';
import type { NodeCommand } from '../../node/options.ts';
import type { ScriptLine } from '../../programs/script.ts';
import type { Variables } from './syntax.ts';

/** Where a command starts. */
export interface Place {
  readonly files: ModuleFiles;
  /** The names in a folder of the image. */
  list(folder: string): readonly string[];
  readonly cwd: string;
  readonly env: Variables;
  /** Receives the folders of `mkdir`. They exist from the start. */
  readonly folders: string[];
  /** The number of scripts that have led here. */
  readonly depth: number;
}

export type Steps = readonly ScriptLine<NodeCommand>[];

/** Turns the words of a command into steps. @throws HarnessError if it cannot be simulated */
export type Interpreter = (words: readonly string[], place: Place) => Steps;

export const pathIn = ({ cwd }: Place, path: string): string => resolve(cwd, path);
