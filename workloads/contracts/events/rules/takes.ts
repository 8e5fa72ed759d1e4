/** The rules for a queue whose only consumer is the client, with `take`. */

import { precedes } from '#harness/core/history/precedes';
import { counted, formatCount, formatDuration } from '#harness/core/measure/format';
import type { History, Json, Operation } from '#harness/core/model/types';
import { type Anomaly, abstained, type Checker, invalid, measured, unknown, valid } from '#harness/core/model/verdict';
import { groupsOf } from '#harness/core/util/groups';
import { countWhile, largestSoFar } from '#harness/core/util/sorted';
import { endOf, isOk, successesOf } from '../../parts/history.ts';
import { whyStopped } from '../../parts/pipeline.ts';
import type { Promises } from '../options.ts';
import { backlogOf, isEmptyTake, longestSilence } from './backlog.ts';
import type { Setup } from './ledger.ts';

const name = 'takes';
const maxReported = 5;

/** Checks the takes of a queue on one node, which gets one request at a time. */
export const takes = (promises: Promises): Checker => ({
  name,
  check(history) {
    const taken = takenIn(history);
    const anomalies = [...wrongTakes(history, promises), ...losses(history, promises)];
    if (anomalies[0] !== undefined) return invalid(name, anomalies, anomalies[0].because);
    return taken.length === 0
      ? abstained(name, 'no event was taken')
      : valid(name, `\`take\` returned ${counted(taken.length, 'event')}`);
  },
});

/** Checks the takes of a replicated queue, whose requests may overlap or arrive late. */
export const takesAtReplicas = (setup: Setup): Checker => ({
  name,
  check(history) {
    const backlog = backlogOf(history, setup);
    const { missing, unknownTakes } = backlog;
    const events = counted(successesOf(history, 'publish').length, 'acknowledged event');
    const doubt = unknownTakes > 0 ? `, and ${counted(unknownTakes, 'take')} had an unknown outcome` : '';
    const counts = `${formatCount(missing.length)} of ${events} never came${doubt}`;
    const kinds = groupsOf(wrongTakes(history, setup.promises), (one) => one.name);
    const anomalies = kinds.flatMap((same) => same.slice(0, maxReported));
    if (backlog.kind === 'lost') {
      const silence = formatDuration(longestSilence(setup));
      const because = `Lost event: ${missing.at(-1)?.input} was acknowledged, but the queue stayed empty for ${silence} after the last fault (${counts}).`;
      anomalies.push(anomaly('lost-event', because, missing.slice(-maxReported), backlog.emptyTake));
    }
    if (anomalies[0] !== undefined) return invalid(name, anomalies, anomalies[0].because);
    if (backlog.kind === 'owed') return unknown(name, whyStopped(history) ?? `the queue was not emptied: ${counts}`);
    return takenIn(history).length === 0 ? unknown(name, 'no event was taken') : measured(valid(name, `${counts}.`));
  },
});

/** The acknowledged events that `take` has yet to return. Each one with an unknown outcome may have removed an earlier event. */
export function owedEvents(history: History): Operation[] {
  const taken = new Set(takenIn(history).map(({ completion }) => completion.output));
  const owed: Operation[] = [];
  for (const one of history.operations) {
    if (one.action === 'publish' && isOk(one) && !taken.has(one.input)) owed.push(one);
    if (one.action === 'take' && one.completion.type === 'info') owed.shift();
  }
  return owed;
}

const takenIn = (history: History): Operation[] =>
  successesOf(history, 'take').filter(({ completion }) => completion.output !== null);

/** Finds the events that were never published, and those that came twice or out of order. */
function wrongTakes(history: History, { delivery, ordered }: Promises): Anomaly[] {
  const publishes = history.operations.filter(({ action }) => action === 'publish');
  const published = new Set(publishes.map(({ input }) => input));
  const firstTakes = new Map<Json, Operation>();
  const anomalies: Anomaly[] = [];
  for (const take of takenIn(history)) {
    const id = take.completion.output ?? null;
    const first = firstTakes.get(id);
    if (!published.has(id)) {
      anomalies.push(
        anomaly('phantom-event', `Phantom event: \`take\` returned ${id}, which nobody had published.`, [], take),
      );
    } else if (first === undefined) {
      firstTakes.set(id, take);
    } else if (delivery !== 'at-least-once') {
      const because = `Duplicate effect: \`take\` returned ${id} twice (\`delivery\`: promised ${delivery}).`;
      anomalies.push(anomaly('duplicate-effect', because, [first], take));
    }
  }
  if (!ordered) return anomalies;
  // An event that an interrupted `take` had leased may come back later.
  const interrupted = history.operations.find(
    ({ action, completion }) => action === 'take' && completion.type === 'info',
  );
  const delivered = publishes.flatMap((publish) => {
    const take = firstTakes.get(publish.input);
    return take === undefined || (interrupted !== undefined && !precedes(take, interrupted)) ? [] : { publish, take };
  });
  return [...anomalies, ...groupsOf(delivered, ({ publish }) => publish.node).flatMap(reorderings)];
}

/** Compares each event of one producer with the later one that was taken first. */
function reorderings(events: readonly { readonly publish: Operation; readonly take: Operation }[]): Anomaly[] {
  const takenFirstFrom = largestSoFar(events.toReversed(), ({ take }) => -endOf(take)).reverse();
  return events.flatMap(({ publish, take }) => {
    const later = takenFirstFrom[countWhile(events, (other) => !precedes(publish, other.publish))];
    if (!isOk(publish) || later === undefined || !precedes(later.take, take)) return [];
    const because = `Reordered events: \`take\` returned ${publish.input} after the later ${later.publish.input} (\`ordered\`: promised).`;
    return anomaly('reordered-events', because, [later.take], take);
  });
}

/** The queue must have stayed empty for `deliversWithin`, with nothing else in between. */
function losses(history: History, { deliversWithin }: Promises): Anomaly[] {
  const { operations, faults } = history;
  const empty = operations
    .slice(operations.findLastIndex((one) => !isEmptyTake(one)) + 1)
    .filter(({ calledAt }) => faults.every(({ from }) => from < calledAt));
  const [first, last] = [empty[0], empty.at(-1)];
  const owed = owedEvents(history);
  if (first === undefined || last === undefined || owed[0] === undefined) return [];
  if (last.calledAt - endOf(first) <= deliversWithin) return [];
  const share = `${owed.length} of ${counted(successesOf(history, 'publish').length, 'event')}`;
  const because = `Lost event: ${owed[0].input} was acknowledged, but the queue was empty before \`take\` had returned it (${share}).`;
  return [anomaly('lost-event', because, owed, last)];
}

const anomaly = (name: string, because: string, earlier: readonly Operation[], take: Operation): Anomaly => ({
  name,
  because,
  operations: [...earlier, take].map(({ index }) => index),
  at: endOf(take),
});
