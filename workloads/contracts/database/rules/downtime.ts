/** Writes succeed again in time. */

import { outagesIn, requestsOf } from '#harness/core/costs/outages';
import { counted, formatDuration } from '#harness/core/measure/format';
import type { Interval } from '#harness/core/measure/phases';
import type { History, Nanos, NodeId } from '#harness/core/model/types';
import { abstained, type Checker, invalid } from '#harness/core/model/verdict';
import { calledIn } from '#workloads/lib/timeline';
import { injected, isOk } from '../../parts/history.ts';
import { limit, type Measurement, noiseOf, notesOf } from '../../parts/limits.ts';
import { explainedByStall } from '../../parts/time/busy-host.ts';
import { addsIn } from '../clients.ts';
import type { Database } from '../options.ts';
import { situationAt } from '../situations.ts';

/** The note that no member has taken over from the leader, although the database fails over by itself. Data: a `MissedFailover`. */
export const missedFailoverNote = 'missed-failover';

export type MissedFailover = { readonly leader: NodeId; readonly from: Nanos; readonly to: Nanos };

export const downtime = (database: Database): Checker =>
  limit({
    promise: 'maxDowntime',
    atMost: database.maxDowntime,
    unit: 'time',
    anomaly: 'unavailable',
    measure: (history) => outagesOf(history, database),
  });

/** The other faults of a search have no length that a limit could allow for. */
function outagesOf(history: History, database: Database): Measurement[] {
  const adds = addsIn(history);
  const outages = outagesIn(requestsOf(adds, isOk, [], history.endedAt), { nodes: [], absences: [] });
  const returns = returnsOfQuorums(history, database);
  return outages
    .filter(({ to }) => situationAt(history, to) !== undefined)
    .map(({ from: start, to }) => {
      const returnedAt = returns.findLast((at) => start <= at && at <= to);
      const from = returnedAt ?? start;
      const since = returnedAt === undefined ? '' : ' after the servers were started again';
      const failed = calledIn(adds, { from, to }).filter((add) => !isOk(add));
      return {
        from,
        to,
        value: to - from,
        seen: `no write succeeded for ${formatDuration(to - from)}${since}`,
        operations: [...new Set([...failed.slice(0, 1), ...failed.slice(-1)])].map(({ index }) => index),
      };
    });
}

/** The times at which a node was started while its group had too few to serve. A group of several should do without one. */
function returnsOfQuorums(history: History, { members, quorum, coordinators }: Database): Nanos[] {
  const downtimes = downtimesIn(history);
  const groups = [{ nodes: members, quorum }, ...(coordinators === undefined ? [] : [coordinators])];
  const lacksQuorumUntil = (time: Nanos): boolean =>
    groups.some(({ nodes, quorum: needed }) => {
      const away = downtimes.filter(({ node, from, to }) => nodes.includes(node) && from < time && time <= to).length;
      return nodes.length - away < needed && (away > 1 || nodes.length === 1);
    });
  return downtimes
    .map(({ to }) => to)
    .filter(lacksQuorumUntil)
    .sort((a, b) => a - b);
}

function downtimesIn(history: History): (Interval & { readonly node: NodeId })[] {
  const starts = history.events.filter(({ kind }) => kind === 'started');
  return injected(history, 'kill', 'stop', 'power').flatMap(({ nodes, from, until }) =>
    nodes.map((node) => ({ node, from, to: starts.find((one) => one.node === node && one.at > from)?.at ?? until })),
  );
}

export const failsOver: Checker = {
  name: 'failover',
  check(history) {
    const [missed] = notesOf<MissedFailover>(history, missedFailoverNote);
    if (missed === undefined) return abstained('failover', 'no failover was missed');
    const { leader, from, to } = missed;
    const failed = calledIn(addsIn(history), missed).filter((add) => !isOk(add));
    const fact = `no member took over from ${leader} within ${formatDuration(to - from)}, and ${counted(failed.length, 'write')} failed`;
    if (noiseOf(history, missed) > (to - from) / 2)
      return explainedByStall('failover', `${fact}, which a busy host could explain`);
    const because = `Unavailable: ${fact}. The database is set up to fail over by itself, and all other nodes were up.`;
    const operations = failed.slice(-1).map(({ index }) => index);
    return invalid('failover', [{ name: 'unavailable', because, operations, since: from, at: to }], because);
  },
};
