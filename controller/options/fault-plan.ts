/**
 * Parses `--fault-plan`: the name of a preset, the path of a JSON file, or inline JSON.
 *
 *     --fault-plan moderate
 *     --fault-plan '[{"every": ["2s", "5s"], "of": {"nemesis": "partition", "lasts": "10%"}}]'
 *
 * A time is text with a unit or a share of the run. A bare number is nanoseconds, which is what `seconds(2)` returns in
 * a config file.
 */

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import type * as Zod from 'zod';
import { mapSpans, parseShare, resolveFaultPlan, type SpanInput } from '../../harness/core/model/inputs.ts';
import type { FaultPlan, Span } from '../../harness/core/model/target.ts';
import type { Nanos } from '../../harness/core/model/types.ts';
import { type Duration, parseDuration } from '../../harness/core/util/duration.ts';
import { errorMessage, HarnessError } from '../../harness/core/util/errors.ts';
import { nestingProblemOf } from '../../harness/core/util/input-limits.ts';
import { withNewlines } from '../../harness/histories/formats/decode.ts';
import { presets } from '../../nemeses/presets.ts';
import { suggestion } from './values.ts';

/** @throws HarnessError that names the invalid part. */
export function readFaultPlan(text: string, name: string): readonly FaultPlan[] {
  if (Object.hasOwn(presets, text)) return presets[text as keyof typeof presets];
  const source = /^\s*[[{]/.test(text) ? text.trim() : withNewlines(legacyHookDecode(readFile(text, name)));
  let value: unknown;
  try {
    value = JSON.parse(source);
  } catch (cause) {
    throw invalidPlan(`${name} is not JSON: ${errorMessage(cause).replace(/\s+/g, ' ')}.`);
  }
  const problem = nestingProblemOf(value);
  if (problem !== undefined) throw invalidPlan(`${name} ${problem}.`);
  const parsed = plansSchema().safeParse(Array.isArray(value) ? value : [value]);
  if (parsed.success) return parsed.data.map(resolveFaultPlan);
  const [issue] = parsed.error.issues;
  const path = issue?.path.join('.') ?? '';
  throw invalidPlan(`${name}${path === '' ? '' : ` at \`${path}\``}: ${issue?.message ?? 'not a fault plan'}.`);
}

/** The inverse of `readFaultPlan`. A preset is printed by name, because its JSON fills a screen. */
export function faultPlanText(plan: readonly FaultPlan[]): string {
  const json = JSON.stringify(plan.map((part) => mapSpans(part, withUnitIfShort)));
  const preset = Object.entries(presets).find(([, each]) => JSON.stringify(each) === json);
  return preset?.[0] ?? json;
}

/** A number this small was almost certainly meant as milliseconds or seconds. */
const isSuspiciouslyShort = (value: unknown): value is number => typeof value === 'number' && value > 0 && value < 1e6;

function withUnitIfShort(span: SpanInput): SpanInput {
  const convert = (end: Duration): Duration => (isSuspiciouslyShort(end) ? `${end / 1e6}ms` : end);
  if (Array.isArray(span)) return [convert(span[0]), convert(span[1])];
  return typeof span === 'number' ? convert(span) : span;
}

function readFile(path: string, name: string): Uint8Array {
  const presetNames = Object.keys(presets);
  try {
    return readFileSync(path);
  } catch (cause) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `${name}: \`${path}\` is neither a preset nor a readable file.`,
      hint: suggestion(path, presetNames, `Give a preset (${presetNames.join(', ')}), a JSON file or inline JSON.`),
      cause,
    });
  }
}

const invalidPlan = (message: string): HarnessError =>
  new HarnessError({
    code: 'bad-usage',
    message,
    hint: 'A fault looks like {"nemesis": "kill", "lasts": "1s"}. Combine faults with "at", "every", "during", "sequence", "parallel", "mix" and "swarm".',
  });

function parseTime(value: unknown): Nanos | undefined {
  if (typeof value === 'number') return value >= 0 ? value : undefined;
  return typeof value === 'string' ? parseDuration(value) : undefined;
}

/** Loads zod on first use, because every command imports this file and zod takes longer to load than Node.js to start. */
function plansSchema(): Zod.ZodType<FaultPlan[]> {
  const { z } = createRequire(import.meta.url)('zod') as typeof Zod;
  const sharesSchema = z.strictObject({ share: z.tuple([z.number().min(0), z.number().min(0)]) });

  // Not a union, because the error of a union does not say what is wrong.
  const span = z.unknown().transform((value, context): Span => {
    const reject = (message: string): never => {
      context.addIssue({ code: 'custom', message });
      return z.NEVER;
    };
    const shares = sharesSchema.safeParse(value);
    if (shares.success) return shares.data;
    const ends: readonly unknown[] = Array.isArray(value) ? value : [value, value];
    const short = ends.find(isSuspiciouslyShort);
    if (short !== undefined) {
      return reject(`${short} has no unit and would mean nanoseconds. Write "${short}ms" or "${short}s"`);
    }
    const [min, max] = ends.map(parseTime);
    const [minShare, maxShare] = ends.map(parseShare);
    if (ends.length === 2 && min !== undefined && max !== undefined) return Array.isArray(value) ? [min, max] : min;
    if (ends.length === 2 && minShare !== undefined && maxShare !== undefined) return { share: [minShare, maxShare] };
    return reject(
      `\`${JSON.stringify(value)}\` is not a time. Write "500ms", "2s", "10%" or a range such as ["1s", "2s"]`,
    );
  });

  const rule = z.strictObject({
    nemesis: z.string(),
    options: z.record(z.string(), z.json()).optional(),
    first: span.optional(),
    lasts: span,
    gap: span.optional(),
    times: z.int().min(1).optional(),
  });

  const planSchema: Zod.ZodType<FaultPlan> = z.lazy(() =>
    z.unknown().transform((value, context): FaultPlan => {
      const keys = typeof value === 'object' && value !== null ? Object.keys(value) : [];
      const kind = kinds.find(([key]) => keys.includes(key));
      if (kind === undefined) {
        context.addIssue({ code: 'custom', message: `expected one of ${kinds.map(([key]) => key).join(', ')}` });
        return z.NEVER;
      }
      const parsed = kind[1].safeParse(value);
      if (parsed.success) return parsed.data as FaultPlan;
      for (const issue of parsed.error.issues) {
        context.addIssue({ code: 'custom', message: issue.message, path: [...issue.path] });
      }
      return z.NEVER;
    }),
  );

  /** Each kind is recognized by its required key, so that errors refer to the kind that the user meant. */
  const kinds: readonly (readonly [key: string, schema: Zod.ZodType])[] = [
    ['nemesis', rule],
    ['at', z.strictObject({ at: span, of: planSchema })],
    ['every', z.strictObject({ every: span, of: planSchema, times: z.int().min(1).optional() })],
    ['sequence', z.strictObject({ sequence: z.array(planSchema) })],
    ['parallel', z.strictObject({ parallel: z.array(planSchema) })],
    ['mix', z.strictObject({ mix: z.array(z.tuple([z.number().positive(), planSchema])) })],
    ['during', z.strictObject({ during: z.tuple([span, span]), of: planSchema })],
    ['swarm', z.strictObject({ swarm: z.array(planSchema), keep: z.number().min(0).max(1).optional() })],
  ];
  return z.array(planSchema);
}
