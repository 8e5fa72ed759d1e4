/** The kinds of promise that several contracts have, and how a user's promises are read. */
import { z } from 'zod';
import { parseDuration } from '../../../harness/core/util/duration.ts';
import { mistake, preview } from '../../../harness/service/mistakes.ts';
import { type ContractDefinition, needsPromise } from './definition.ts';

/** Only text: a bare number could be meant as seconds, milliseconds or nanoseconds. */
export const duration = z
  .string()
  .transform(parseDuration)
  .pipe(z.number().positive())
  .describe("a duration with a unit, such as '2s'");

export const count = z.int().positive().describe('a whole number above 0');

export const flag = z.boolean().describe('true or false');

export const oneOf = <const Values extends readonly [string, ...string[]]>(...values: Values) =>
  z.enum(values).describe(`one of ${values.map((value) => `'${value}'`).join(', ')}`);

/** What acknowledged data survives if it happens to all nodes at once: nothing, `kill -9`, or also a power loss. */
export type Survives = 'nothing' | 'kill' | 'power-loss';

export const survives = oneOf('nothing', 'kill', 'power-loss');

export const survivesKill = needsPromise<{ readonly survives: Survives }>('survives', 'kill', 'power-loss');
export const survivesPowerLoss = needsPromise<{ readonly survives: Survives }>('survives', 'power-loss');

/** The promise that all contracts with data on disk share. */
export interface WithDisk {
  /** A node starts without help after a power loss in the middle of a write. Without this promise, it may refuse to work on such a file. */
  readonly repairsTornWrites?: boolean;
}

export const diskPromises = { repairsTornWrites: flag.optional() };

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
