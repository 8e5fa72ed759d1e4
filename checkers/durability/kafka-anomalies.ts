/** Anomalies and the verdict, shared by the checkers for pitchpole's and Jepsen's Kafka histories. */

import { compareWhole, type Whole } from '../../harness/core/history/exact-json.ts';
import { counted, formatCount } from '../../harness/core/measure/format.ts';
import type { Json, Operation } from '../../harness/core/model/types.ts';
import { type Anomaly, invalid, unknown, type Verdict, valid } from '../../harness/core/model/verdict.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { withRemark } from '../lib/losses.ts';
import { prefixLength } from '../models/collections.ts';

/** Anomalies of one kind that are listed. The rest are only counted. */
const maxListed = 3;

/** What an anomaly is about. Messages are given as JSON text. */
interface Subject {
  readonly key: string;
  readonly ids?: readonly string[];
  readonly operations: readonly (Operation | undefined)[];
}

export function anomaly(name: string, because: string, { key, ids, operations }: Subject): Anomaly {
  const known = operations.filter((operation) => operation !== undefined);
  return {
    name,
    because,
    operations: known.map(({ index }) => index),
    keys: [key],
    ...defined({ values: ids?.map((id) => JSON.parse(id) as Json), at: known.at(-1)?.returnedAt }),
  };
}

/** A message at an offset, as an operation observed it. */
export interface Sighting {
  readonly offset: Whole;
  /** The message as JSON text. */
  readonly id: string;
  readonly operation: Operation;
}

export const inconsistentOffsets = (key: string, first: Sighting, second: Sighting): Anomaly =>
  anomaly(
    'inconsistent-offsets',
    `Inconsistent offsets: offset ${first.offset} of log ${key} holds both ${first.id} (operation ${first.operation.index}) and ${second.id} (operation ${second.operation.index}).`,
    { key, ids: [first.id, second.id], operations: [first.operation, second.operation] },
  );

export const duplicateWrite = (key: string, first: Sighting, second: Sighting): Anomaly =>
  anomaly(
    'duplicate-write',
    `Duplicate write: log ${key} holds ${first.id} at offset ${first.offset} (operation ${first.operation.index}) and at offset ${second.offset} (operation ${second.operation.index}).`,
    { key, ids: [first.id], operations: [first.operation, second.operation] },
  );

export const lostWrite = (key: string, sent: Sighting, later: Sighting): Anomaly =>
  anomaly(
    'lost-write',
    `Lost write: ${sent.id} was written to offset ${sent.offset} of log ${key} (operation ${sent.operation.index}) and never polled, although operation ${later.operation.index} polled offset ${later.offset}.`,
    { key, ids: [sent.id], operations: [sent.operation, later.operation] },
  );

/** A polled message must come from a send that did not fail. */
export function checkSender(key: string, id: string, sender: Operation | undefined, poll: Operation): Anomaly[] {
  const subject = { key, ids: [id], operations: [sender, poll] };
  const polled = `operation ${poll.index} polled ${id} from log ${key}`;
  if (sender === undefined)
    return [anomaly('phantom-read', `Phantom read: ${polled}, but no client sent it.`, subject)];
  if (sender.completion.type !== 'fail') return [];
  return [
    anomaly('aborted-read', `Aborted read: ${polled}, but its send (operation ${sender.index}) failed.`, subject),
  ];
}

/** The offsets strictly between `from` and `to`, out of an ascending list. */
export const offsetsBetween = (offsets: readonly Whole[], from: Whole, to: Whole): readonly Whole[] =>
  offsets.slice(
    prefixLength(offsets, (offset) => compareWhole(offset, from) <= 0),
    prefixLength(offsets, (offset) => compareWhole(offset, to) < 0),
  );

/** A consumer's move from one offset of a log to the next one that it received. */
export interface Advance {
  readonly key: string;
  readonly from: Whole;
  readonly to: Whole;
  /** One operation, or two consecutive polls of a client. */
  readonly polls: readonly Operation[];
}

/** A consumer must move forward and skip no message. `skipped` are the known messages that it passed over. */
export function checkAdvance({ key, from, to, polls }: Advance, skipped: number, first?: Sighting): Anomaly[] {
  const isBackwards = compareWhole(to, from) <= 0;
  if (!isBackwards && first === undefined) return [];
  const indices = polls.map(({ index }) => index).join(' and ');
  const when = polls.length === 1 ? `within operation ${indices}` : `between operations ${indices}`;
  const start = compareWhole(from, 0) < 0 ? 'the beginning' : `offset ${from}`;
  const move = `a client went from ${start} to offset ${to} of log ${key} ${when}`;
  if (isBackwards || first === undefined) {
    return [anomaly('nonmonotonic-poll', `Nonmonotonic poll: ${move}.`, { key, operations: polls })];
  }
  const more = skipped === 1 ? '' : ` and ${skipped - 1} more`;
  const because = `Poll skip: ${move}, skipping offset ${first.offset} (${first.id})${more}.`;
  return [anomaly('poll-skip', because, { key, ids: [first.id], operations: [first.operation, ...polls] })];
}

/** Two consecutive sends of one client to one log must get increasing offsets. */
export function checkSendOrder(key: string, first: Sighting, second: Sighting): Anomaly[] {
  if (compareWhole(first.offset, second.offset) < 0) return [];
  const because = `Nonmonotonic send: a client sent ${first.id} to offset ${first.offset} of log ${key}, and then ${second.id} to offset ${second.offset}.`;
  const operations = [...new Set([first.operation, second.operation])];
  return [anomaly('nonmonotonic-send', because, { key, ids: [first.id, second.id], operations })];
}

interface Counts {
  /** Acknowledged messages. */
  readonly sent: number;
  readonly logs: number;
  readonly polls: number;
  /** Acknowledged messages that no poll returned. */
  readonly unseen: number;
}

export function kafkaVerdict(found: readonly Anomaly[], counts: Counts, remark = ''): Verdict {
  const byName = new Map<string, number>();
  const anomalies = found.filter(({ name }) => {
    const count = (byName.get(name) ?? 0) + 1;
    byName.set(name, count);
    return count <= maxListed;
  });
  const { sent, logs, polls, unseen } = counts;
  const text = `${sent} messages acknowledged in ${logs} logs, ${polls} polls, ${unseen} never polled${remark}`;
  const details = { sent, logs, polls, unseen, anomalies: Object.fromEntries(byName) };
  if (anomalies.length > 0) {
    const kinds = [...byName].map(([name, count]) => `${count} ${name}`).join(', ');
    const losses = found.filter(({ name }) => name === 'lost-write');
    const lost = new Set(losses.map(({ keys, values }) => JSON.stringify([keys, values]))).size;
    const listed = withRemark(
      anomalies,
      'lost-write',
      () =>
        `In all, the logs lost at least ${counted(lost, 'message')}, and ${formatCount(unseen)} of ${formatCount(sent)} acknowledged ones were never polled.`,
    );
    return invalid('kafka', listed, `${text}: ${kinds}. ${anomalies[0]?.because}`, details);
  }
  if (sent === 0) return unknown('kafka', 'no message was acknowledged', details);
  return unseen > 0 ? unknown('kafka', text, details) : valid('kafka', text, details);
}
