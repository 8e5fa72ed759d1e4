/** As in nginx: so many failed requests within a time take a backend out for as long, and nothing less does. */

import { breaches, type Case } from '../../../../checkers/lib/breaches.ts';
import { longestStall } from '../../../../checkers/lib/stalls.ts';
import { milliseconds } from '../../../../harness/core/model/define.ts';
import type { History, Nanos, NodeId } from '../../../../harness/core/model/types.ts';
import type { Checker } from '../../../../harness/core/model/verdict.ts';
import { type Noted, notesOf } from '../../parts/notes.ts';
import { settingsOf } from '../settings.ts';

/** For timers that are late, and requests that were under way. */
const slackMs = 100;

/** For runs in which no proxy restarts and most backends stay in: else those that are out are used as well. */
export const ejection = (): Checker =>
  breaches({
    ...{ name: 'ejection', anomaly: 'wrong-ejection', what: 'failed requests and ejections' },
    cases(history) {
      const notes = notesOf<{ readonly backend: NodeId }>(history, 'failure', 'left-alone');
      return history.header.nodes.flatMap((id) =>
        casesOf(
          id,
          notes.filter(({ backend }) => backend === id),
          history,
        ),
      );
    },
  });

function casesOf(backend: NodeId, notes: readonly Noted<unknown>[], history: History): readonly Case[] {
  const { maxFails, failTimeoutMs } = settingsOf(history.header.variant);
  const [lasts, slack] = [milliseconds(failTimeoutMs), milliseconds(slackMs) + 2 * longestStall(history)];
  let failures: Nanos[] = [];
  let ejectedAt = Number.NEGATIVE_INFINITY;
  const reachLimit = (since: Nanos): boolean => maxFails > 0 && failures.filter((at) => at > since).length >= maxFails;

  const ejected = (at: Nanos): string | undefined => {
    const isDue = reachLimit(at - lasts - slack);
    [failures, ejectedAt] = [[], at];
    return isDue ? undefined : `${backend} was left alone, though its failures had reached no limit.`;
  };
  const failed = (at: Nanos): string | undefined => {
    const wasDue = reachLimit((failures.at(-1) ?? at) - lasts + slack);
    failures.push(at);
    if (wasDue) return `${backend} was not left alone after ${maxFails} failures within ${failTimeoutMs} ms.`;
    const isOut = at > ejectedAt + slack && at < ejectedAt + lasts - slack;
    return isOut ? `${backend} got a request while it was to be left alone.` : undefined;
  };
  return notes.map(({ at, name }) => ({ at, breach: name === 'failure' ? failed(at) : ejected(at) }));
}
