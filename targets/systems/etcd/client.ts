/** etcd clients for a register, a set and list transactions. Each operation goes to exactly one member. */
import { promisedClient } from '#harness/core/model/define';
import type { ClientFactory, Connection } from '#harness/core/model/target';
import type { Completion, Invocation, Json, VariantSettings } from '#harness/core/model/types';
import { certainFailures, GatewayError, post } from './connection.ts';

/**
 * Short enough for several attempts during a fault. An election takes 1 to 2 s, so operations caught in one are `info`.
 */
const timeoutMs = 1000;

/** Supports `read`, `write` and `cas`. Values are stored as JSON text. */
export const registerClient: ClientFactory = (connection, variant) =>
  client(connection, async ({ action, input, key = '' }, call) => {
    const name = encode(`register/${key}`);
    switch (action) {
      case 'read': {
        const { kvs } = await call<Range>('kv/range', { key: name, ...consistency(variant) });
        return { type: 'ok', output: kvs?.[0] === undefined ? null : parse(kvs[0].value) };
      }
      case 'write':
        await call('kv/put', { key: name, value: encode(JSON.stringify(input)) });
        return { type: 'ok', output: null };
      case 'cas': {
        const [expected, replacement] = input as readonly [Json, Json];
        const compare =
          expected === null
            ? { key: name, target: 'CREATE', result: 'EQUAL', create_revision: '0' }
            : { key: name, target: 'VALUE', result: 'EQUAL', value: encode(JSON.stringify(expected)) };
        const success = [{ request_put: { key: name, value: encode(JSON.stringify(replacement)) } }];
        const { succeeded } = await call<{ succeeded?: boolean }>('kv/txn', { compare: [compare], success });
        return succeeded === true ? { type: 'ok', output: null } : { type: 'fail', error: 'precondition' };
      }
      default:
        throw new Error(`the register client does not support the action ${action}`);
    }
  });

/** Supports `add` and `read`. Each element is one etcd key, and a set is read by prefix in one request. */
export const setClient: ClientFactory = (connection, variant) =>
  client(connection, async ({ action, input, key = '' }, call) => {
    const prefix = `set/${key}/`;
    switch (action) {
      case 'add':
        await call('kv/put', { key: encode(prefix + String(input)), value: encode(JSON.stringify(input)) });
        return { type: 'ok', output: null };
      case 'read': {
        // A prefix range ends at the prefix with its last byte incremented: `/` becomes `0`.
        const range = { key: encode(prefix), range_end: encode(`set/${key}0`) };
        const { kvs = [] } = await call<Range>('kv/range', { ...range, ...consistency(variant) });
        return { type: 'ok', output: kvs.map(({ value }) => parse(value)) };
      }
      default:
        throw new Error(`the set client does not support the action ${action}`);
    }
  });

/**
 * Supports `add`, and a `read` of the member's own copy. An `add` is a transaction that first checks that none of the first 1,000
 * keys was written twice. It takes much longer to apply than a plain put, so that a crash often falls into the middle of one.
 */
export const replicaClient: ClientFactory = (connection) =>
  client(connection, async ({ action, input }, call) => {
    const keyOf = (member: Json): string => encode(`members/${String(member).padStart(9, '0')}`);
    if (action === 'read') {
      const all = { key: encode('members/'), range_end: encode('members0') };
      const { kvs = [] } = await call<Range>('kv/range', { ...all, serializable: true }, 10 * timeoutMs);
      return { type: 'ok', output: kvs.map(({ value }) => parse(value)) };
    }
    const { succeeded } = await call<{ succeeded?: boolean }>('kv/txn', {
      compare: [{ key: keyOf(0), range_end: keyOf(1000), target: 'VERSION', result: 'LESS', version: '2' }],
      success: [{ request_put: { key: keyOf(input), value: encode(JSON.stringify(input)) } }],
    });
    return succeeded === true ? { type: 'ok', output: null } : { type: 'fail', error: 'precondition' };
  });

/**
 * Supports `txn`: atomic appends to and reads of lists. The lists are read at one revision and written only if none has
 * changed since. Otherwise the transaction fails with no effect.
 */
export const transactionClient: ClientFactory = (connection, variant) =>
  client(connection, async ({ input }, call) => {
    const steps = input as readonly (readonly ['append' | 'r', string, Json])[];
    const keys = [...new Set(steps.map(([, key]) => key))];
    const ranges = keys.map((key) => ({ request_range: { key: encode(`list/${key}`), ...consistency(variant) } }));
    let read: { readonly responses?: readonly { readonly response_range?: Range }[] };
    try {
      read = await call('kv/txn', { success: ranges });
    } catch (error) {
      // No write has been sent yet, so the transaction has definitely failed.
      if (error instanceof GatewayError) return classify({ action: 'read' }, error);
      throw error;
    }
    const found = keys.map((_, index) => read.responses?.[index]?.response_range?.kvs?.[0]);
    const lists = new Map(keys.map((key, index) => [key, listOf(found[index]?.value)]));
    const appended = new Set<string>();
    const output = steps.map(([f, key, value]): Json => {
      if (f === 'r') return [f, key, lists.get(key) ?? []];
      lists.set(key, [...(lists.get(key) ?? []), value]);
      appended.add(key);
      return [f, key, value];
    });
    if (appended.size === 0) return { type: 'ok', output };
    const compare = keys.map((key, index) => {
      const unchanged = { target: 'MOD', result: 'EQUAL', mod_revision: found[index]?.mod_revision ?? '0' };
      return { key: encode(`list/${key}`), ...unchanged };
    });
    const success = [...appended].map((key) => ({
      request_put: { key: encode(`list/${key}`), value: encode(JSON.stringify(lists.get(key))) },
    }));
    const { succeeded } = await call<{ succeeded?: boolean }>('kv/txn', { compare, success });
    return succeeded === true ? { type: 'ok', output } : { type: 'fail', error: 'precondition' };
  });

const listOf = (base64: string | undefined): readonly Json[] =>
  base64 === undefined ? [] : (parse(base64) as readonly Json[]);

type Call = <T>(path: string, body: object, waitMs?: number) => Promise<T>;

const client = (connection: Connection, perform: (invocation: Invocation, call: Call) => Promise<Completion>) =>
  promisedClient(async (invocation) => {
    const address = connection.address(invocation.node ?? connection.node);
    try {
      return await perform(invocation, (path, body, waitMs = timeoutMs) => post(address, path, body, waitMs));
    } catch (error) {
      if (!(error instanceof GatewayError)) throw error;
      return classify(invocation, error);
    }
  });

/** Returns the completion of an operation that ended in an error. */
export function classify({ action }: Pick<Invocation, 'action'>, error: GatewayError): Completion {
  const text = `${error.code}: ${error.message}`;
  // A read has no side effects, so it is always safe to record it as failed.
  if (action === 'read') return { type: 'fail', error: text };
  const isDefinite = certainFailures.some(({ matches }) => matches(error));
  return isDefinite ? { type: 'fail', error: text } : { type: 'info', error: text };
}

/** A serializable read is served from the member's local state and may be stale. */
const consistency = (variant: VariantSettings): { serializable?: true } =>
  variant.serializableReads === true ? { serializable: true } : {};

export interface Range {
  readonly kvs?: readonly { readonly key: string; readonly value: string; readonly mod_revision: string }[];
}

export const encode = (text: string): string => Buffer.from(text).toString('base64');
export const parse = (base64: string): Json => JSON.parse(Buffer.from(base64, 'base64').toString()) as Json;
