/**
 * Checks Kafka-style logs, for the `kafka` workload: every acknowledged message is at its offset, no consumer skips it, and
 * no message appears twice. The anomalies are those of `jepsen.tests.kafka`.
 *
 * Polls may lag, so a message counts as lost only after a later one was polled. A message that no poll reached makes the
 * verdict unknown. An `assign` may move a client, so its polls are compared only between two assigns.
 *
 * A committed offset must come from a commit. In a Maelstrom program it must also not go back on a node, unless a client
 * committed a lower one.
 *
 * Instead of a message, a node may return `{ "damaged": true }`, which is tolerated after a disk fault, or
 * `{ "expired": true }`, which means that retention has dropped this message and all earlier ones.
 */

import { sumBy } from 'es-toolkit';
import { compareWhole, plus, type Whole } from '../../harness/core/history/exact-json.ts';
import type { Fault, History, Operation } from '../../harness/core/model/types.ts';
import type { Anomaly, Checker, Verdict } from '../../harness/core/model/verdict.ts';
import { withProofs } from '../lib/with-proofs.ts';
import { append } from '../models/collections.ts';
import {
  type Advance,
  anomaly,
  checkAdvance,
  checkSender,
  checkSendOrder,
  duplicateWrite,
  inconsistentOffsets,
  kafkaVerdict,
  lostWrite,
  offsetsBetween,
  type Sighting,
} from './kafka-anomalies.ts';
import { checkCommitOrder, checkInventedCommits } from './kafka-commits.ts';
import { type Log, type Poll, pollsOf, readLogs } from './kafka-logs.ts';

export interface KafkaOptions {
  /** The number of most recent messages that each log must retain. Default: all. */
  readonly retains?: number;
  /** Requires that a committed offset never decreases, even if a client commits a lower one. Default: false. */
  readonly monotonicCommits?: boolean;
}

export const kafka = (options: KafkaOptions = {}): Checker =>
  withProofs({
    name: 'kafka',
    check: (history) => check(history, options),
  });

type Logs = ReadonlyMap<string, Log>;

function check(history: History, options: KafkaOptions): Verdict {
  const { retains = Number.POSITIVE_INFINITY, monotonicCommits = false } = options;
  const { operations, faults } = history;
  const polls = pollsOf(operations);
  const logs = readLogs(operations, polls);
  const commitOrder = checkCommitOrder(history, polls, monotonicCommits);
  const anomalies = [
    ...[...logs].flatMap(([key, log]) => checkLog(key, log)),
    ...checkDamage(logs, faults),
    ...checkRetention(logs, polls, retains),
    ...checkWithinPolls(polls, logs),
    ...checkBetweenPolls(operations, polls, logs),
    ...checkSends(operations),
    ...checkInventedCommits(operations),
    ...commitOrder.anomalies,
  ];
  const all = [...logs.values()];
  const sent = sumBy(all, (log) => log.acknowledged.size);
  const unseen = sumBy(all, (log) => unseenIn(log).length);
  return kafkaVerdict(anomalies, { sent, logs: logs.size, polls: polls.length, unseen }, commitOrder.remark);
}

/** Acknowledged messages that were neither polled nor reported as damaged or expired. */
const unseenIn = ({ acknowledged, polled, damaged, expired }: Log): Sighting[] =>
  [...acknowledged.values()].filter(
    ({ id, offset }) =>
      !polled.has(id) && !damaged.has(offset) && (expired === undefined || compareWhole(offset, expired) > 0),
  );

/** Compares all observations of one log with each other. */
function checkLog(key: string, log: Log): Anomaly[] {
  const anomalies: Anomaly[] = [];
  for (const sightings of log.byOffset.values()) {
    const [first, second] = distinct(sightings, ({ id }) => id);
    if (first !== undefined && second !== undefined) anomalies.push(inconsistentOffsets(key, first, second));
  }
  for (const [id, sightings] of log.byMessage) {
    const [first, second] = distinct(sightings, ({ offset }) => offset);
    if (first !== undefined && second !== undefined) anomalies.push(duplicateWrite(key, first, second));
    const poll = sightings.find(({ operation }) => operation.action === 'poll');
    if (poll !== undefined) anomalies.push(...checkSender(key, id, log.senders.get(id), poll.operation));
  }
  const { highest } = log;
  for (const sent of unseenIn(log)) {
    if (highest !== undefined && compareWhole(sent.offset, highest.offset) < 0)
      anomalies.push(lostWrite(key, sent, highest));
  }
  return anomalies;
}

/** Nodes may report at most as many damaged messages as disk faults can explain. */
function checkDamage(logs: Logs, faults: readonly Fault[]): Anomaly[] {
  const reported = [...logs].flatMap(([key, log]) =>
    [...log.acknowledged].flatMap(([id, { offset, operation }]) => {
      const report = log.damaged.get(offset);
      return report === undefined ? [] : [{ key, id, offset, operation, report }];
    }),
  );
  // Each flipped bit or missing byte damages at most one record.
  const limit = sumBy(
    faults.filter(({ mayKill, skipped }) => skipped === undefined && mayKill?.includes('disk-rot') === true),
    ({ options, nodes }) => nodes.length * Number(options.bits ?? options.bytes ?? 100),
  );
  return reported.slice(limit).map(({ key, id, offset, operation, report }) => {
    const because = `Lost write: ${report.node} reported the acknowledged message ${id} at offset ${offset} of log ${key} as damaged. ${reported.length} messages are damaged, and disk faults explain at most ${limit}.`;
    return anomaly('lost-write', because, { key, ids: [id], operations: [operation, report] });
  });
}

/** A message may expire only after `retains` newer ones were sent. */
function checkRetention(logs: Logs, polls: readonly Poll[], retains: number): Anomaly[] {
  return polls.flatMap(({ operation, key, expired }): Anomaly[] => {
    if (expired === undefined) return [];
    const { returnedAt = Number.POSITIVE_INFINITY } = operation;
    const newer = [...(logs.get(key)?.byOffset ?? [])].filter(
      ([offset, [first]]) => compareWhole(offset, expired) > 0 && (first?.operation.calledAt ?? 0) <= returnedAt,
    ).length;
    const dropped = [...(logs.get(key)?.acknowledged.values() ?? [])].find(({ offset }) => offset === expired);
    if (newer >= retains || dropped === undefined) return [];
    const because = `Lost write: ${dropped.id} at offset ${expired} of log ${key} (operation ${dropped.operation.index}) expired when there were only ${newer} newer messages.`;
    return [anomaly('lost-write', because, { key, ids: [dropped.id], operations: [dropped.operation, operation] })];
  });
}

/** The first sighting for each distinct value of a field. */
function distinct<T>(sightings: readonly Sighting[], field: (sighting: Sighting) => T): Sighting[] {
  return [...new Map([...sightings].reverse().map((sighting) => [field(sighting), sighting])).values()].reverse();
}

function checkWithinPolls(polls: readonly Poll[], logs: Logs): Anomaly[] {
  return polls.flatMap(({ operation, key, offsets, from, expired }) => {
    const start = expired ?? (from === undefined ? undefined : plus(from, -1));
    return offsets.flatMap((to, position) => {
      const previous = offsets[position - 1] ?? start;
      return previous === undefined ? [] : checkPollOrder(logs, { key, from: previous, to, polls: [operation] });
    });
  });
}

/** The last message that a client polled from a log, and the last expiry that it has been told of since. */
interface Position extends Pick<Sighting, 'offset' | 'operation'> {
  expired?: Whole;
}

/** Compares each poll of a client with its previous one, unless an assign came between them. */
function checkBetweenPolls(operations: readonly Operation[], polls: readonly Poll[], logs: Logs): Anomaly[] {
  const pollsByOperation = new Map<Operation, Poll[]>();
  for (const poll of polls) append(pollsByOperation, poll.operation, poll);
  const clients = new Map<number, Map<string, Position>>();
  const anomalies: Anomaly[] = [];
  for (const operation of operations) {
    const { process, action, phase } = operation;
    if (phase === 'final') break;
    if (action === 'assign') clients.delete(process);
    for (const { key, offsets, expired } of pollsByOperation.get(operation) ?? []) {
      const [first, last] = [offsets[0], offsets.at(-1)];
      const previous = clients.get(process)?.get(key);
      if (previous !== undefined && expired !== undefined) previous.expired = expired;
      if (first === undefined || last === undefined) continue;
      if (previous !== undefined) {
        const from = resumesAfter(previous, first);
        anomalies.push(...checkPollOrder(logs, { key, from, to: first, polls: [previous.operation, operation] }));
      }
      clients.set(process, (clients.get(process) ?? new Map()).set(key, { offset: last, operation }));
    }
  }
  return anomalies;
}

/** The offset after which a client must get every message, given that its next one is at `next`. */
function resumesAfter({ offset, expired = offset }: Position, next: Whole): Whole {
  const skippable = compareWhole(expired, next) < 0 ? expired : plus(next, -1);
  return compareWhole(skippable, offset) > 0 ? skippable : offset;
}

function checkPollOrder(logs: Logs, advance: Advance): Anomaly[] {
  const log = logs.get(advance.key);
  const skipped = offsetsBetween(log?.offsets ?? [], advance.from, advance.to).filter(
    (offset) => !log?.damaged.has(offset),
  );
  return checkAdvance(advance, skipped.length, log?.byOffset.get(skipped[0] as Whole)?.[0]);
}

function checkSends(operations: readonly Operation[]): Anomaly[] {
  const lastSends = new Map<string, Sighting>();
  return operations.flatMap((operation) => {
    const { action, input, completion, process, key = '' } = operation;
    if (action !== 'send' || completion.type !== 'ok') return [];
    const sent = { offset: completion.output as Whole, id: JSON.stringify(input), operation };
    const producer = JSON.stringify([process, key]);
    const previous = lastSends.get(producer);
    lastSends.set(producer, sent);
    return previous === undefined ? [] : checkSendOrder(key, previous, sent);
  });
}
