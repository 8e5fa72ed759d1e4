/**
 * The clients of Maelstrom's workloads: operations in, message bodies out, and back.
 *
 * Source: doc/workloads.md of jepsen-io/maelstrom.
 */
import type { Client, ClientFactory } from '../../harness/core/model/target.ts';
import type { Completion, Invocation, Json, JsonObject, Nanos } from '../../harness/core/model/types.ts';
import { kafkaClient } from './kafka-client.ts';
import { keyFrom, numberKey } from './keys.ts';
import { type Asking, ask, code } from './rpc.ts';

/** How one operation is said, and what its answer means. */
type Phrase = Pick<Asking, 'body' | 'hear' | 'except' | 'patience'>;
type Vocabulary = Readonly<Record<string, (invocation: Invocation) => Phrase>>;

const nothing = (): Json => null;
const field =
  (name: string) =>
  (body: JsonObject): Json | undefined =>
    body[name];
/** Go and others write `null` for a list in which nothing is. */
const listIn =
  (name: string) =>
  (body: JsonObject): Json | undefined =>
    body[name] === null ? [] : Array.isArray(body[name]) ? body[name] : undefined;
const numberIn =
  (name: string) =>
  (body: JsonObject): Json | undefined =>
    typeof body[name] === 'number' ? body[name] : undefined;

const gSet: Vocabulary = {
  add: ({ input }) => ({ body: { type: 'add', element: input }, hear: nothing }),
  read: () => ({ body: { type: 'read' }, hear: listIn('value') }),
};

const counter: Vocabulary = {
  add: ({ input }) => ({ body: { type: 'add', delta: input }, hear: nothing }),
  read: () => ({ body: { type: 'read' }, hear: numberIn('value') }),
};

/** Maelstrom's give up after a second: a client that waits long sees little of what goes wrong meanwhile. */
const patience: Nanos = 2_000_000_000;

const linKv: Vocabulary = {
  read: ({ key = '' }) => ({
    body: { type: 'read', key: numberKey(key) },
    patience,
    hear: field('value'),
    // A key that is not there holds nothing: that is an answer.
    except: (number): Completion | undefined =>
      number === code.keyDoesNotExist ? { type: 'ok', output: null } : undefined,
  }),
  write: ({ key = '', input }) => ({
    body: { type: 'write', key: numberKey(key), value: input },
    patience,
    hear: nothing,
  }),
  cas: ({ key = '', input }) => {
    const [from = null, to = null] = Array.isArray(input) ? (input as readonly Json[]) : [];
    return {
      body: { type: 'cas', key: numberKey(key), from, to },
      patience,
      hear: nothing,
      except: (number) => (number === code.preconditionFailed ? { type: 'fail', error: 'precondition' } : undefined),
    };
  },
};

type Step = readonly [word: string, key: Json, value: Json];

const stepsIn = ({ txn }: JsonObject): Json | undefined =>
  Array.isArray(txn) && txn.every((step) => Array.isArray(step) && step.length === 3)
    ? (txn as readonly Step[]).map(([word, key, value]) => [word, keyFrom(key), value])
    : undefined;

const transactions: Vocabulary = {
  txn: ({ input }) => {
    const steps = input as readonly (readonly [string, string, Json])[];
    const txn = steps.map(([word, key, value]) => [word, numberKey(key), value]);
    return { body: { type: 'txn', txn }, hear: stepsIn };
  },
};

const vocabularies: Readonly<Record<string, Vocabulary>> = {
  echo: { echo: ({ input }) => ({ body: { type: 'echo', echo: input }, hear: field('echo') }) },
  'unique-ids': { generate: () => ({ body: { type: 'generate' }, hear: field('id') }) },
  broadcast: {
    broadcast: ({ input }) => ({ body: { type: 'broadcast', message: input }, hear: nothing }),
    read: () => ({ body: { type: 'read' }, hear: listIn('messages') }),
  },
  'g-set': gSet,
  'g-counter': counter,
  'pn-counter': counter,
  'lin-kv': linKv,
  'txn-list-append': transactions,
  'txn-rw-register': transactions,
};

/** By workload. */
export const programClients: Readonly<Record<string, ClientFactory>> = {
  ...Object.fromEntries(Object.entries(vocabularies).map(([name, words]) => [name, speaking(words)])),
  kafka: kafkaClient,
};

function speaking(vocabulary: Vocabulary): ClientFactory {
  return (connection): Client => ({
    invoke(invocation, done) {
      const phrase = vocabulary[invocation.action];
      if (phrase === undefined) throw new Error(`this client does not know the action ${invocation.action}`);
      ask({ connection, node: invocation.node ?? connection.node, ...phrase(invocation) }, done);
    },
    close() {},
  });
}
