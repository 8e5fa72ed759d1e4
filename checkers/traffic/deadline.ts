/**
 * Bounded waiting: every call ends within its deadline, with an answer or without one, whatever its dependencies do. Calls that met
 * another fault than an ill dependency are left out: a caller that stood still keeps no deadline.
 */

import { isDisturbed } from '../../harness/core/measure/series.ts';
import { milliseconds } from '../../harness/core/model/define.ts';
import type { History, Nanos } from '../../harness/core/model/types.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';
import { abstained, invalid, valid } from '../../harness/core/model/verdict.ts';

export interface DeadlineOptions {
  readonly withinMs: number;
  /** For the way to the caller and back, and for timers that fire late. */
  readonly slackMs?: number;
}

const name = 'deadline';

/** When the last of the nodes had started for the first time: before that nobody promised anything. */
function allUpAt({ events, header }: History): Nanos {
  const first = header.nodes.map((id) => events.find(({ node, kind }) => node === id && kind === 'started')?.at ?? 0);
  return Math.max(0, ...first);
}

export const deadline = ({ withinMs, slackMs = 200 }: DeadlineOptions): Checker => ({
  name,
  check(history) {
    const { operations, endedAt } = history;
    const servedFrom = allUpAt(history);
    const calls = operations.filter(
      ({ phase, calledAt, returnedAt = endedAt }) =>
        phase !== 'final' &&
        calledAt >= servedFrom &&
        !isDisturbed(
          history,
          { from: calledAt, to: returnedAt },
          { after: milliseconds(500), besides: ['dependency'] },
        ),
    );
    if (calls.length === 0) return abstained(name, 'not judged: no call was free of other faults');
    const late = calls.filter(
      ({ calledAt, returnedAt = endedAt }) => returnedAt - calledAt > milliseconds(withinMs + slackMs),
    );
    const text = `${late.length} of ${calls.length} calls took longer than ${withinMs} ms (and ${slackMs} ms for the way)`;
    if (late.length === 0) return valid(name, text);
    const anomalies = late.slice(0, 20).map(({ index, action, node, calledAt, returnedAt = endedAt }) => ({
      name: 'late-answer',
      because: `${action} at ${node} took ${Math.round((returnedAt - calledAt) / 1e6)} ms, and ${withinMs} ms were promised.`,
      operations: [index],
      at: calledAt + milliseconds(withinMs),
    }));
    return invalid(name, anomalies, `${text}. ${anomalies[0]?.because}`);
  },
});
