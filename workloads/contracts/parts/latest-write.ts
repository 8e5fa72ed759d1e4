/** What a key may hold, given its `write` and `delete` operations. Concurrent ones may take effect in any order. */

import { precedes } from '#harness/core/history/precedes';
import type { History, Json, Nanos, Operation } from '#harness/core/model/types';
import { countWhile } from '#harness/core/util/sorted';
import { endOf, isOk } from './history.ts';
import { writesByKey } from './rows/reads.ts';

/** A value of a key. Null stands for no value. */
export interface Version {
  readonly value: Json;
  /** Undefined for the state before the first write. */
  readonly write: Operation | undefined;
  /** When it can have appeared at the earliest. */
  readonly from: Nanos;
  /** The first acknowledged write that certainly came later. */
  readonly replacedBy: Operation | undefined;
}

export const replacedAt = ({ replacedBy }: Version): Nanos => replacedBy?.returnedAt ?? Number.POSITIVE_INFINITY;

/** Returns a function that gives the versions of a key. */
export function versionsIn(history: History): (key: string | undefined) => readonly Version[] {
  const byKey = new Map([...writesByKey(history)].map(([key, own]) => [key, versionsOf(own)]));
  return (key = '') => byKey.get(key) ?? versionsOf([]);
}

function versionsOf(writes: readonly Operation[]): Version[] {
  // For each position, the write from there on that was acknowledged first.
  const firstAcknowledged = Array<Operation | undefined>(writes.length + 1).fill(undefined);
  for (const [position, write] of [...writes.entries()].reverse()) {
    const later = firstAcknowledged[position + 1];
    const isFirst = isOk(write) && (later === undefined || endOf(write) <= endOf(later));
    firstAcknowledged[position] = isFirst ? write : later;
  }
  return [
    { value: null, write: undefined, from: 0, replacedBy: firstAcknowledged[0] },
    ...writes.map((write) => ({
      value: write.input,
      write,
      from: write.calledAt,
      replacedBy: isOk(write) ? firstAcknowledged[countWhile(writes, (next) => !precedes(write, next))] : undefined,
    })),
  ];
}
