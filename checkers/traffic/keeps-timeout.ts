/**
 * Checks that a node answers within its own timeout, whatever happens to the other nodes. Unlike `deadline`, it takes the limit
 * from the run's settings and ignores only the faults of the called node, so it holds in every scenario. Simulator only.
 *
 * Anomaly: `late-answer`.
 */

import { formatDuration } from '../../harness/core/measure/format.ts';
import { isDisturbed } from '../../harness/core/measure/phases.ts';
import { milliseconds } from '../../harness/core/model/define.ts';
import { maxMessageDelay } from '../../harness/core/model/simulator-limits.ts';
import type { History, Operation } from '../../harness/core/model/types.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';
import { breaches, type Case } from '../lib/breaches.ts';
import { stallsWithBacklog } from '../lib/stalls.ts';

/** The request, the response and a few short stalls. */
const slack = 2 * maxMessageDelay + milliseconds(60);

/** @param setting the name of the setting that holds the timeout, in ms */
export const keepsTimeout = (setting: string): Checker =>
  breaches({
    name: 'keeps-timeout',
    anomaly: 'late-answer',
    what: `simulated calls with a \`${setting}\``,
    cases: (history) => casesOf(history, setting),
  });

function casesOf(history: History, setting: string): Case[] {
  const { header, faults, operations, endedAt } = history;
  const timeoutMs = header.variant[setting];
  if (header.world !== 'sim' || typeof timeoutMs !== 'number') return [];
  const timeout = milliseconds(timeoutMs);
  // An operator may change the setting.
  const until = faults.find(({ nemesis }) => nemesis === 'operator')?.from ?? endedAt;
  return operations
    .filter(({ calledAt }) => calledAt < until)
    .map((operation) => {
      const { index, action, node, calledAt, returnedAt = endedAt } = operation;
      const took = returnedAt - calledAt;
      const breach =
        took > timeout + slack && !wasHeldUp(operation, history)
          ? `Missed timeout: ${action} on ${node} took ${formatDuration(took)} (\`${setting}\`: ${formatDuration(timeout)}).`
          : undefined;
      return { at: calledAt + timeout, operations: [index], breach };
    });
}

/** A node that is paused, stalled or cut off from its clients cannot keep a timeout. */
function wasHeldUp({ node, calledAt: from, returnedAt }: Operation, history: History): boolean {
  const { endedAt } = history;
  const to = returnedAt ?? endedAt;
  const faults = history.faults.filter(({ nodes }) => nodes.includes(node));
  return (
    isDisturbed({ faults, endedAt }, { from, to }, { after: milliseconds(500) }) ||
    stallsWithBacklog(history).some((stall) => stall.from <= to && stall.to >= from)
  );
}
