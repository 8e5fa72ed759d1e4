/**
 * Clients that use one Cassandra node as their coordinator. No error counts as a definite failure, because a failed
 * write may have reached some replicas.
 */
import { sum } from 'es-toolkit';
import type { VariantSettings } from '#harness/core/model/types';
import { casAction, clientsOf } from '../parts/actions.ts';
import { withSession } from '../parts/session-client.ts';
import { clientPort } from './cluster.ts';
import { openSession } from './session.ts';

const attempts = 5;

async function connect(address: string, variant: VariantSettings) {
  const session = await openSession(address);
  const execute = (statement: string, level = String(variant.consistency)) => session.query(statement, level);
  const values = (from: string, level?: string) => execute(`select v from ${from}`, level);
  const registers = variant.keepsTombstones === true ? 't.registers' : 't.registers_without_grace';
  return { ...session, address, execute, values, registers };
}

const clientOf = clientsOf(connect, clientPort);
const insert = (key: string, id: unknown, value: unknown): string =>
  `insert into t.members (k, id, v) values ('${key}', '${id}', ${value})`;

export const registerClient = clientOf({
  read: async ({ values, registers }, { key, variant }) =>
    (await values(`${registers} where k = '${key}'`, variant.lightweight === true ? 'serial' : undefined))[0],
  write({ execute, registers }, { key, input, variant }) {
    const change = input === null ? `delete from ${registers}` : `update ${registers} set v = ${input}`;
    // A condition that is always true turns the write into a lightweight transaction.
    return execute(`${change} where k = '${key}'${variant.lightweight === true ? ' if v != -1' : ''}`);
  },
  cas: casAction(
    async ({ execute, registers }, key, expected, replacement) =>
      (await execute(`update ${registers} set v = ${replacement} where k = '${key}' if v = ${expected}`))[0] === 1,
  ),
});

export const setClient = clientOf({
  add: ({ execute }, { key, input }) => execute(insert(key, input, input)),
  read: ({ values }, { key }) => values(`t.members where k = '${key}'`),
});

export const pairClient = clientOf({
  write: ({ execute }, { input, variant }) =>
    execute(
      `begin batch ${insert('a', 1, input)}; ${insert(variant.onePartition === true ? 'a' : 'b', 2, input)}; apply batch`,
    ),
  read: ({ values }) => values("t.members where k in ('a', 'b')"),
});

/** Models an application that retries an increment after an error. */
export const counterClient = clientOf({
  async add({ execute, address }, { key, input, variant, cluster }) {
    const statement =
      variant.counterColumn === true
        ? `update t.counters set v = v + ${input} where k = '${key}'`
        : insert(key, `${cluster.process}-${cluster.now()}`, input);
    const retry = () => withSession(openSession)(address, ({ query }) => query(statement, String(variant.consistency)));
    let sending = execute(statement);
    for (let attempt = 1; attempt < attempts; attempt++) sending = sending.catch(retry);
    await sending;
  },
  async read({ values }, { key, variant }) {
    const amounts = await values(`t.${variant.counterColumn === true ? 'counters' : 'members'} where k = '${key}'`);
    return sum(amounts);
  },
});
