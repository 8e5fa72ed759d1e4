/**
 * Clients for Maelstrom's workloads, which translate operations into request bodies and responses into outputs.
 *
 * Source: doc/workloads.md of jepsen-io/maelstrom.
 */
import type { Client, ClientFactory } from '../../harness/core/model/target.ts';
import type { Completion, Invocation, Json, JsonObject, Nanos } from '../../harness/core/model/types.ts';
import { kafkaClient } from './kafka-client.ts';
import { keyFrom, numberKey } from './keys.ts';
import { call, defaultTimeout, errorCodes, type Rpc } from './rpc.ts';

/** For each action, how to build the request and interpret the response. */
type Protocol = Readonly<Record<string, (invocation: Invocation) => Omit<Rpc, 'connection' | 'node'>>>;

const nothing = (): Json => null;
const field =
  (name: string) =>
  (body: JsonObject): Json | undefined =>
    body[name];
/** Go and some other languages serialize an empty list as `null`. */
const listIn =
  (name: string) =>
  (body: JsonObject): Json | undefined =>
    body[name] === null ? [] : Array.isArray(body[name]) ? body[name] : undefined;
const numberIn =
  (name: string) =>
  (body: JsonObject): Json | undefined =>
    typeof body[name] === 'number' ? body[name] : undefined;

const gSet: Protocol = {
  add: ({ input }) => ({ body: { type: 'add', element: input }, parse: nothing }),
  read: () => ({ body: { type: 'read' }, parse: listIn('value') }),
};

const counter: Protocol = {
  add: ({ input }) => ({ body: { type: 'add', delta: input }, parse: nothing }),
  read: () => ({ body: { type: 'read' }, parse: numberIn('value') }),
};

/** Maelstrom's lin-kv clients time out after 1 s. A client that waits long misses what goes wrong in the meantime. */
const timeout: Nanos = 2_000_000_000;

export const clientTimeoutOf = (workload: string): Nanos => (workload === 'lin-kv' ? timeout : defaultTimeout);

const linKv: Protocol = {
  read: ({ key = '' }) => ({
    body: { type: 'read', key: numberKey(key) },
    timeout,
    parse: field('value'),
    // A missing key is a successful read of null.
    onError: (code): Completion | undefined =>
      code === errorCodes.keyDoesNotExist ? { type: 'ok', output: null } : undefined,
  }),
  write: ({ key = '', input }) => ({
    body: { type: 'write', key: numberKey(key), value: input },
    timeout,
    parse: nothing,
  }),
  cas: ({ key = '', input }) => {
    const [from = null, to = null] = Array.isArray(input) ? (input as readonly Json[]) : [];
    return {
      body: { type: 'cas', key: numberKey(key), from, to },
      timeout,
      parse: nothing,
      onError(code) {
        if (code === errorCodes.preconditionFailed)
          return { type: 'fail', error: 'precondition', kind: 'precondition' };
        if (code !== errorCodes.keyDoesNotExist) return undefined;
        return { type: 'fail', error: 'key-does-not-exist', kind: 'precondition' };
      },
    };
  },
};

type MicroOperation = readonly [verb: string, key: Json, value: Json];

const stepsIn = ({ txn }: JsonObject): Json | undefined =>
  Array.isArray(txn) && txn.every((step) => Array.isArray(step) && step.length === 3)
    ? (txn as readonly MicroOperation[]).map(([verb, key, value]) => [verb, keyFrom(key), value])
    : undefined;

const transactions: Protocol = {
  txn: ({ input }) => {
    const steps = input as readonly (readonly [string, string, Json])[];
    const txn = steps.map(([verb, key, value]) => [verb, numberKey(key), value]);
    return { body: { type: 'txn', txn }, parse: stepsIn };
  },
};

const protocols: Readonly<Record<string, Protocol>> = {
  echo: { echo: ({ input }) => ({ body: { type: 'echo', echo: input }, parse: field('echo') }) },
  'unique-ids': { generate: () => ({ body: { type: 'generate' }, parse: field('id') }) },
  broadcast: {
    broadcast: ({ input }) => ({ body: { type: 'broadcast', message: input }, parse: nothing }),
    read: () => ({ body: { type: 'read' }, parse: listIn('messages') }),
  },
  'g-set': gSet,
  'g-counter': counter,
  'pn-counter': counter,
  'lin-kv': linKv,
  'txn-list-append': transactions,
  'txn-rw-register': transactions,
};

/** Client factories by workload name. */
export const programClients: Readonly<Record<string, ClientFactory>> = {
  ...Object.fromEntries(Object.entries(protocols).map(([name, protocol]) => [name, clientFor(protocol)])),
  kafka: kafkaClient,
};

function clientFor(protocol: Protocol): ClientFactory {
  return (connection): Client => ({
    invoke(invocation, done) {
      const request = protocol[invocation.action];
      if (request === undefined) throw new Error(`this client does not support the action ${invocation.action}`);
      call({ connection, node: invocation.node ?? connection.node, ...request(invocation) }, done);
    },
    close() {},
  });
}
