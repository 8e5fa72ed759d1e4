/** Clients of one Cassandra node as their coordinator. No error is taken for a refusal: a write that failed may be on some replicas. */
import type { VariantSettings } from '../../../harness/core/types.ts';
import { clientsOf, comparing } from '../parts/actions.ts';
import { inTime, load } from '../parts/library.ts';
import { clientPort } from './cluster.ts';

export const library = 'cassandra-driver';

const timeoutMs = 1500;
const attempts = 5;

async function connect(address: string, variant: VariantSettings) {
  const { Client, policies, types } = load<typeof import('cassandra-driver')>(library);
  const { AllowListPolicy, RoundRobinPolicy } = policies.loadBalancing;
  const client = new Client({
    contactPoints: [address],
    protocolOptions: { maxVersion: 4 },
    isMetadataSyncEnabled: false,
    monitorReporting: { enabled: false },
    // This node alone, no retries, and timestamps by the coordinator's clock.
    policies: {
      loadBalancing: new AllowListPolicy(new RoundRobinPolicy(), [address]),
      retry: new policies.retry.FallthroughRetryPolicy(),
      timestampGeneration: null as never,
    },
  });
  const connecting = client.connect();
  let isOpen = true;
  const end = (): void => {
    isOpen = false;
    // While it connects it would not hear of it, and go on for ever.
    connecting.then(() => client.shutdown()).catch(() => {});
  };
  await inTime(connecting, 2 * timeoutMs).catch((error: unknown) => {
    end();
    throw error;
  });
  const ask = (text: string, level = variant.consistency) =>
    inTime(client.execute(text, [], { consistency: types.consistencies[level as 'one'] }), timeoutMs);
  const values = async (from: string, level = variant.consistency): Promise<number[]> =>
    (await ask(`select v from ${from}`, level)).rows.flatMap(({ v }) => (v === null ? [] : [Number(v)]));
  const registers = variant.keepsTombstones === true ? 't.registers' : 't.registers_without_grace';
  return { ask, values, registers, isOpen: () => isOpen, end };
}

const clientOf = clientsOf(connect, clientPort);
const insert = (key: string, id: unknown, value: unknown): string =>
  `insert into t.members (k, id, v) values ('${key}', '${id}', ${value})`;

export const registerClient = clientOf({
  read: async ({ values, registers }, { key, variant }) =>
    (await values(`${registers} where k = '${key}'`, variant.lightweight === true ? 'serial' : undefined))[0],
  write({ ask, registers }, { key, input, variant }) {
    const change = input === null ? `delete from ${registers}` : `update ${registers} set v = ${input}`;
    // A condition that always holds makes it a lightweight transaction.
    return ask(`${change} where k = '${key}'${variant.lightweight === true ? ' if v != -1' : ''}`);
  },
  cas: comparing(async ({ ask, registers }, key, expected, replacement) =>
    (await ask(`update ${registers} set v = ${replacement} where k = '${key}' if v = ${expected}`)).wasApplied(),
  ),
});

export const setClient = clientOf({
  add: ({ ask }, { key, input }) => ask(insert(key, input, input)),
  read: ({ values }, { key }) => values(`t.members where k = '${key}'`),
});

export const pairClient = clientOf({
  write: ({ ask }, { input, variant }) =>
    ask(
      `begin batch ${insert('a', 1, input)}; ${insert(variant.onePartition === true ? 'a' : 'b', 2, input)}; apply batch`,
    ),
  read: ({ values }) => values("t.members where k in ('a', 'b')"),
});

/** An application that sends again what had no answer. */
export const counterClient = clientOf({
  async add({ ask }, { key, input, variant, cluster }) {
    const statement =
      variant.counterColumn === true
        ? `update t.counters set v = v + ${input} where k = '${key}'`
        : insert(key, `${cluster.process}-${cluster.now()}`, input);
    const send = (left: number): Promise<unknown> =>
      left === 1 ? ask(statement) : ask(statement).catch(() => send(left - 1));
    await send(attempts);
  },
  async read({ values }, { key, variant }) {
    const amounts = await values(`t.${variant.counterColumn === true ? 'counters' : 'members'} where k = '${key}'`);
    return amounts.reduce((sum, amount) => sum + amount, 0);
  },
});
