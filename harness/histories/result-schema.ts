/** Validates `result.json` and `progress.json`. */

import { z } from 'zod';
import { outcomes } from '../core/test/outcome.ts';

export const run = z.looseObject({
  seed: z.number(),
  valid: z.enum(['valid', 'unknown', 'invalid']),
  verdicts: z.array(z.looseObject({ checker: z.string(), summary: z.string() })),
  file: z.string().optional(),
  compressedFile: z.string().optional(),
  omittedFile: z.string().optional(),
});
export const test = z.looseObject({ name: z.string(), about: z.string() });
export const pattern = z.looseObject({ id: z.string(), title: z.string() });
export const suite = z.looseObject({
  id: z.string(),
  version: z.string(),
  world: z.enum(['sim', 'docker', 'process']),
  baseSeed: z.number(),
});

const outcome = z.enum(outcomes);
const tests = z.array(z.looseObject({ test, outcome, because: z.string(), shown: run.optional() }));
export const resultSchema = suite.extend({
  pitchpole: z.literal(2),
  findings: z.array(z.looseObject({ pattern, target: z.string(), outcome, tests })),
});

export const progressSchema = z.looseObject({
  pitchpole: z.literal(2),
  version: z.string(),
  baseSeed: z.number(),
  seeds: z.number(),
  only: z.string().optional(),
  overrides: z.looseObject({}),
  guided: z.boolean(),
  sabotage: z.boolean().optional(),
  shard: z.looseObject({ index: z.number(), of: z.number() }).optional(),
  patterns: z.array(z.string()),
  scenario: z.string().optional(),
  brief: z.array(z.string()).optional(),
  tests: z.record(
    z.string(),
    z.looseObject({
      verified: z.looseObject({ tried: z.number(), operations: z.number(), faults: z.number() }),
      done: z.array(z.tuple([z.number(), z.number()])),
    }),
  ),
});
