/** Stores the latest result of `pitchpole mutate` for each target, such as `.pitchpole/runs/mutants/lock.json`. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import type { MutationResult } from './results.ts';

/** @param root The folder of all runs. */
const mutantsFolder = (root: string): string => join(root, 'mutants');

export function saveMutation(root: string, result: MutationResult): void {
  mkdirSync(mutantsFolder(root), { recursive: true });
  writeFileSync(mutationFile(root, result.target), `${JSON.stringify(result, null, 1)}\n`);
}

/** Reads the results of the targets that have one. */
export const readMutations = (root: string, targets: readonly string[]): readonly MutationResult[] =>
  targets.flatMap((target) => {
    try {
      return [schema.parse(JSON.parse(readFileSync(mutationFile(root, target), 'utf8'))) as unknown as MutationResult];
    } catch {
      // The file is missing or from another version. It is optional, so it is skipped.
      return [];
    }
  });

export const mutationFile = (root: string, target: string): string =>
  join(mutantsFolder(root), `${encodeURIComponent(target)}.json`);

const place = z.looseObject({ line: z.number(), column: z.number() });
const mutant = z.looseObject({
  file: z.string(),
  place,
  kind: z.string(),
  status: z.string(),
  runs: z.number(),
  differed: z.number(),
  before: z.array(z.string()),
  after: z.array(z.string()),
});
const schema = z.looseObject({
  pitchpole: z.string(),
  target: z.string(),
  baseSeed: z.number(),
  milliseconds: z.number(),
  files: z.array(z.string()),
  mutants: z.array(mutant),
});
