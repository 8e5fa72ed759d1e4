import type { Json } from '#harness/core/model/types';
import type { Execution, Profile } from '../model.ts';

export const clock = Date.parse('2027-01-01T10:00:00Z');

export const profileWith = (...sequences: readonly string[]): Profile => ({
  ignored: new Map(),
  replaced: new Map(),
  varying: new Map(),
  sequences: new Set(sequences),
});

/** A run that changed the rows of each table from the first list to the second. */
export function changing(
  tables: Record<string, readonly [before: readonly Json[], after: readonly Json[]]>,
  where: 'stores' | 'providers' = 'stores',
): Execution {
  const changes = Object.entries(tables).flatMap(([table, versions]) =>
    versions.flatMap((rows, index) => rows.map((row) => ({ table, row, isNew: index === 1 }))),
  );
  const snapshot = {
    checkpoint: 'at once',
    stores: [],
    providers: [],
    views: [],
    answered: [],
    [where]: changes,
  } as const;
  return {
    keys: ['buy-100002'],
    clock,
    constants: new Map(),
    accepted: [true],
    operations: [],
    calls: [],
    snapshots: [snapshot],
  };
}
