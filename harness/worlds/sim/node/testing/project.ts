/** Temporary projects for the tests of simulated Node.js processes. */
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { type Bed, createBed } from '../../programs/testing/bed.ts';
import type { NodeProgramOptions } from '../options.ts';
import { nodeProgram } from '../program.ts';

/** File contents by path. An object is written as JSON. The first file is the entry. */
export type Files = Readonly<Record<string, string | object>>;

export function writeProject(files: Files): { root: string; entry: string } {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'pitchpole-project-')));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), typeof content === 'string' ? content : JSON.stringify(content));
  }
  return { root, entry: Object.keys(files)[0] as string };
}

export async function withBed<T>(use: (bed: Bed) => Promise<T>, seed = 1): Promise<T> {
  const bed = createBed({ seed });
  try {
    return await use(bed);
  } finally {
    await bed.close();
  }
}

/** Runs a project as the node `api` until it exits. */
export const runProject = (files: Files, options: Partial<NodeProgramOptions> = {}, seed = 1) =>
  withBed(async (bed) => {
    bed.add('api', nodeProgram({ ...writeProject(files), ...options }));
    await bed.runUntil(() => bed.exits.length > 0);
    return {
      status: bed.exits[0]?.status,
      lines: bed.printed(),
      ...(bed.substitutions.size > 0 && { substitutions: [...bed.substitutions] }),
    };
  }, seed);
