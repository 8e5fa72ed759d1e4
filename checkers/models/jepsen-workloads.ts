/**
 * The checkers of Jepsen's standard workloads. Each checks one invariant, which is weaker than linearizability.
 *
 * A history does not record the workload's settings, so the expected total of a bank is the most common total among its reads
 * unless one is given.
 */
import { sumBy } from 'es-toolkit';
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
import { counterBounds } from '../consistency/counter-bounds.ts';
import { linearizable } from '../consistency/linearizable.ts';
import { uniqueIds } from '../consistency/unique-ids.ts';
import { setFull, totalQueue } from '../durability/set-and-queue.ts';
import { registersOf } from '../transactions/transactions.ts';
import { append } from './collections.ts';
import { maelstromWorkloads } from './maelstrom-workloads.ts';
import { list } from './model-adapter.ts';

export interface WorkloadCheck {
  readonly about: string;
  /** The actions that the workload has. The first is the one that a history cannot be checked without. */
  readonly actions: readonly string[];
  /** The meaning of `initial`. Absent if the workload has no initial value. */
  readonly initial?: string;
  checker(initial?: Json): Checker;
}

/** By the names that `--model` accepts. */
export const jepsenWorkloads: Readonly<Record<string, WorkloadCheck>> = {
  bank: {
    about: 'transfers between accounts; every read of all balances has the same total and no negative balance',
    actions: ['read', 'transfer', 'txn'],
    initial: 'the total of all balances',
    checker: (initial) => ({ name: 'bank', check: (history) => bank(history, initial, false) }),
  },
  'bank-negative-balances': {
    about: 'transfers between accounts that may be overdrawn; every read of all balances has the same total',
    actions: ['read', 'transfer', 'txn'],
    initial: 'the total of all balances',
    checker: (initial) => ({ name: 'bank', check: (history) => bank(history, initial, true) }),
  },
  'long-fork': elleWorkload('long-fork', 'all reads see writes in the same order', ['txn'], ({ operations }) => {
    const transactions = registersOf(operations);
    return typeof transactions === 'string' ? transactions : checkLongFork(transactions);
  }),
  'causal-reverse': elleWorkload(
    'causal-reverse',
    'a read that sees a write also sees every write that completed before that one began',
    ['read', 'write'],
    (history) => checkCausalReverse(transactionsOf(history, insertsAndReads)),
  ),
  causal: {
    about: 'each register starts at 0, and its single client reads its own writes',
    actions: ['write', 'read', 'read-init'],
    checker: () => ({ name: 'causal', check: causalRegister }),
  },
  g2: elleWorkload('g2', 'at most one of two mutually exclusive rows is inserted', ['insert'], (history) =>
    checkInsertPairs(transactionsOf(history, pairsOfRows)),
  ),
  'set-full': {
    about: 'every added element eventually appears in all reads',
    actions: ['add', 'read'],
    checker: perKey(setFull()),
  },
  'total-queue': {
    about: 'every enqueued element is dequeued, in any order, by the time the queue is drained',
    actions: ['enqueue', 'dequeue', 'drain'],
    checker: perKey(totalQueue()),
  },
  'counter-bounds': {
    about: 'every read lies between the acknowledged and the attempted adds',
    actions: ['add', 'read'],
    checker: perKey(counterBounds()),
  },
  'unique-ids': { about: 'no ID is generated twice', actions: ['generate'], checker: uniqueIds },
  ...maelstromWorkloads,
};

/** Checks each independent key as its own object, and reports the first key with the worst verdict. */
function perKey({ name, check }: Checker): () => Checker {
  const checkKeys = (history: History): Verdict => {
    const byKey = new Map<string | undefined, Operation[]>();
    for (const operation of history.operations) append(byKey, operation.key, operation);
    if (byKey.size <= 1) return check(history);
    const verdicts = [...byKey].map(([key, operations]) => ({ key, verdict: check({ ...history, operations }) }));
    const worst = together(verdicts.map(({ verdict }) => verdict));
    const first = verdicts.find(({ verdict }) => verdict.valid === worst);
    if (first === undefined) return check(history);
    return { ...first.verdict, summary: `${byKey.size} keys; ${first.key}: ${first.verdict.summary}` };
  };
  return () => ({ name, check: checkKeys });
}

/** `run` returns a string, the reason, if the history does not fit the workload. */
function elleWorkload(
  name: string,
  about: string,
  actions: readonly string[],
  run: (history: History) => DerivedResult | string,
): WorkloadCheck {
  const check = (history: History): Verdict => {
    const result = run(history);
    return typeof result === 'string' ? unknown(name, result) : verdictOf(name, about, result);
  };
  return { about, actions, checker: () => ({ name, check }) };
}

function verdictOf(name: string, about: string, result: DerivedResult): Verdict {
  const { verdict, reason = 'there was nothing to check', judged: count, anomalies, anomalyTypes } = result;
  if (verdict === 'unknown') return unknown(name, reason);
  const checked = `${count} ${count === 1 ? 'operation' : 'operations'} checked as ${name}`;
  if (verdict === 'valid') return valid(name, `${checked}: ${about}`);
  const found = anomalies.map(({ type, message, transactions }) => ({
    name: type,
    because: message,
    operations: transactions,
  }));
  return invalid(name, found, `${checked}: ${anomalyTypes.join(', ')}. ${found[0]?.because}.`);
}

/** Translates an operation to Elle's micro-operations, or to undefined if the checker ignores it. */
type Translate<Op> = (operation: Operation) => readonly Op[] | undefined;

function transactionsOf<Op>({ operations }: History, translate: Translate<Op>): Transaction<Op>[] {
  return operations.map((operation) => {
    const { process, completion, calledAt, returnedAt } = operation;
    const returned = completion.type === 'info' || returnedAt === undefined ? {} : { return: returnedAt };
    return { process, type: completion.type, ops: translate(operation) ?? [], call: calledAt, ...returned };
  });
}

const scalar = (value: Json | undefined): Key =>
  typeof value === 'number' || typeof value === 'string' ? value : JSON.stringify(value ?? null);

const insertsAndReads: Translate<AppendOp> = ({ action, key = 'the list', input, completion }) => {
  if (action !== 'read') return [['append', key, scalar(input)]];
  return completion.type === 'ok' ? [['r', key, list(completion.output).map(scalar)]] : undefined;
};

/** `[a-id nil]` or `[nil b-id]` under a key, or `[key [a-id nil]]` if keys are not tagged. */
const pairsOfRows: Translate<InsertOp> = ({ key, input, index }) => {
  const name = key ?? scalar(list(input)[0]);
  const ids = key === undefined ? list(list(input)[1] ?? null) : list(input);
  const id: Value = scalar(ids.find((candidate) => candidate !== null) ?? index);
  return [['insert', name, id]];
};

/** Each register has one client, which alternates reads and writes. As in Jepsen, a read of nil is ignored. */
function causalRegister(history: History): Verdict {
  const operations = history.operations.map((operation): Operation => {
    const isRead = operation.action.startsWith('read');
    const isNilRead = isRead && operation.completion.type === 'ok' && operation.completion.output === null;
    const completion = isNilRead ? ({ type: 'info', error: 'a read of nil' } as const) : operation.completion;
    return { ...operation, action: isRead ? 'read' : operation.action, completion };
  });
  return { ...linearizable({ model: 'register', initial: 0 }).check({ ...history, operations }), checker: 'causal' };
}

/** Reads the balances from a map of accounts, a list of pairs, or steps `[:r account balance]`. */
export function balancesOf(value: Json): readonly (readonly [Key, number | null])[] | undefined {
  const entries: readonly Json[] = Array.isArray(value)
    ? (value as readonly Json[]).map((entry) => list(entry).slice(-2))
    : typeof value === 'object' && value !== null
      ? Object.entries(value)
      : [];
  const balances = entries.map((entry) => list(entry) as readonly [Key, number | null]);
  const isBalance = ([account, balance]: readonly [Key, number | null]): boolean =>
    account !== undefined && (typeof balance === 'number' || balance === null);
  return balances.length > 0 && balances.every(isBalance) ? balances : undefined;
}

function bank(history: History, initial: Json | undefined, negativeBalances: boolean): Verdict {
  const transactions = transactionsOf<BankOp>(history, ({ action, completion }) => {
    if (completion.type !== 'ok' || (action !== 'read' && action !== 'txn')) return undefined;
    return balancesOf(completion.output)?.map(([account, balance]) => ['r', account, balance]);
  });
  const accounts = new Set<Key>();
  const totals = new Map<number, number>();
  for (const { ops } of transactions) {
    for (const [, account] of ops) accounts.add(account);
    const sum = sumBy(ops, (op) => Number(op[2] ?? 0));
    if (ops.length > 0) totals.set(sum, (totals.get(sum) ?? 0) + 1);
  }
  const [mostCommon] = [...totals].sort(([, a], [, b]) => b - a)[0] ?? [];
  const total = typeof initial === 'number' ? initial : mostCommon;
  if (total === undefined) return unknown('bank', 'no balances were read');
  // A successful read of nil found no balance in any account.
  const withNilReads = transactions.map((transaction, position) => {
    const { action, completion } = history.operations[position] as Operation;
    if (action !== 'read' || completion.type !== 'ok' || completion.output !== null) return transaction;
    return { ...transaction, ops: [...accounts].map((account): BankOp => ['r', account, null]) };
  });
  const about = `the balances add up to ${total} in every read`;
  return verdictOf('bank', about, checkBank(withNilReads, { accounts: [...accounts], total, negativeBalances }));
}
