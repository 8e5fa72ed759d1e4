/**
 * Checks that every call ends within its deadline, successfully or not, whatever its dependencies do. Calls that overlap a
 * fault of any nemesis other than `dependency` are ignored: a paused caller cannot keep a deadline. If the load begins before
 * all nodes have started, calls made until 500 ms after the last start are ignored too. In the simulator, the time for which
 * the caller was stalled does not count.
 *
 * Anomaly: `late-answer`.
 */

import { sumBy } from 'es-toolkit';
import { formatCount, formatDuration } from '../../harness/core/measure/format.ts';
import { type Interval, isDisturbed, loadOperations } from '../../harness/core/measure/phases.ts';
import { milliseconds } from '../../harness/core/model/define.ts';
import type { History, Nanos, NodeId } from '../../harness/core/model/types.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';
import { abstained, invalid, unknown, valid } from '../../harness/core/model/verdict.ts';
import { isOfService } from '../lib/services.ts';
import { stallsOf } from '../lib/stalls.ts';

export interface DeadlineOptions {
  /** The deadline, in ms. */
  readonly withinMs: number;
  /** Allowance for the network round trip and for late timers, in ms. Default: 200. */
  readonly slackMs?: number;
}

const name = 'deadline';

/** How long after a fault calls may still be late. */
const recoveryTime = milliseconds(500);

/**
 * When the deadline starts to apply: once all nodes have started. To a call that is made earlier, a node is down as in
 * a fault, and what that call leaves behind, such as a lease, can delay others. They get the same time to recover.
 */
function appliesFrom({ events, header, operations }: History): Nanos {
  const first = header.nodes.map((id) => events.find(({ node, kind }) => node === id && kind === 'started')?.at ?? 0);
  const allUpAt = Math.max(0, ...first);
  return operations.some(({ calledAt }) => calledAt < allUpAt) ? allUpAt + recoveryTime : allUpAt;
}

const stalledWithin = (history: History, id: NodeId, call: Interval): Nanos =>
  sumBy(
    stallsOf(history).filter(({ node }) => node === id),
    ({ from, to }) => Math.max(0, Math.min(to, call.to) - Math.max(from, call.from)),
  );

/** @example deadline({ withinMs: '1s' }) */
export const deadline = ({ withinMs, slackMs = 200 }: DeadlineOptions): Checker => ({
  name,
  check(history) {
    const { endedAt } = history;
    const readyAt = appliesFrom(history);
    const otherFaults = { after: recoveryTime, besides: ['dependency'] };
    const calls = loadOperations(history).filter(
      ({ calledAt, returnedAt = endedAt }) =>
        calledAt >= readyAt && !isDisturbed(history, { from: calledAt, to: returnedAt }, otherFaults),
    );
    if (calls.length === 0) return abstained(name, 'every call overlapped another fault', ['late-answer']);
    const late = calls.filter(({ node, calledAt, returnedAt = endedAt }) => {
      const excess = returnedAt - calledAt - milliseconds(withinMs + slackMs);
      return excess > 0 && excess > stalledWithin(history, node, { from: calledAt, to: returnedAt });
    });
    const limit = formatDuration(withinMs * 1e6);
    const text = `${formatCount(late.length)} of ${formatCount(calls.length)} calls took longer than ${limit} plus ${formatDuration(slackMs * 1e6)} of slack`;
    const abandoned = calls.filter(
      ({ completion }) => completion.type !== 'ok' && completion.error.startsWith('no answer within'),
    );
    if (late.length === 0 && abandoned.length > 0 && isOfService(history)) {
      return unknown(
        name,
        `the client gave up on ${formatCount(abandoned.length)} calls before the deadline: raise its \`timeoutMs\``,
      );
    }
    if (late.length === 0) return valid(name, text);
    const anomalies = late.slice(0, 20).map(({ index, action, node, calledAt, returnedAt = endedAt }) => ({
      name: 'late-answer',
      because: `Missed deadline: ${action} on ${node} took ${formatDuration(returnedAt - calledAt)} (limit: ${limit}).`,
      operations: [index],
      at: calledAt + milliseconds(withinMs),
    }));
    return invalid(name, anomalies, `${text}. ${anomalies[0]?.because}`);
  },
});
