/** The optional operation `watch` of a store. One call is one operation of the history, whose output is all that it has received. */
import { z } from 'zod';
import type { ContractCall } from '../client.ts';
import type { FunctionRule } from '../definition.ts';

/** A change that a watch has received. */
export interface WatchEvent<Value = number> {
  readonly key: string;
  /** Null if the key was deleted. */
  readonly value: Value | null;
  /** A whole number that grows with each change of the store, such as a revision, and is below 2^53. The changes of one request may share it. */
  readonly version: number | string;
}

/** The argument of `watch`. Its `input` is the first version to deliver, or null for the changes from now on. */
export interface WatchCall<Value = number> extends ContractCall<number | null> {
  /** Hands over events as they arrive. Those of one version must come in one call. */
  emit(events: readonly WatchEvent<Value>[]): void;
  /** Aborted when the watch is closed. */
  readonly signal: AbortSignal;
}

const version = z.union([z.int(), z.string().regex(/^\d+$/).transform(Number).pipe(z.int())]);

/** @param value checks and converts the value of an event, as for `read` */
export const watchRule = (value: z.ZodType = z.number()): FunctionRule => ({
  isOptional: true,
  isRead: true,
  isStream: true,
  returns: z
    .array(z.object({ key: z.string(), value: value.nullable(), version }))
    .describe(
      'events of the form `{ key, value, version }`, with the value null for a deletion, and a version below 2^53',
    ),
});
