/**
 * Checks that a consumer starts at the last committed offset, even after a restart, and that every commit gets a
 * response in a fault-free run.
 */

import { breaches } from '../../../../checkers/lib/breaches.ts';
import type { Operation } from '../../../../harness/core/model/types.ts';

/** These faults can destroy the latest commits. */
const destructiveFaults = ['bit-flip', 'cut-short', 'wipe', 'disk-ignores-sync'];

const offsetsOf = ({ completion }: Operation) =>
  (completion.type === 'ok' ? completion.output : {}) as Readonly<Record<string, number>>;

const isBefore = ({ returnedAt = Number.POSITIVE_INFINITY }: Operation, other: Operation): boolean =>
  returnedAt < other.calledAt;

export const commits = breaches({
  name: 'commits',
  anomaly: 'lost-commit',
  what: 'consumer assignments',
  cases({ header, operations, faults }) {
    if (faults.some(({ nemesis }) => destructiveFaults.includes(nemesis))) return [];
    const all = operations.filter(({ action }) => action === 'commit');
    // The history does not record the offsets of an indeterminate commit, so any offset may be valid after it.
    const indeterminate = all.find(({ completion }) => completion.type === 'info');
    if (indeterminate !== undefined && faults.length === 0 && header.world === 'sim')
      return [
        {
          at: indeterminate.calledAt,
          operations: [indeterminate.index],
          breach: 'Lost commit: a commit got no response although no fault was injected.',
        },
      ];
    return operations
      .filter(
        (operation) =>
          operation.action === 'assign' && (indeterminate === undefined || isBefore(operation, indeterminate)),
      )
      .flatMap((assign) =>
        Object.entries(offsetsOf(assign)).map(([key, offset]) => {
          const possible = possibleOffsets(assign, key, all);
          const breach = `Lost commit: a consumer started ${key} at offset ${offset} (committed: ${possible.join(' or ')}).`;
          return {
            at: assign.calledAt,
            operations: [assign.index],
            breach: possible.includes(offset) ? undefined : breach,
          };
        }),
      );
  },
});

/** Returns the offsets of all commits that had started, except those that a later commit had certainly replaced. */
function possibleOffsets(assign: Operation, key: string, all: readonly Operation[]): number[] {
  const begun = all.filter((commit) => key in offsetsOf(commit) && !isBefore(assign, commit));
  const last = begun.findLast((commit) => isBefore(commit, assign));
  const offsets = begun
    .filter((commit) => last === undefined || !isBefore(commit, last))
    .map((commit) => offsetsOf(commit)[key] ?? 0);
  return last === undefined ? [0, ...offsets] : offsets;
}
