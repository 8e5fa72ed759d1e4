/**
 * Checks that hinted handoff alone delivers every write: at the end, all nodes return the same values. It needs R = 1, so that
 * each node reads its own copy, and a copy on every node, so that hints stay on their coordinator.
 */
import { agreement } from '#checkers/consistency/agreement';
import { longestStall } from '#checkers/lib/stalls';
import { injectedFaults } from '#harness/core/measure/phases';
import type { History, Operation } from '#harness/core/model/types';
import { abstained, type Checker } from '#harness/core/model/verdict';
import { settingsOf } from '../settings.ts';

const name = 'handoff';

/** These neither delay the writing of a hint nor lose one that was written. */
const harmless = ['partition', 'slow', 'loss', 'kill'];

export const handoff: Checker = {
  name,
  check(history) {
    if (history.header.world !== 'sim') return abstained(name, 'it runs only in the simulator');
    const other = injectedFaults(history).find(({ nemesis }) => !harmless.includes(nemesis));
    if (other !== undefined) return abstained(name, `hints can be lost under \`${other.nemesis}\``);
    const exempt = new Set(history.operations.filter(mayLackHints(history)).map(({ key }) => key));
    const operations = history.operations.filter(({ key }) => !exempt.has(key));
    if (operations.length === 0) return abstained(name, 'every key was being written when a node was killed');
    return { ...agreement().check({ ...history, operations }), checker: name };
  },
};

/** A write leaves no hints if its coordinator is killed less than `hintMs` after it. */
function mayLackHints(history: History): (operation: Operation) => boolean {
  const kills = history.events.filter(({ kind }) => kind === 'killed');
  // Twice the time, to allow for a late timer.
  const window = 2 * (settingsOf(history.header.variant).hintMs * 1e6 + longestStall(history));
  return ({ action, node, calledAt, returnedAt = history.endedAt }) =>
    action !== 'read' &&
    kills.some((kill) => kill.node === node && calledAt <= kill.at && kill.at <= returnedAt + window);
}
