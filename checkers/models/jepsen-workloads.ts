/**
 * Checks that Jepsen's own library has for its workloads: money that is moved, forks of a snapshot, writes seen in the wrong
 * order, rows that exclude each other, sets and queues of which nothing may be lost. Each is one promise, weaker than what an
 * object of that kind promises when it is linearizable.
 *
 * The workload's own settings are not in a history. So the total of a bank is what most reads came to, unless
 * one is given.
 */
import {
  type AppendOp,
  type BankOp,
  checkBank,
  checkCausalReverse,
  checkInsertPairs,
  checkLongFork,
  type DerivedResult,
  type InsertOp,
  type Key,
  type Transaction,
  type Value,
} from 'pitchpole/elle-ts';
import type { History, Json, Operation } from '../../harness/core/model/types.ts';
import { type Checker, invalid, together, unknown, type Verdict, valid } from '../../harness/core/model/verdict.ts';
import { linearizable } from '../consistency/linearizable.ts';
import { uniqueIds } from '../consistency/unique-ids.ts';
import { setFull, totalQueue } from '../durability/nothing-lost.ts';
import { registersOf } from '../transactions/transactions.ts';
import { maelstromWorkloads } from './maelstrom-workloads.ts';
import { list } from './model-adapter.ts';

export interface WorkloadCheck {
  readonly about: string;
  /** What `initial` may say, where it may say anything. */
  readonly initial?: string;
  checker(initial?: Json): Checker;
}

/** By the names that `--model` takes. */
export const jepsenWorkloads: Readonly<Record<string, WorkloadCheck>> = {
  bank: {
    about: 'transfers between accounts; each read of all balances comes to the same total, and none is below 0',
    initial: 'the total of all balances',
    checker: (initial) => ({ name: 'bank', check: (history) => bank(history, initial) }),
  },
  'long-fork': workload('long-fork', 'two readers see two writes in the same order', ({ operations }) => {
    const transactions = registersOf(operations);
    return typeof transactions === 'string' ? transactions : checkLongFork(transactions);
  }),
  'causal-reverse': workload('causal-reverse', 'who sees a write sees all that was over before it began', (history) =>
    checkCausalReverse(transactionsOf(history, insertsAndReads)),
  ),
  causal: {
    about: 'each register is read as its one client has left it, from 0 on',
    checker: () => ({ name: 'causal', check: (history) => causalRegister(history) }),
  },
  g2: workload('g2', 'of two rows that exclude each other at most one is inserted', (history) =>
    checkInsertPairs(transactionsOf(history, pairsOfRows)),
  ),
  'set-full': { about: 'elements that were added stay, sooner or later, in every read', checker: eachKey(setFull()) },
  'total-queue': {
    about: 'what was enqueued is dequeued, in any order, once it was drained',
    checker: eachKey(totalQueue()),
  },
  'unique-ids': { about: 'no id is given out twice', checker: uniqueIds },
  ...maelstromWorkloads,
};

/** Independent keys are as many objects; what is told is of the first that is not as promised. */
function eachKey({ name, check }: Checker): () => Checker {
  const judge = (history: History): Verdict => {
    const keys = [...new Set(history.operations.map(({ key }) => key))];
    if (keys.length <= 1) return check(history);
    const verdicts = keys.map((one) => {
      const operations = history.operations.filter(({ key }) => key === one);
      return { key: one, verdict: check({ ...history, operations }) };
    });
    const worst = together(verdicts.map(({ verdict }) => verdict));
    const first = verdicts.find(({ verdict }) => verdict.valid === worst);
    if (first === undefined) return check(history);
    return { ...first.verdict, summary: `${keys.length} keys; ${first.key}: ${first.verdict.summary}` };
  };
  return () => ({ name, check: judge });
}

function workload(name: string, about: string, judge: (history: History) => DerivedResult | string): WorkloadCheck {
  const check = (history: History): Verdict => {
    const result = judge(history);
    return typeof result === 'string' ? unknown(name, result) : told(name, about, result);
  };
  return { about, checker: () => ({ name, check }) };
}

function told(name: string, about: string, result: DerivedResult): Verdict {
  const { verdict, reason = 'nothing could be judged', judged, anomalies, anomalyTypes } = result;
  if (verdict === 'unknown') return unknown(name, reason);
  const counted = `${judged} ${judged === 1 ? 'operation' : 'operations'} judged as ${name}`;
  if (verdict === 'valid') return valid(name, `${counted}: ${about}`);
  const found = anomalies.map(({ type, message, transactions }) => ({
    name: type,
    because: message,
    operations: transactions,
  }));
  return invalid(name, found, `${counted}: ${anomalyTypes.join(', ')}. ${found[0]?.because}.`);
}

/** `undefined`: the operation is no part of it. */
type Words<Op> = (operation: Operation) => readonly Op[] | undefined;

function transactionsOf<Op>({ operations }: History, words: Words<Op>): Transaction<Op>[] {
  return operations.map((operation) => {
    const { process, completion, calledAt, returnedAt } = operation;
    const returned = completion.type === 'info' || returnedAt === undefined ? {} : { return: returnedAt };
    return { process, type: completion.type, ops: words(operation) ?? [], call: calledAt, ...returned };
  });
}

const scalar = (value: Json | undefined): Key =>
  typeof value === 'number' || typeof value === 'string' ? value : JSON.stringify(value ?? null);

const insertsAndReads: Words<AppendOp> = ({ action, key = 'the list', input, completion }) => {
  if (action !== 'read') return [['append', key, scalar(input)]];
  return completion.type === 'ok' ? [['r', key, list(completion.output).map(scalar)]] : undefined;
};

/** `[a-id nil]` or `[nil b-id]` under a key, or `[key [a-id nil]]` where keys are not tagged. */
const pairsOfRows: Words<InsertOp> = ({ key, input, index }) => {
  const name = key ?? scalar(list(input)[0]);
  const ids = key === undefined ? list(list(input)[1] ?? null) : list(input);
  const id: Value = scalar(ids.find((one) => one !== null) ?? index);
  return [['insert', name, id]];
};

/** One client a register reads, writes and reads again; a read of nil says nothing. */
function causalRegister(history: History): Verdict {
  const operations = history.operations.map((operation): Operation => {
    const isRead = operation.action.startsWith('read');
    const { completion } = operation;
    const saysNothing = isRead && completion.type === 'ok' && completion.output === null;
    const known = saysNothing ? ({ type: 'info', error: 'a read of nil' } as const) : completion;
    return { ...operation, action: isRead ? 'read' : operation.action, completion: known };
  });
  return { ...linearizable({ model: 'register', initial: 0 }).check({ ...history, operations }), checker: 'causal' };
}

/** All balances, as a map of accounts, as pairs, or as steps `[:r account balance]`. */
export function balancesOf(value: Json): readonly (readonly [Key, number | null])[] | undefined {
  const entries: readonly Json[] = Array.isArray(value)
    ? (value as readonly Json[]).map((one) => list(one).slice(-2))
    : typeof value === 'object' && value !== null
      ? Object.entries(value)
      : [];
  const balances = entries.map((entry) => list(entry) as readonly [Key, number | null]);
  const isBalance = ([account, balance]: readonly [Key, number | null]): boolean =>
    account !== undefined && (typeof balance === 'number' || balance === null);
  return balances.length > 0 && balances.every(isBalance) ? balances : undefined;
}

function bank(history: History, initial: Json | undefined): Verdict {
  const reads: Words<BankOp> = ({ action, completion }) => {
    if (completion.type !== 'ok' || (action !== 'read' && action !== 'txn')) return undefined;
    return balancesOf(completion.output)?.map(([account, balance]) => ['r', account, balance]);
  };
  const transactions = transactionsOf(history, reads);
  const accounts = new Set<Key>();
  const totals = new Map<number, number>();
  for (const { ops } of transactions) {
    for (const [, account] of ops) accounts.add(account);
    const sum = ops.reduce((all, op) => all + Number(op[2] ?? 0), 0);
    if (ops.length > 0) totals.set(sum, (totals.get(sum) ?? 0) + 1);
  }
  const most = Math.max(...totals.values());
  const total = typeof initial === 'number' ? initial : [...totals].find(([, count]) => count === most)?.[0];
  if (total === undefined) return unknown('bank', 'nobody read any balances');
  const about = `the balances come to ${total} in each read`;
  return told('bank', about, checkBank(transactions, { accounts: [...accounts], total }));
}
