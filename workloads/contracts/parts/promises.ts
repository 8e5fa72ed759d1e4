/** The kinds of promise that several contracts have, and how a user's promises are read. */

import { z } from 'zod';
import { type DurationText, parseDuration } from '#harness/core/util/duration';
import { hashLabel } from '#harness/core/util/random';
import { mistake, preview } from '#harness/service/mistakes';
import { type ContractDefinition, needsPromise } from './definition.ts';

/**
 * The promises as a user writes them, with the doc comments of their schemas. `Fields` must be the type of a plain object: the
 * compiler leaves the comments out of the declaration of a `z.object`, and editors would have none to show.
 */
export type Stated<Fields> = {
  readonly [Name in keyof Fields as Fields[Name] extends z.ZodOptional ? never : Name]: InputOf<Fields[Name]>;
} & {
  readonly [Name in keyof Fields as Fields[Name] extends z.ZodOptional ? Name : never]?: InputOf<Fields[Name]>;
};

type InputOf<Field> = DeepReadonly<Exclude<z.input<Field>, undefined>>;

type DeepReadonly<Value> = Value extends RegExp ? Value : { readonly [Key in keyof Value]: DeepReadonly<Value[Key]> };

/** Only text: a bare number could be meant as seconds, milliseconds or nanoseconds. The title is its type in the reference. */
const parsedDuration = z
  .custom<DurationText>((value) => typeof value === 'string')
  .meta({ title: 'DurationText' })
  .transform(parseDuration);

export const duration = parsedDuration
  .pipe(z.number().positive())
  .describe("a duration with a unit, such as '2s' (ms, s, m, h or d)");

export const durationOrZero = parsedDuration.pipe(z.number().nonnegative());

export const count = z.int().positive().describe('a whole number above 0');

export const flag = z.boolean().describe('true or false');

export const oneOf = <const Values extends readonly [string, ...string[]]>(...values: Values) =>
  z.enum(values).describe(`one of ${values.map((value) => `'${value}'`).join(', ')}`);

/** What acknowledged data survives if it happens to all nodes at once: nothing, `kill -9`, or also a power loss. */
export type Survives = z.output<typeof survives>;

export const survives = oneOf('nothing', 'kill', 'power-loss');

export const survivesKill = needsPromise<{ readonly survives: Survives }>('survives', 'kill', 'power-loss');
export const survivesPowerLoss = needsPromise<{ readonly survives: Survives }>('survives', 'power-loss');

// A spread also loses its comments, so the options of a contract extend `WithDisk` before `Stated`.
export const diskPromises = {
  /** A node starts without help after a power loss in the middle of a write. Without this promise, it may refuse to work on such a file. */
  repairsTornWrites: flag.optional(),
};

/** The promise that all contracts with data on disk share. */
export interface WithDisk extends Stated<typeof diskPromises> {}

/** See `PatternOfContract.promiseHashes`. */
export const hashesOf = (promises: object): string[] =>
  Object.entries(promises)
    .filter(([, value]) => value !== undefined)
    .map((promise) => hashLabel(0, JSON.stringify(promise)).toString(16));

/** @throws HarnessError that names the first promise that is missing or invalid */
export function readPromises<Promises>(
  owner: string,
  promises: ContractDefinition<Promises>['promises'],
  given: Readonly<Record<string, unknown>>,
): Promises {
  const result = promises.safeParse(given);
  if (result.success) return result.data;
  const name = String(result.error.issues[0]?.path[0]);
  const field = promises.shape[name];
  const { description } = field instanceof z.ZodOptional ? (field.unwrap() as z.ZodType) : (field ?? {});
  throw mistake(
    given[name] === undefined
      ? `${owner} needs the promise \`${name}\`.`
      : `${owner} has ${preview(given[name])} as \`${name}\`.`,
    `Give ${field?.description ?? description}.`,
  );
}

export const worstCrash = (survives: Survives): string => (survives === 'power-loss' ? 'power' : 'kill');

export const durationOrNone = z
  .union([z.literal('none').transform(() => 0), duration])
  .describe("'none', or a duration with a unit, such as '2s'");

export const nodeNames = z.array(z.string()).min(1).describe("a list of nodes or services, such as ['worker']");

/** The options with these names that the user has given, for a report. */
export const asWritten = (options: object, names: readonly string[]): Readonly<Record<string, unknown>> =>
  Object.fromEntries(
    Object.entries(options).filter(
      ([name, value]) => names.includes(name) && value !== undefined && typeof value !== 'function',
    ),
  );
