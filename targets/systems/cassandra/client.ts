/** Clients of one Cassandra node as their coordinator. No error is taken for a refusal: a write that failed may be on some replicas. */
import type { VariantSettings } from '../../../harness/core/model/types.ts';
import { clientsOf, comparing } from '../parts/actions.ts';
import { briefly } from '../parts/session-client.ts';
import { clientPort } from './cluster.ts';
import { openSession } from './session.ts';

const attempts = 5;

async function connect(address: string, variant: VariantSettings) {
  const session = await openSession(address);
  const ask = (statement: string, level = String(variant.consistency)) => session.query(statement, level);
  const values = (from: string, level?: string) => ask(`select v from ${from}`, level);
  const registers = variant.keepsTombstones === true ? 't.registers' : 't.registers_without_grace';
  return { ...session, address, ask, values, registers };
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
  cas: comparing(
    async ({ ask, registers }, key, expected, replacement) =>
      (await ask(`update ${registers} set v = ${replacement} where k = '${key}' if v = ${expected}`))[0] === 1,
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
  async add({ ask, address }, { key, input, variant, cluster }) {
    const statement =
      variant.counterColumn === true
        ? `update t.counters set v = v + ${input} where k = '${key}'`
        : insert(key, `${cluster.process}-${cluster.now()}`, input);
    const again = () => briefly(openSession)(address, ({ query }) => query(statement, String(variant.consistency)));
    let sending = ask(statement);
    for (let attempt = 1; attempt < attempts; attempt++) sending = sending.catch(again);
    await sending;
  },
  async read({ values }, { key, variant }) {
    const amounts = await values(`t.${variant.counterColumn === true ? 'counters' : 'members'} where k = '${key}'`);
    return amounts.reduce((sum, amount) => sum + amount, 0);
  },
});
