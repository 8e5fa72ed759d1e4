/**
 * Checks a history of Jepsen's or Maelstrom's Kafka workload by the rules of `jepsen.tests.kafka`.
 *
 * As in Jepsen, the sends of different transactions may interleave, so write cycles (G0) are allowed. If the test used
 * `subscribe`, a rebalance may move a consumer at any time, so it may skip or go back between two operations.
 */
import { compareWhole, type Whole } from '../../harness/core/history/exact-json.ts';
import type { History, Operation } from '../../harness/core/model/types.ts';
import type { Anomaly, Verdict } from '../../harness/core/model/verdict.ts';
import { list } from '../models/model-adapter.ts';
import { checkCycles } from './jepsen-kafka-cycles.ts';
import {
  type Analysis,
  analyze,
  eachMessage,
  keyName,
  type Log,
  type Message,
  type Transaction,
} from './jepsen-kafka-logs.ts';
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

export function checkJepsenKafka({ operations }: History): Verdict {
  const analysis = analyze(operations);
  const { transactions, logs, committed } = analysis;
  const { sends, polls } = checkClients(analysis);
  const isSubscribed = operations.some(({ action }) => action === 'subscribe');
  const sent = [...logs].flatMap(([key, { senders, pollers }]) =>
    [...senders]
      .filter(([, sender]) => committed.has(sender))
      .map(([id, sender]) => ({ key, id, sender, isPolled: pollers.has(id) })),
  );
  const unseen = sent.filter(({ sender, isPolled }) => !isPolled && sender.completion.type === 'ok');
  const anomalies = [
    ...[...logs].flatMap(([key, log]) => [...checkOffsets(key, log), ...checkLosses(key, log, committed)]),
    ...transactions.flatMap((transaction) => checkTransaction(transaction, logs)),
    ...checkCycles(analysis),
    ...(isSubscribed ? [] : polls),
    ...sends,
    ...checkFinalPolls(transactions, unseen),
  ];
  const counts = {
    sent: sent.filter(({ sender, isPolled }) => isPolled || sender.completion.type === 'ok').length,
    logs: logs.size,
    polls: transactions.filter((transaction) => transaction.polls.size > 0).length,
    unseen: unseen.length,
  };
  const allowed = `, ${polls.length} skips or rewinds between polls (allowed with subscribe)`;
  return kafkaVerdict(anomalies, counts, isSubscribed && polls.length > 0 ? allowed : '');
}

/** Each offset holds one message, each message has one offset, and each polled message was sent. */
function checkOffsets(key: string, { messagesAt, offsetsOf, pollers, senders }: Log): Anomaly[] {
  const anomalies: Anomaly[] = [];
  for (const [offset, messages] of messagesAt) {
    const [first, second] = [...messages].map(([id, operation]) => ({ offset, id, operation }));
    if (first !== undefined && second !== undefined) anomalies.push(inconsistentOffsets(key, first, second));
  }
  for (const [id, offsets] of offsetsOf) {
    const [first, second] = [...offsets].map(([offset, operation]) => ({ offset, id, operation }));
    if (first !== undefined && second !== undefined) anomalies.push(duplicateWrite(key, first, second));
  }
  for (const [id, poll] of pollers) anomalies.push(...checkSender(key, id, senders.get(id), poll));
  return anomalies;
}

/** A committed message is lost if no successful poll returned it, but one returned a message at or after its offset. */
function checkLosses(key: string, log: Log, committed: Analysis['committed']): Anomaly[] {
  const offsetsOf = (id: string): Whole[] => [...(log.offsetsOf.get(id)?.keys() ?? [])].sort(compareWhole);
  let highest: Sighting | undefined;
  for (const [id, operation] of log.pollers) {
    const [offset] = offsetsOf(id);
    if (offset === undefined) continue;
    if (highest === undefined || compareWhole(offset, highest.offset) > 0) highest = { offset, id, operation };
  }
  return [...log.senders].flatMap(([id, operation]) => {
    if (highest === undefined || log.pollers.has(id) || !committed.has(operation)) return [];
    const offset = offsetsOf(id).at(-1);
    if (offset === undefined || compareWhole(offset, highest.offset) > 0) return [];
    return [lostWrite(key, { offset, id, operation }, highest)];
  });
}

/** The message at its offset in the log. Undefined if no poll and no committed send shows where it is. */
function locate(log: Log | undefined, message: Message | undefined, operation: Operation): Sighting | undefined {
  const offsets = message && log?.offsetsOf.get(message.id);
  if (message === undefined || offsets === undefined) return undefined;
  const [known] = offsets.keys();
  const offset = message.offset !== undefined && offsets.has(message.offset) ? message.offset : (known as Whole);
  return { offset, id: message.id, operation };
}

function checkPollOrder(log: Log | undefined, advance: Advance): Anomaly[] {
  const skipped = offsetsBetween(log?.offsets ?? [], advance.from, advance.to);
  const [offset] = skipped;
  if (offset === undefined) return checkAdvance(advance, 0);
  const [first] = [...(log?.messagesAt.get(offset) ?? [])].map(([id, operation]) => ({ offset, id, operation }));
  return checkAdvance(advance, skipped.length, first);
}

/** Within a transaction, sends and polls follow the log's order, and polls return only what other operations sent. */
function checkTransaction({ operation, sends, polls, moved }: Transaction, logs: Analysis['logs']): Anomaly[] {
  const anomalies: Anomaly[] = [];
  const eachPair = (byKey: Transaction['sends'], check: (key: string, a: Sighting, b: Sighting) => Anomaly[]): void => {
    for (const [key, messages] of byKey) {
      const located = messages.map((message) => locate(logs.get(key), message, operation));
      for (const [position, second] of located.entries()) {
        const first = located[position - 1];
        if (first !== undefined && second !== undefined) anomalies.push(...check(key, first, second));
      }
    }
  };
  eachPair(sends, checkSendOrder);
  eachPair(polls, (key, first, second) =>
    moved.includes(key)
      ? []
      : checkPollOrder(logs.get(key), { key, from: first.offset, to: second.offset, polls: [operation] }),
  );
  for (const [key, { id }] of eachMessage(polls)) {
    // `checkOffsets` covers the messages that a successful operation polled.
    const log = logs.get(key);
    if (!log?.senders.has(id) && !log?.pollers.has(id)) anomalies.push(...checkSender(key, id, undefined, operation));
  }
  for (const [key, { id }] of eachMessage(sends)) {
    if (polls.get(key)?.some((polled) => polled.id === id) !== true) continue;
    const because = `Precommitted read: operation ${operation.index} polled ${id} from log ${key}, which it had sent and not yet committed.`;
    anomalies.push(anomaly('precommitted-read', because, { key, ids: [id], operations: [operation] }));
  }
  return anomalies;
}

/** A client's position in each log: the last message that it sent or polled, if its offset is known. */
type Positions = Map<string, Sighting | undefined>;

/**
 * Compares each client's operations with its previous ones. An assign or subscribe keeps the positions of the keys that stay
 * assigned. Only a successful poll advances a consumer: after an abort it must resume from its previous position.
 */
function checkClients({ transactions, logs }: Analysis): { sends: Anomaly[]; polls: Anomaly[] } {
  const found: { sends: Anomaly[]; polls: Anomaly[] } = { sends: [], polls: [] };
  const clients = new Map<number, { readonly sent: Positions; readonly polled: Positions }>();
  for (const { operation, sends, polls, moved } of transactions) {
    const { process, action, input, completion } = operation;
    const client = clients.get(process) ?? { sent: new Map(), polled: new Map() };
    clients.set(process, client);
    for (const key of moved) client.polled.delete(key);
    if ((action === 'assign' || action === 'subscribe') && completion.type !== 'fail') {
      const assigned = new Set(list(input).map(keyName));
      for (const positions of [client.sent, client.polled]) {
        for (const key of positions.keys()) if (!assigned.has(key)) positions.delete(key);
      }
    }
    for (const [key, messages] of polls) {
      const log = logs.get(key);
      const [previous, next] = [client.polled.get(key), locate(log, messages[0], operation)];
      if (previous !== undefined && next !== undefined) {
        const advance = { key, from: previous.offset, to: next.offset, polls: [previous.operation, operation] };
        found.polls.push(...checkPollOrder(log, advance));
      }
      if (completion.type === 'ok') client.polled.set(key, locate(log, messages.at(-1), operation));
    }
    if (completion.type === 'fail') continue;
    for (const [key, messages] of sends) {
      const [previous, next] = [client.sent.get(key), locate(logs.get(key), messages[0], operation)];
      if (previous !== undefined && next !== undefined) found.sends.push(...checkSendOrder(key, previous, next));
      client.sent.set(key, locate(logs.get(key), messages.at(-1), operation));
    }
  }
  return found;
}

/**
 * Jepsen ends a test by polling every log from the beginning. An acknowledged message that these final polls do not return is
 * an anomaly. Without final polls, such a message only makes the verdict unknown.
 */
function checkFinalPolls(
  transactions: readonly Transaction[],
  unseen: readonly { readonly key: string; readonly id: string; readonly sender: Operation }[],
): Anomaly[] {
  const rewound = new Map<number, readonly string[]>();
  const finalPolls = new Map<string, Operation>();
  for (const { operation, moved } of transactions) {
    const { process, action, completion } = operation;
    if (completion.type !== 'ok') continue;
    if (action === 'assign') rewound.set(process, moved);
    else if (action === 'poll') for (const key of rewound.get(process) ?? []) finalPolls.set(key, operation);
  }
  return unseen.flatMap(({ key, id, sender }) => {
    const poll = finalPolls.get(key);
    if (poll === undefined || poll.calledAt < (sender.returnedAt ?? Infinity)) return [];
    const because = `Unseen message: ${id} was acknowledged in log ${key} (operation ${sender.index}), but the final polls did not return it.`;
    return [anomaly('unseen', because, { key, ids: [id], operations: [sender, poll] })];
  });
}
