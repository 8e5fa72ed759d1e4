/**
 * Reads a history of Jepsen's Kafka workload (`jepsen.tests.kafka`) and reconstructs its logs. Each operation is a transaction
 * of `[:send key message]` and `[:poll]` steps.
 *
 * A poll is evidence even if its transaction failed or timed out, because a consumer must never receive uncommitted data. The
 * offset of a send is evidence only if the transaction committed.
 */
import { compareWhole, isWhole, type Whole } from '../../harness/core/history/exact-json.ts';
import type { Json, Operation } from '../../harness/core/model/types.ts';
import { append } from '../models/collections.ts';
import { list } from '../models/model-adapter.ts';

export interface Message {
  /** The message as JSON text. */
  readonly id: string;
  readonly offset: Whole | undefined;
}

export interface Transaction {
  readonly operation: Operation;
  /** By key, in the order of the steps. */
  readonly sends: ReadonlyMap<string, readonly Message[]>;
  readonly polls: ReadonlyMap<string, readonly Message[]>;
  /** Keys whose consumer position was moved during the operation, by a rebalance or a seek to the beginning. */
  readonly moved: readonly string[];
}

export interface Log {
  /** The operation that sent each message. */
  readonly senders: Map<string, Operation>;
  /** The first successful operation that polled each message. */
  readonly pollers: Map<string, Operation>;
  /** For each offset, the messages seen there and the first operation that saw each. */
  readonly messagesAt: Map<Whole, Map<string, Operation>>;
  /** For each message, the offsets at which it was seen and the first operation that saw it at each. */
  readonly offsetsOf: Map<string, Map<Whole, Operation>>;
  /** The offsets known to hold a message, ascending. */
  offsets: readonly Whole[];
}

export interface Analysis {
  readonly transactions: readonly Transaction[];
  readonly logs: ReadonlyMap<string, Log>;
  /** Operations that succeeded, or whose outcome is unknown but one of whose messages was polled. */
  readonly committed: ReadonlySet<Operation>;
}

const isStep = (step: Json): boolean => Array.isArray(step) && (step[0] === 'send' || step[0] === 'poll');

/** Whether the operation is a list of send and poll steps. */
export const isKafkaTransaction = ({ input }: Operation): boolean =>
  list(input).length > 0 && list(input).every(isStep);

export const keyName = (key: Json): string => (typeof key === 'string' ? key : JSON.stringify(key));

export function analyze(operations: readonly Operation[]): Analysis {
  const transactions = operations.map(transactionOf);
  const logs = new Map<string, Log>();
  const logOf = (key: string): Log =>
    entry(logs, key, () => ({
      senders: new Map(),
      pollers: new Map(),
      messagesAt: new Map(),
      offsetsOf: new Map(),
      offsets: [],
    }));
  for (const { operation, sends, polls } of transactions) {
    for (const [key, { id }] of eachMessage(sends)) {
      const { senders } = logOf(key);
      // If a send was retried, an attempt that did not fail explains the message.
      if (!senders.has(id) || operation.completion.type !== 'fail') senders.set(id, operation);
    }
    if (operation.completion.type !== 'ok') continue;
    for (const [key, { id }] of eachMessage(polls)) entry(logOf(key).pollers, id, () => operation);
  }
  const committed = new Set<Operation>();
  for (const { operation, sends, polls } of transactions) {
    const { type } = operation.completion;
    const wasPolled = (): boolean => [...eachMessage(sends)].some(([key, { id }]) => logOf(key).pollers.has(id));
    if (type === 'ok' || (type === 'info' && wasPolled())) committed.add(operation);
    for (const messages of committed.has(operation) ? [sends, polls] : [polls]) {
      for (const [key, { id, offset }] of eachMessage(messages)) {
        const { messagesAt, offsetsOf } = logOf(key);
        if (offset === undefined) continue;
        const messagesThere = entry(messagesAt, offset, () => new Map<string, Operation>());
        if (messagesThere.has(id)) continue;
        messagesThere.set(id, operation);
        entry(offsetsOf, id, () => new Map<Whole, Operation>()).set(offset, operation);
      }
    }
  }
  for (const log of logs.values()) log.offsets = [...log.messagesAt.keys()].sort(compareWhole);
  return { transactions, logs, committed };
}

export function* eachMessage(byKey: Transaction['sends']): Generator<readonly [key: string, message: Message]> {
  for (const [key, messages] of byKey) for (const message of messages) yield [key, message];
}

function entry<K, V>(map: Map<K, V>, key: K, create: () => V): V {
  const value = map.get(key) ?? create();
  map.set(key, value);
  return value;
}

function transactionOf(operation: Operation): Transaction {
  // The history reader keeps these two fields for Kafka operations, whatever their outcome.
  const { output = null, moved = [] } = operation.completion as { output?: Json; moved?: readonly Json[] };
  const completed = list(output).filter(isStep);
  const sends = new Map<string, Message[]>();
  const polls = new Map<string, Message[]>();
  for (const step of completed.length > 0 ? completed : list(operation.input).filter(isStep)) {
    const [verb, argument = null, sent = null] = list(step);
    if (verb === 'send') append(sends, keyName(argument), messageOf(Array.isArray(sent) ? sent : [null, sent]));
    else if (typeof argument === 'object' && argument !== null) {
      for (const [key, pairs] of Object.entries(argument)) {
        for (const pair of list(pairs as Json)) append(polls, key, messageOf(pair));
      }
    }
  }
  return { operation, sends, polls, moved: list(moved).map(keyName) };
}

function messageOf(pair: Json): Message {
  const [offset, message = null] = list(pair);
  return { id: JSON.stringify(message), offset: isWhole(offset) ? offset : undefined };
}
