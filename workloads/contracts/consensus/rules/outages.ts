/** For how long a connected majority acknowledged nothing, although each of its nodes got writes. */

import { breaches } from '#checkers/lib/breaches';
import { formatDuration } from '#harness/core/measure/format';
import type { Interval } from '#harness/core/measure/phases';
import { seconds } from '#harness/core/model/define';
import type { History, Nanos } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import { calledIn, leaderAt } from '#workloads/lib/timeline';
import type { Given } from '../../parts/definition.ts';
import { endOf, endOfHold, isOk, successesOf } from '../../parts/history.ts';
import { limit, type Measurement, noiseOf } from '../../parts/limits.ts';
import { damagedMinority } from '../../parts/minority.ts';
import { recoveryTime } from '../../parts/restarts.ts';
import { mayMeetRecovery, overlaps } from '../../parts/rows/timeline.ts';
import { headroom } from '../../parts/unpromised.ts';
import type { Promises } from '../options.ts';
import {
  disruptionsOf,
  isUpdate,
  meetsHealthyGroup,
  nodesLostTo,
  type Period,
  periodsOf,
  unpromisedDelays,
} from './periods.ts';

interface Outage extends Interval {
  readonly operations: readonly number[];
  /** When a write was acknowledged again. `to` is earlier if no writes were sent. Undefined if the faults changed first. */
  readonly endedBy: Nanos | undefined;
}

/** How long to wait for a leader: ten elections, and time to reconnect. */
export const patienceOf = ({ electionTimeout, failoverWithin = 0 }: Promises): Nanos =>
  Math.max(10 * electionTimeout, 2 * failoverWithin) + seconds(10);

/** A majority gets as long to serve again as the whole group does after the last fault. */
export const longestOutage = ({ promises, service }: Given<Promises>): Nanos =>
  Math.max(patienceOf(promises), recoveryTime(service));

export const majorityServes = (given: Given<Promises>): Checker =>
  breaches({
    name: 'majority',
    anomaly: 'unavailable',
    what: 'periods with a connected majority',
    cases(history) {
      const { scenario } = given.service;
      const [firstSuccess] = successesOf(history, 'write', 'append');
      if (firstSuccess === undefined || scenario.recoverWithin === 0) return [];
      const allowed = longestOutage(given);
      const isTooLong = ({ from, to }: Outage): boolean =>
        from >= firstSuccess.calledAt && to - from > allowed && to - from > allowed + noiseOf(history, { from, to });
      const periods = undamagedPeriodsOf(history, given).filter(({ majority }) => majority.length > 0);
      return periods.map((period) => {
        const outage = outagesIn(history, period).find(isTooLong);
        if (outage === undefined) return { at: period.from, breach: undefined };
        const { from, to, operations } = outage;
        const seen = `${period.majority.join(', ')} were a connected majority, but acknowledged no write for ${formatDuration(to - from)}`;
        const breach = `Unavailable: ${seen} (limit: ${formatDuration(allowed)}, which \`scenario.recoverWithin\` can raise).`;
        return { at: from, operations, breach };
      });
    },
  });

export const failoverTime = (given: Given<Promises>): Checker =>
  limit({
    promise: 'failoverWithin',
    atMost: given.promises.failoverWithin,
    unit: 'time',
    anomaly: 'slow-failover',
    isReached(history, value) {
      const upperBounds = failoversOf(history, given).flatMap((failover) =>
        failover.endedBy === undefined ? [] : failover.value + failover.endedBy - failover.to,
      );
      return upperBounds.length > 0 && upperBounds.every((bound) => bound <= headroom * value);
    },
    measure: (history) => failoversOf(history, given),
  });

/** The promise covers the loss of the leader, but not the time that other nodes take to restart or to reconnect. */
function failoversOf(history: History, given: Given<Promises>): (Measurement & Outage)[] {
  const { service } = given;
  const { electionTimeout } = given.promises;
  const disruptions = [...disruptionsOf(history), ...unpromisedDelays(history, given.promises.toleratedDelay)];
  return undamagedPeriodsOf(history, given).flatMap((period) => {
    const [loss] = period.faults;
    if (loss === undefined || mayMeetRecovery(history, loss)) return [];
    if (!meetsHealthyGroup(loss, disruptions, electionTimeout)) return [];
    const leader = leaderAt(history, loss.from);
    if (leader === undefined || period.majority.includes(leader)) return [];
    const others = disruptions.filter(
      (other) =>
        overlaps(other, { from: loss.from, to: period.to }) &&
        nodesLostTo(other, service.clientNodes).some((node) => period.majority.includes(node)),
    );
    if (others.some(({ nemesis }) => nemesis !== 'pause')) return [];
    // Followers that resume together tie, which costs any design one election.
    const tie = others.length > 0 ? electionTimeout : 0;
    return outagesIn(history, period).flatMap((outage) => {
      const value = outage.to - outage.from - tie;
      return value > 0 ? { ...outage, value, seen: `the failover took at least ${formatDuration(value)}` } : [];
    });
  });
}

/** Lists the periods, with only the undamaged nodes in their majorities. */
function undamagedPeriodsOf(history: History, { promises, service: { clientNodes } }: Given<Promises>): Period[] {
  return periodsOf(history, clientNodes, unpromisedDelays(history, promises.toleratedDelay)).map((period) => {
    const damaged = damagedMinority(history, promises, period.from);
    const left = period.majority.filter((node) => !damaged.includes(node));
    return { ...period, majority: left.length > clientNodes.length / 2 ? left : [] };
  });
}

/** One for each gap between two acknowledgements in which every node of the majority was asked. */
function outagesIn(history: History, period: Period): Outage[] {
  const since = Math.max(period.from, ...period.faults.map((fault) => endOfHold(history, fault)));
  const writes = calledIn(history.operations, { from: since, to: period.to }).filter(isUpdate);
  const acknowledgements = writes
    .filter(isOk)
    .map(endOf)
    .filter((at) => at < period.to)
    .sort((a, b) => a - b);
  return [period.from, ...acknowledgements].flatMap((from, position) => {
    const to = acknowledgements[position] ?? period.to;
    const attempts = calledIn(writes, { from, to });
    const [first] = attempts;
    const lastAtEach = period.majority.flatMap((node) => attempts.findLast((write) => write.node === node) ?? []);
    if (first === undefined || lastAtEach.length === 0 || lastAtEach.length < period.majority.length) return [];
    // A write that succeeded had waited for the whole gap. Any other shows only that its node did not serve when it was called.
    const proven = Math.min(...lastAtEach.map((write) => (isOk(write) ? to : write.calledAt)));
    return {
      from: first.calledAt,
      to: proven,
      endedBy: acknowledgements[position],
      operations: [...new Set([first, ...lastAtEach])].map(({ index }) => index),
    };
  });
}
