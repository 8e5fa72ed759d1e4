/** Finds out whether a history has put a promised failover to the test. */

import { hookFault } from '../model/steps.ts';
import type { Fault, History } from '../model/types.ts';
import { type Checker, unknown, valid } from '../model/verdict.ts';
import { injectedFaults } from './phases.ts';

/** Whether a fault hit a leader, and another node was seen to lead before it was healed. */
export const hasFailedOver = (history: History): boolean =>
  injectedFaults(history).some((fault) => fault.nemesis !== hookFault && changedLeader(fault, history));

function changedLeader({ nodes, from, until = Number.POSITIVE_INFINITY }: Fault, { observations }: History): boolean {
  const former = observations.findLast(({ at, leads }) => at <= from && leads !== undefined)?.node;
  if (former === undefined || !nodes.includes(former)) return false;
  return observations.some(({ node, at, leads }) => leads !== undefined && node !== former && from < at && at <= until);
}

/** Makes a test inconclusive if the `electionTimeout` of its service has not shown. */
export const failedOver: Checker = {
  name: 'failover',
  check: (history) =>
    hasFailedOver(history)
      ? valid('failover', 'Another node took over from a leader that was away.')
      : unknown(
          'failover',
          'no other node took over from a leader that was away: check `leads`, or raise `electionTimeout`',
        ),
};
