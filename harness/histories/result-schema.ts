/** Validates `result.json` and `progress.json` before the codec reads them (`harness/core/codec`). */
import { z } from 'zod';

const status = z.enum(['reproduced', 'not-reproduced', 'regressed', 'unknown', 'crashed']);
const run = z.looseObject({
  seed: z.number(),
  valid: z.enum(['valid', 'unknown', 'invalid']),
  verdicts: z.array(z.looseObject({ checker: z.string(), summary: z.string() })),
  file: z.string().optional(),
  compressedFile: z.string().optional(),
  omittedFile: z.string().optional(),
});
const flaw = z.looseObject({ name: z.string(), about: z.string() });
export const suiteSchema = z.looseObject({
  id: z.string(),
  version: z.string(),
  world: z.enum(['sim', 'docker', 'process']),
  baseSeed: z.number(),
  findings: z.array(
    z.looseObject({
      pattern: z.looseObject({ id: z.string(), title: z.string(), flaws: z.array(flaw) }),
      target: z.string(),
      status,
      flaws: z.array(
        z.looseObject({ flaw, status, because: z.string(), flawed: run.optional(), fixed: run.optional() }),
      ),
    }),
  ),
});

const result = { tried: z.number(), operations: z.number(), faults: z.number() };
export const progressSchema = z.looseObject({
  version: z.string(),
  baseSeed: z.number(),
  seeds: z.number(),
  twins: z.enum(['both', 'flawed', 'fixed']),
  overrides: z.looseObject({}),
  breed: z.boolean().optional(),
  sabotage: z.boolean().optional(),
  shard: z.looseObject({ index: z.number(), of: z.number() }).optional(),
  patterns: z.array(z.string()),
  scenario: z.string().optional(),
  brief: z.array(z.string()).optional(),
  flaws: z.record(
    z.string(),
    z.looseObject({
      searched: z.looseObject({ kind: z.literal('search'), ...result }),
      acquitted: z.looseObject({ kind: z.literal('acquit'), ...result }),
      done: z.array(z.tuple([z.number(), z.number()])),
    }),
  ),
});
