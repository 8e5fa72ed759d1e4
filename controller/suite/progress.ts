/**
 * Stores the progress of a simulated suite in `progress.json`, so that it can be resumed after Ctrl-C, a crash or a power
 * failure.
 */

import { existsSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import type { Asked, Shard } from '../../harness/core/model/finding.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { progressSchema } from '../../harness/histories/result-schema.ts';
import { upgradeProgress } from '../../harness/histories/upgrade/progress.ts';
import type { TestProgress } from '../../targets/catalogue/job.ts';

/** The suite's options, and each test's results so far. */
export interface Progress extends Asked {
  /** Version of the file format. */
  readonly pitchpole: 2;
  readonly version: string;
  readonly baseSeed: number;
  readonly seeds: number;
  /** Whether the contracts were planned for the number of nodes in `--nodes`. */
  readonly isResized?: boolean;
  readonly sabotage?: boolean;
  readonly shard?: Shard;
  /** Pattern IDs, in the order in which they run. */
  readonly patterns: readonly string[];
  /** The value of `--scenario`. */
  readonly scenario?: string;
  /** The IDs of the patterns that are run briefly (`CatalogueJob.brief`). */
  readonly brief?: readonly string[];
  /** By `progressKey`. */
  readonly tests: Readonly<Record<string, TestProgress>>;
}

export const progressKey = (pattern: string, test: string): string => `${pattern} ${test}`;

const fileName = 'progress.json';
const saveIntervalMs = 1000;

export interface ProgressFile {
  /** Writes at most once a second, or immediately if `now` is set. */
  save(progress: Progress, now?: boolean): void;
  /** Called when the suite has finished. */
  remove(): void;
}

export function createProgressFile(folder: string): ProgressFile {
  const file = join(folder, fileName);
  let savedAt = Number.NEGATIVE_INFINITY;
  return {
    save(progress, now = false) {
      if (!now && performance.now() - savedAt < saveIntervalMs) return;
      savedAt = performance.now();
      // Write and rename, so that the file is complete whenever the process dies.
      writeFileSync(`${file}.part`, `${JSON.stringify(progress)}\n`);
      renameSync(`${file}.part`, file);
    },
    remove() {
      rmSync(file, { force: true });
    },
  };
}

/** The newest interrupted run under a root folder. */
export function latestStopped(root: string): string | undefined {
  if (!existsSync(root)) return undefined;
  return readdirSync(root)
    .filter((name) => existsSync(join(root, name, fileName)))
    .sort()
    .at(-1);
}

/** @throws HarnessError `bad-input` if the folder has no readable progress file. */
export function readProgress(folder: string): Progress {
  const file = join(folder, fileName);
  if (!existsSync(file)) {
    throw new HarnessError({
      code: 'bad-input',
      message: `\`${folder}\` cannot be resumed: it has no \`${fileName}\`.`,
      hint: 'Only interrupted simulator runs can be resumed.',
    });
  }
  try {
    return progressSchema.parse(upgradeProgress(JSON.parse(readFileSync(file, 'utf8')))) as unknown as Progress;
  } catch (cause) {
    throw new HarnessError({
      code: 'bad-input',
      message: `\`${file}\` cannot be read: ${cause instanceof z.ZodError ? `${cause.issues[0]?.path.join('.')}: ${cause.issues[0]?.message}` : (cause as Error).message}.`,
      hint: 'Run the patterns again.',
      cause,
    });
  }
}
