/** During a partition, a side with too few replicas serves nothing, and a side with enough serves every key. */
import { breaches } from '#checkers/lib/breaches';
import { precedes } from '#harness/core/history/precedes';
import { counted, formatCount, formatDuration } from '#harness/core/measure/format';
import type { Interval } from '#harness/core/measure/phases';
import type { Fault, History, Nanos, NodeId, Operation } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import { groupsOf } from '#harness/core/util/groups';
import { maxOf } from '#harness/core/util/sorted';
import { calledIn } from '#workloads/lib/timeline';
import type { Given } from '../../parts/definition.ts';
import { endOf, type Injected, injected, isOk } from '../../parts/history.ts';
import { limit, type Measurement, noiseOf, transitMargin } from '../../parts/limits.ts';
import { damagedMinority } from '../../parts/minority.ts';
import { remembered } from '../../parts/remembered.ts';
import { removalsOf } from '../../parts/replicas/membership.ts';
import { lastFaultChange } from '../../parts/rows/reads.ts';
import { faultsOf, isActive, overlaps } from '../../parts/rows/timeline.ts';
import { type Promises, storageOf } from '../options.ts';

export const isUpdate = ({ action }: Pick<Operation, 'action'>): boolean => ['write', 'delete', 'add'].includes(action);

/** The steps record this when a partition is in place, and again before they heal it. Data: its side. */
export const inPlaceNote = 'partition-in-place';

/** Lists the faults, and the times in which a node may not have been a member. No promised time runs during those. */
export const disturbancesOf = remembered((history: History): Injected[] =>
  [...faultsOf(history), ...removalsOf(history)].sort((a, b) => a.from - b.from),
);

interface Partition extends Interval {
  readonly fault: Injected;
  /** Those that began and ended while it was in place. */
  readonly requests: readonly Operation[];
}

export const quorumSizes = (given: Given<Promises>): Checker =>
  breaches({
    name: 'quorums',
    anomaly: 'no-quorum',
    what: 'requests to too few nodes',
    cases: (history) =>
      partitionsOf(history).flatMap(({ fault, requests }) =>
        requests.flatMap((operation) => {
          const { action, key, node, calledAt: at, index } = operation;
          const reached = reachedFrom(node, fault, given);
          const promise = isUpdate(operation) ? 'writeQuorum' : 'readQuorum';
          if (reached.length >= given.promises[promise]) return [];
          const seen = `\`${action}\` of ${key} succeeded at ${node}, which could reach only ${reached.join(' and ')}`;
          const breach = `No quorum: ${seen} (\`${promise}\`: ${given.promises[promise]}).`;
          return { at, operations: [index], breach: isOk(operation) ? breach : undefined };
        }),
      ),
  });

export const availability = (given: Given<Promises>): Checker =>
  limit({
    promise: 'availableWithin',
    atMost: given.promises.availableWithin,
    margin: transitMargin,
    unit: 'time',
    anomaly: 'unavailable',
    measure: (history) => partitionsOf(history).flatMap((partition) => outageIn(history, partition, given) ?? []),
  });

/** Ends with the last failure of a request that had failed at every attempt so far. One error alone may be a conflict. */
function outageIn(history: History, partition: Partition, given: Given<Promises>): Measurement | undefined {
  const { replicas, readQuorum, writeQuorum } = given.promises;
  const enough = storageOf(given).length - replicas + Math.max(readQuorum, writeQuorum);
  const faults = disturbancesOf(history).filter(
    (other) => other.id !== partition.fault.id && overlaps(other, partition),
  );
  const damaged = damagedMinority(history, given.promises, partition.to);
  const isUndamaged = (node: NodeId): boolean => !damaged.includes(node);
  const requests = partition.requests.filter(
    (one) =>
      isUndamaged(one.node) &&
      reachedFrom(one.node, partition.fault, given).filter(isUndamaged).length >= enough &&
      !faults.some((other) => overlaps(other, { from: one.calledAt, to: endOf(one) })),
  );
  if (requests.length === 0) return undefined;
  const [failed] = groupsOf(requests, ({ action, key }) => `${action} ${key}`)
    .flatMap((attempts) => {
      const firstSuccess = attempts.findIndex(isOk);
      const failures = firstSuccess === -1 ? attempts : attempts.slice(0, firstSuccess);
      return failures.filter((one) => precedes(attempts[0], one));
    })
    .sort((a, b) => b.index - a.index);
  if (failed === undefined) {
    const seen = `a side with enough replicas served ${formatCount(requests.filter(isOk).length)} of ${counted(requests.length, 'request')}`;
    return { from: partition.from, to: partition.from, value: 0, seen };
  }
  const to = failed.calledAt;
  const from = Math.max(partition.from, lastFaultChange({ faults }, to));
  const seen = `\`${failed.action}\` still failed at ${failed.node} after ${formatDuration(to - from)} with enough replicas`;
  return {
    from,
    to,
    value: to - from,
    seen,
    operations: [failed.index],
    noise: noiseAfterPartition(history, { from, to }),
  };
}

/** TCP backs off during a partition, so a connection may stay silent for as long again. */
export function noiseAfterPartition(history: History, interval: Interval): Nanos {
  const ended = injected(history, 'partition').filter(({ until }) => until <= interval.from);
  const silentUntil = ({ from, until }: Injected): Nanos => until + (until - from);
  const backoff = Math.max(0, maxOf(ended.map(silentUntil)) - interval.from);
  return noiseOf(history, interval) + backoff;
}

const reachedFrom = (node: NodeId, { nodes: side }: Fault, given: Given<Promises>): NodeId[] =>
  storageOf(given).filter((other) => side.includes(other) === side.includes(node));

/**
 * On containers, the record of a fault includes the time that it takes to inject and to heal, in which a request can get through.
 */
function partitionsOf(history: History): Partition[] {
  const { header, events, operations } = history;
  const isExact = header.world === 'sim';
  const notes = events.filter(({ name }) => name === inPlaceNote);
  return faultsOf(history)
    .filter(({ nemesis }) => nemesis === 'partition')
    .map((fault) => {
      const own = notes.filter(({ at, data }) => isActive(fault, at) && String(data) === String(fault.options.side));
      const from = isExact ? fault.from : (own[0]?.at ?? fault.until);
      const to = isExact ? fault.until : (own.slice(1).at(-1)?.at ?? fault.until);
      const requests = calledIn(operations, { from, to }).filter(
        (one) => one.action !== 'readCopy' && endOf(one) <= to,
      );
      return { fault, from, to, requests };
    });
}
