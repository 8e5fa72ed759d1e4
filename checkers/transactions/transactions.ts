/**
 * Translates `txn` operations to elle-ts transactions.
 *
 * The reads of a transaction that did not succeed are unknown (`null`). If the output of an `ok` is not a list of steps, its
 * reads are dropped, because an empty read would count as an observation.
 */
import type { AppendOp, RegisterOp, Transaction } from 'pitchpole/elle-ts';
import type { Json, Operation } from '../../harness/core/model/types.ts';

/** `list-append` appends to lists and reads them whole. `rw-register` writes and reads registers. */
export const transactionWorkloads = ['list-append', 'rw-register'] as const;
export type TransactionWorkload = (typeof transactionWorkloads)[number];

/** Returns a string, the reason, if an operation is not such a transaction. */
export const appendsOf = (operations: readonly Operation[]): Transaction<AppendOp>[] | string =>
  transactionsOf(operations, ([f, key, value], known) => {
    if (!isScalar(key)) return undefined;
    if (f === 'append') return isScalar(value) ? [f, key, value] : undefined;
    if (f !== 'r') return undefined;
    if (!known) return [f, key, null];
    if (value === null) return [f, key, []];
    return Array.isArray(value) && value.every(isScalar) ? [f, key, value] : undefined;
  });

export const registersOf = (operations: readonly Operation[]): Transaction<RegisterOp>[] | string =>
  transactionsOf(operations, ([f, key, value], known) => {
    if (!isScalar(key)) return undefined;
    if (f === 'w') return isScalar(value) ? [f, key, value] : undefined;
    if (f !== 'r') return undefined;
    if (!known) return [f, key, null];
    return value === null || isScalar(value) ? [f, key, value] : undefined;
  });

type Translate<Op> = (step: readonly [Json, Json, Json], known: boolean) => Op | undefined;

function transactionsOf<Op>(operations: readonly Operation[], translate: Translate<Op>): Transaction<Op>[] | string {
  const transactions: Transaction<Op>[] = [];
  for (const { index, process, action, input, completion, calledAt, returnedAt } of operations) {
    if (action !== 'txn') return `operation ${index} is not a transaction: its action is \`${action}\``;
    const answered = completion.type === 'ok' && Array.isArray(completion.output);
    const steps = answered ? completion.output : input;
    if (!Array.isArray(steps)) return `operation ${index} is not a transaction: ${shown(steps)} is not a list of steps`;
    const ops: Op[] = [];
    for (const step of steps as readonly Json[]) {
      const [f = null, key = null, value = null] = Array.isArray(step) ? (step as readonly Json[]) : [];
      if (f === 'r' && completion.type === 'ok' && !answered) continue;
      const op = translate([f, key, value], answered);
      if (op === undefined) return `operation ${index} has an unsupported step: ${shown(step)}`;
      ops.push(op);
    }
    // A transaction with an unknown outcome may commit at any later time.
    const returned = completion.type === 'info' || returnedAt === undefined ? {} : { return: returnedAt };
    transactions.push({ process, type: completion.type, ops, call: calledAt, ...returned });
  }
  return transactions;
}

const isScalar = (value: Json): value is number | string => typeof value === 'number' || typeof value === 'string';

function shown(value: Json): string {
  const text = JSON.stringify(value);
  return text.length > 60 ? `${text.slice(0, 60)}…` : text;
}
