/** The successful reads of an invariant in a history, and what its rules find in each. */
import type { Invocation, Json, Operation } from '../../core/model/types.ts';
import { restore } from '../json.ts';
import type { Breach, Invariant, ReadValue } from './invariant.ts';
import { pastOf } from './past.ts';

type Kind = 'always' | 'eventually' | 'sometimes';

/** A successful read, or the whole history for an invariant that reads nothing. */
export interface Reading extends ReadValue {
  /** Empty if the rule threw, so that the other reads are still checked. */
  breaches(kind: Kind): readonly Breach[];
  /** What `breaches` has caught so far. */
  readonly errors: readonly unknown[];
  /** Whether `eventually` would hold if the read had returned this value. */
  wouldHold(value: Json): boolean;
}

export const readOf = ({ name }: Invariant): Invocation => ({ action: name, input: null });

export function readingsOf(invariant: Invariant, operations: readonly Operation[]): readonly Reading[] {
  const reads = readsOf(invariant, operations);
  return reads.map((read) => readingOf(invariant, operations, read, reads[0]));
}

/** Whether polling can stop: the latest read satisfies the invariant, or the check throws, which the checker will report. */
export const isSettled = (invariant: Invariant, operations: readonly Operation[]): boolean =>
  latestOf(invariant, operations)?.breaches('eventually').length === 0;

/** Whether the latest read violates `always`, or makes its check throw. */
export function isViolated(invariant: Invariant, operations: readonly Operation[]): boolean {
  const latest = latestOf(invariant, operations);
  return latest !== undefined && latest.breaches('always').length + latest.errors.length > 0;
}

const readsOf = ({ name, read }: Invariant, operations: readonly Operation[]): readonly (Operation | undefined)[] =>
  read === undefined
    ? [undefined]
    : operations.filter(({ action, completion }) => action === name && completion.type === 'ok');

function latestOf(invariant: Invariant, operations: readonly Operation[]): Reading | undefined {
  const reads = readsOf(invariant, operations);
  return reads.length === 0 ? undefined : readingOf(invariant, operations, reads.at(-1), reads[0]);
}

function readingOf(invariant: Invariant, all: readonly Operation[], operation?: Operation, first?: Operation): Reading {
  const [value = null, initial = null] = [operation, first].map((read) => read && restore(read.completion));
  const errors: unknown[] = [];
  const found: Partial<Record<Kind, readonly Breach[]>> = {};
  const apply = (kind: Kind, to: Json): readonly Breach[] =>
    invariant[kind]?.(to, pastOf(all, operation), initial) ?? [];
  return {
    operation,
    value,
    errors,
    breaches(kind) {
      try {
        found[kind] ??= apply(kind, value);
      } catch (error) {
        errors.push(error);
      }
      return found[kind] ?? [];
    },
    wouldHold(other) {
      try {
        return apply('eventually', other).length === 0;
      } catch {
        return false;
      }
    },
  };
}
