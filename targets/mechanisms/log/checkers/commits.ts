/** A consumer begins where the last commit says, also after a restart; and without a fault every commit is answered. */

import { breaches } from '../../../../checkers/lib/breaches.ts';
import type { Operation } from '../../../../harness/core/model/types.ts';

/** These may take the last commits with them. */
const damages = ['bit-flip', 'cut-short', 'wipe', 'disk-ignores-sync'];

const offsetsOf = ({ completion }: Operation) =>
  (completion.type === 'ok' ? completion.output : {}) as Readonly<Record<string, number>>;

const isBefore = ({ returnedAt = Number.POSITIVE_INFINITY }: Operation, other: Operation): boolean =>
  returnedAt < other.calledAt;

export const commits = breaches({
  ...{ name: 'commits', anomaly: 'lost-commit', what: 'starts of consumers' },
  cases({ header, operations, faults }) {
    if (faults.some(({ nemesis }) => damages.includes(nemesis))) return [];
    const all = operations.filter(({ action }) => action === 'commit');
    // What it holds the history does not say, so from then on any offset may be right.
    const unanswered = all.find(({ completion }) => completion.type === 'info');
    if (unanswered !== undefined && faults.length === 0 && header.world === 'sim')
      return [
        {
          at: unanswered.calledAt,
          operations: [unanswered.index],
          breach: 'A commit was never answered, without any fault.',
        },
      ];
    return operations
      .filter((one) => one.action === 'assign' && (unanswered === undefined || isBefore(one, unanswered)))
      .flatMap((assign) =>
        Object.entries(offsetsOf(assign)).map(([key, offset]) => {
          const possible = possibleFor(assign, key, all);
          const breach = `A consumer began ${key} at offset ${offset}, and ${possible.join(' or ')} was committed.`;
          return {
            at: assign.calledAt,
            operations: [assign.index],
            breach: possible.includes(offset) ? undefined : breach,
          };
        }),
      );
  },
});

/** Of every commit that had begun, unless another one came wholly between it and the question. */
function possibleFor(assign: Operation, key: string, all: readonly Operation[]): number[] {
  const begun = all.filter((commit) => key in offsetsOf(commit) && !isBefore(assign, commit));
  const last = begun.findLast((commit) => isBefore(commit, assign));
  const offsets = begun
    .filter((commit) => last === undefined || !isBefore(commit, last))
    .map((commit) => offsetsOf(commit)[key] ?? 0);
  return last === undefined ? [0, ...offsets] : offsets;
}
