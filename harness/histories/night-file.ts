/** The small file that `--nights` keeps of each suite. */
import { createHash, randomUUID } from 'node:crypto';
import { readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import type { SuiteResult } from '../core/model/finding.ts';
import type { Night } from '../core/nights/model.ts';
import { nightOf } from '../core/nights/night.ts';

export interface StoredNight extends Night {
  readonly pitchpoleNight: 1;
  /** Milliseconds since the epoch. */
  readonly at: number;
  /** The same for a result and its night's file, and if the same shards are merged again. */
  readonly fingerprint: string;
}

export const nightSuffix = '.night.json';

export const nightName = ({ id, fingerprint }: StoredNight): string => `${id}-${fingerprint}${nightSuffix}`;

export function storedNightOf(suite: SuiteResult, at: number): StoredNight {
  const night = nightOf(suite);
  // `--set` may hold a secret.
  const tests = night.tests.map((test) => ({ ...test, options: hashOf(test.options) }));
  // A result of 0.10.0 must keep the fingerprint that its night's file has.
  const identity = tests.map(({ passedSteps: _, ...test }) => test);
  return {
    pitchpoleNight: 1,
    at,
    fingerprint: hashOf([suite.baseSeed, suite.milliseconds, identity]),
    ...night,
    tests,
  };
}

const hashOf = (value: unknown): string => createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 8);

/** The rename is atomic, so a cancelled job leaves no partial night. */
export function writeNight(folder: string, night: StoredNight): void {
  const part = join(folder, `.${randomUUID()}.part`);
  writeFileSync(part, `${JSON.stringify(night)}\n`);
  renameSync(part, join(folder, nightName(night)));
}

/** Undefined if the file is damaged, or is another program's. */
export function readNight(file: string): StoredNight | undefined {
  try {
    return statSync(file).isFile() ? nightSchema.parse(JSON.parse(readFileSync(file, 'utf8'))) : undefined;
  } catch {
    return undefined;
  }
}

const text = z.string();
const number = z.number();
const failureSchema = z.object({
  anomaly: text,
  finding: text.optional(),
  point: text.optional(),
  checker: text.optional(),
  isApproximate: z.boolean().optional(),
  runs: number,
});
const testSchema = z.object({
  pattern: text,
  test: text,
  options: text,
  demands: z.array(text),
  checkers: z.array(text),
  runs: number,
  failures: z.array(failureSchema),
  passed: z.boolean(),
  passedParts: z.array(text),
  passedSteps: z.array(text).optional(),
  measurements: z.array(z.object({ name: text, value: number, unit: text, seed: number })),
});
const nightSchema = z.object({
  pitchpoleNight: z.literal(1),
  at: number,
  fingerprint: text,
  id: text,
  baseSeed: number,
  world: text,
  tests: z.array(testSchema),
});
