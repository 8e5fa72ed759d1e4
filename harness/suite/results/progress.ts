/**
 * Stores the progress of a simulated suite in `progress.json`, so that it can be resumed after Ctrl-C, a crash or a power
 * failure.
 *
 * Finished seeds are stored as intervals, because workers finish out of order. There are never more gaps than workers, so the
 * file does not grow with the number of seeds.
 */
import { existsSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import {
  decodeState,
  encodeState,
  type StoredState,
  type SuiteState,
  type TestState,
} from '../../core/codec/progress.ts';
import { HarnessError } from '../../core/util/errors.ts';
import { progressSchema } from '../../histories/result-schema.ts';
import type { Corpus } from '../search/corpus.ts';

export type Progress = SuiteState<Corpus>;
export type TestProgress = TestState<Corpus>;
export type Intervals = TestProgress['done'];

export const progressKey = (pattern: string, test: string): string => `${pattern} ${test}`;

/** The number of seeds in the intervals. */
export const lengthOf = (intervals: Intervals): number => intervals.reduce((sum, [from, to]) => sum + to - from, 0);

/** Adds an interval, which must not overlap the others. */
export function withInterval(intervals: Intervals, added: readonly [from: number, to: number]): Intervals {
  const merged: [number, number][] = [];
  for (const [from, to] of [...intervals, added].toSorted((a, b) => a[0] - b[0])) {
    const last = merged.at(-1);
    if (last?.[1] === from) last[1] = to;
    else merged.push([from, to]);
  }
  return merged;
}

/** The parts of `[begin, end)` that the intervals do not cover. */
export function gapsOf(intervals: Intervals, end: number, begin = 0): Intervals {
  const gaps: [number, number][] = [];
  let from = begin;
  for (const [start, stop] of intervals) {
    if (start > from) gaps.push([from, Math.min(start, end)]);
    from = stop;
  }
  if (from < end) gaps.push([from, end]);
  return gaps;
}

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
      writeFileSync(`${file}.part`, `${JSON.stringify(encodeState(progress))}\n`);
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
    return decodeState(progressSchema.parse(JSON.parse(readFileSync(file, 'utf8'))) as unknown as StoredState<Corpus>);
  } catch (cause) {
    throw new HarnessError({
      code: 'bad-input',
      message: `\`${file}\` cannot be read: ${cause instanceof z.ZodError ? `${cause.issues[0]?.path.join('.')}: ${cause.issues[0]?.message}` : (cause as Error).message}.`,
      hint: 'Run the patterns again.',
      cause,
    });
  }
}
