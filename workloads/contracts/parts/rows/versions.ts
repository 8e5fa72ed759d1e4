/**
 * A read may return the version of its value, such as a revision. Replicas must agree on it: one that has applied an entry twice, or
 * skipped one, may differ in nothing else. This history fails with `diverged-replicas`:
 *
 *     n1  write k 1  ok
 *     n1  read k     1, version 7
 *     n2  read k     1, version 8
 *     n1  read k     1, version 7
 */
import { z } from 'zod';
import { breaches, type Case } from '#checkers/lib/breaches';
import { precedes } from '#harness/core/history/precedes';
import type { Json, Operation } from '#harness/core/model/types';
import { groupBy } from '#harness/core/util/groups';
import type { FunctionRule } from '../definition.ts';
import { endOf, isOk, successesOf } from '../history.ts';

/** The number under a key, or null if there is none. It may come with its version, such as a revision, on which replicas must agree. */
export type VersionedValue =
  number | { readonly value: number | null; readonly version: number | string } | null | undefined;

const withVersion = z.object({ value: z.number().nullable(), version: z.union([z.number(), z.string()]) });

export const versionedRead: FunctionRule = {
  isRead: true,
  returns: z
    .union([z.number().nullable(), withVersion])
    .describe('the number that was written, null, or `{ value, version }`'),
  completionOf(result) {
    if (typeof result !== 'object' || result === null) return { type: 'ok', output: result };
    const { value, version } = result as z.output<typeof withVersion>;
    // A replica may drop the marker of a deleted key, and its version with it.
    if (value === null) return { type: 'ok', output: null };
    return { type: 'ok', output: value, notes: { version } };
  },
};

const versionOf = ({ completion }: Operation): Json | undefined => completion.notes?.version;

export const sameVersions = breaches({
  name: 'versions',
  anomaly: 'diverged-replicas',
  what: 'values with a version',
  cases(history) {
    const reads = successesOf(history, 'read', 'readCopy').filter((read) => versionOf(read) !== undefined);
    if (reads.length === 0) return [];
    const updates = history.operations.filter(({ action }) => action === 'write');
    const writes = groupBy(updates, ({ key, input }) => `${key} ${input}`);
    return [...groupBy(reads, ({ key, completion }) => `${key} ${completion.output}`)].flatMap(([id, ofValue]) => {
      // A write that was repeated, or whose outcome is unknown, may have several versions.
      const [write, repeat] = writes.get(id) ?? [];
      if (write === undefined || repeat !== undefined || !isOk(write)) return [];
      const later = ofValue.filter((read) => precedes(write, read));
      return caseOf(write, later);
    });
  },
});

/** A version that only changes is no proof, since the service may store a value again. One that changes back is. */
function caseOf(write: Operation, reads: readonly Operation[]): Case {
  for (const [version, same] of groupBy(reads, versionOf)) {
    const [first] = same;
    const other = reads.find((read) => versionOf(read) !== version && precedes(first, read));
    const again = other && same.find((read) => precedes(other, read));
    if (other === undefined || again === undefined) continue;
    const versions = `${version} at ${first.node}, then ${versionOf(other)} at ${other.node}, and then ${version} at ${again.node}`;
    const breach = `Diverged replicas: ${write.key} = ${write.input} was written once, but had version ${versions}.`;
    return { at: endOf(again), operations: [write, first, other, again].map(({ index }) => index), breach };
  }
  return { at: write.calledAt, breach: undefined };
}
