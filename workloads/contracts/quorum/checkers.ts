/** Checks the sizes of the quorums, the members of sets, and that the replicas come to agree. */

import { breaches } from '../../../checkers/lib/breaches.ts';
import { formatDuration } from '../../../harness/core/measure/format.ts';
import type { Interval } from '../../../harness/core/measure/phases.ts';
import type { History, Json, Nanos, NodeId, Operation } from '../../../harness/core/model/types.ts';
import type { Checker } from '../../../harness/core/model/verdict.ts';
import { groupBy } from '../../../harness/core/util/groups.ts';
import type { Given } from '../parts/definition.ts';
import { endOf, injected, isOk, successesOf } from '../parts/history.ts';
import { callsOf, hasSucceeded } from '../parts/hooks.ts';
import { versionsIn } from '../parts/latest-write.ts';
import { limit, type Measurement, noiseOf, notesOf, transitMargin } from '../parts/limits.ts';
import { type Promises, storageOf } from './options.ts';

export const isUpdate = ({ action }: Pick<Operation, 'action'>): boolean => ['write', 'delete', 'add'].includes(action);

export const quorumSizes = (given: Given<Promises>): Checker =>
  breaches({
    name: 'quorums',
    anomaly: 'no-quorum',
    what: 'requests to too few nodes',
    cases: (history) =>
      injected(history, 'partition').flatMap(({ nodes: side, from, until }) =>
        history.operations.flatMap((operation) => {
          const { action, key, node, calledAt: at, index } = operation;
          if (action === 'readCopy' || at < from || endOf(operation) > until) return [];
          const reached = storageOf(given).filter((other) => side.includes(other) === side.includes(node));
          const promise = isUpdate(operation) ? 'writeQuorum' : 'readQuorum';
          if (reached.length >= given.promises[promise]) return [];
          const breach = `No quorum: \`${action}\` of ${key} succeeded at ${node}, which could reach only ${reached.join(' and ')} (\`${promise}\`: ${given.promises[promise]}).`;
          return { at, operations: [index], breach: isOk(operation) ? breach : undefined };
        }),
      ),
  });

/** TCP backs off during a partition, so a connection may stay silent for as long again. */
function noiseAfterPartition(history: History, interval: Interval): Nanos {
  const ended = injected(history, 'partition').filter(({ until }) => until <= interval.from);
  return noiseOf(history, interval) + Math.max(0, ...ended.map(({ from, until }) => 2 * until - from - interval.from));
}

/** Data: a `Measurement`. */
export const outageNote = 'quorum-outage';

export const availability = ({ availableWithin }: Promises): Checker =>
  limit({
    promise: 'availableWithin',
    atMost: availableWithin,
    margin: transitMargin,
    unit: 'time',
    anomaly: 'unavailable',
    measure: (history) =>
      notesOf<Measurement>(history, outageNote).map((outage) => ({
        ...outage,
        noise: noiseAfterPartition(history, outage),
      })),
  });

const membersIn = ({ completion }: Operation): readonly Json[] => completion.output as Json[];

export const addedMembers = breaches({
  name: 'added-members',
  anomaly: 'unexpected-value',
  what: 'reads of sets',
  cases: (history) =>
    successesOf(history, 'members').map((read) => {
      const member = membersIn(read).find(
        (one) => !history.operations.some(({ key, input }) => key === read.key && input === one),
      );
      const breach = `Unexpected value: ${read.node} returned the set ${read.key} with ${member}, which nobody had added.`;
      return { at: read.calledAt, operations: [read.index], breach: member === undefined ? undefined : breach };
    }),
});

const missedAdd = (history: History, read: Operation): Operation | undefined =>
  successesOf(history, 'add').find(
    (add) => add.key === read.key && endOf(add) <= read.calledAt && !membersIn(read).includes(add.input),
  );

export const keptMembers = breaches({
  name: 'kept-members',
  anomaly: 'lost-write',
  what: 'reads of sets',
  cases: (history) =>
    successesOf(history, 'members').map((read) => {
      const add = missedAdd(history, read);
      const breach =
        add &&
        `Lost write: ${read.node} returned the set ${read.key} without ${add.input}, which ${add.node} had acknowledged.`;
      return { at: read.calledAt, operations: [add?.index ?? [], read.index].flat(), breach };
    }),
});

/** A key whose replicas had not converged when `read` began. */
interface Divergence {
  readonly read: Operation;
  /** The end of the last fault, or of the last update. */
  readonly quietFrom: Nanos;
  readonly seen: string;
}

/** Only the reads after the last update and the last fault count. */
export function divergencesOf(history: History, given: Given<Promises>): Divergence[] {
  const versions = versionsIn(history);
  const updates = history.operations.filter(isUpdate);
  const quietFrom = Math.max(
    0,
    ...updates.map(endOf),
    ...injected(history, 'partition', 'kill', 'power', 'clock', 'slow').map(({ until }) => until),
  );
  const quiet = history.operations.filter((one) => !isUpdate(one) && isOk(one) && one.calledAt >= quietFrom);
  return [...groupBy(quiet, ({ action, key }) => `${action} ${key}`).values()].flatMap((reads) => {
    const { action, key } = reads[0] as Operation;
    const own = updates.filter((one) => one.key === key);
    if (action === 'members') {
      const lacks = (one: Operation) => missedAdd(history, one);
      const read = reads.findLast(lacks);
      return read === undefined
        ? []
        : { read, quietFrom, seen: `${read.node} returned the set ${key} without ${lacks(read)?.input}` };
    }
    // A write that was never acknowledged may stay on a few replicas.
    const undecided = own.filter(({ completion }) => completion.type === 'info').map(({ input }) => input);
    const latest = versions(key).filter(
      ({ replacedBy, write }) => replacedBy === undefined && (write === undefined || isOk(write)),
    );
    const nonReplicas = action === 'readCopy' ? storageOf(given).length - given.promises.replicas : 0;
    const dissents = latest.map(({ value }) => {
      const others = reads.filter(
        ({ completion: { output = null } }) => output !== value && !undecided.includes(output),
      );
      const read = [...new Map<NodeId, Operation>(others.map((one) => [one.node, one])).values()].sort(
        (a, b) => b.index - a.index,
      )[nonReplicas];
      const instead = value === null ? 'which had been deleted' : `instead of ${value}`;
      return (
        read && {
          read,
          quietFrom,
          seen:
            nonReplicas > 0
              ? `fewer than ${given.promises.replicas} nodes had the latest state of ${key}`
              : `${read.node} returned ${read.completion.output} for ${key}, ${instead}`,
        }
      );
    });
    if (!dissents.every((dissent) => dissent !== undefined)) return [];
    // Any of the concurrent writes may win, so take the one that was contradicted for the shortest time.
    return dissents.sort((a, b) => a.read.index - b.read.index).slice(0, 1);
  });
}

export const repairTime = (given: Given<Promises>): Checker =>
  limit({
    promise: 'repairedWithin',
    atMost: given.promises.repairedWithin,
    margin: transitMargin,
    unit: 'time',
    anomaly: 'not-converged',
    measure: (history) => [
      { value: 0, from: 0, to: 0, seen: 'no replica was seen to be behind after the last write or fault' },
      ...divergencesOf(history, given).map(({ read: { calledAt: to, index }, quietFrom: from, seen }) => ({
        value: to - from,
        from,
        to,
        operations: [index],
        noise: noiseAfterPartition(history, { from, to }),
        seen: `${formatDuration(to - from)} after the last write or fault, ${seen}`,
      })),
    ],
  });

export const repairedByHook = (given: Given<Promises>): Checker =>
  breaches({
    name: 'repair',
    anomaly: 'not-converged',
    what: 'keys that were behind after a repair',
    cases(history) {
      const calls = callsOf(history, 'repair').filter(hasSucceeded);
      return divergencesOf(history, given).map(({ read: { calledAt: at, index }, quietFrom, seen }) => {
        const repaired = calls
          .filter(({ from, until }) => from >= quietFrom && until <= at)
          .flatMap(({ nodes }) => nodes);
        const isDue = storageOf(given).every((node) => repaired.filter((one) => one === node).length >= repairRounds);
        const breach = `Not converged: after ${repairRounds} calls of \`repair\` on every node, ${seen}.`;
        return { at, operations: [index], breach: isDue ? breach : undefined };
      });
    },
  });

/** A repair that compares a node with only one neighbor passes a value on in the next round. */
export const repairRounds = 2;
