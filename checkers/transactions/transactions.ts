/**
 * Translates `txn` operations to elle-ts transactions.
 *
 * The reads of a transaction that did not succeed are unknown (`null`). If the output of an `ok` is not a list of steps, its
 * reads are dropped, because an empty read would count as an observation.
 */

import type { AppendOp, RegisterOp, Transaction } from 'pitchpole/elle-ts';
import { truncate } from '../../harness/core/measure/format.ts';
import type { Json, Operation } from '../../harness/core/model/types.ts';

/** `list-append` appends to lists and reads them whole. `rw-register` writes and reads registers. */
export const transactionWorkloads = ['list-append', 'rw-register'] as const;
export type TransactionWorkload = (typeof transactionWorkloads)[number];

/** Returns a string, the reason, if an operation is not such a transaction. */
export const appendsOf = (operations: readonly Operation[]): Transaction<AppendOp>[] | string =>
  transactionsOf(operations, (step, known) => {
    const { 0: f, 1: key, 2: value } = step;
    if (!isScalar(key)) return undefined;
    if (f === 'append') return isScalar(value) ? (step as AppendOp) : undefined;
    if (f !== 'r') return undefined;
    if (!known) return [f, key, null];
    if (value === null) return [f, key, nothing];
    return Array.isArray(value) && areScalars(value) ? (step as AppendOp) : undefined;
  });

export const registersOf = (operations: readonly Operation[]): Transaction<RegisterOp>[] | string =>
  transactionsOf(operations, (step, known) => {
    const { 0: f, 1: key, 2: value } = step;
    if (!isScalar(key)) return undefined;
    if (f === 'w') return isScalar(value) ? (step as RegisterOp) : undefined;
    if (f !== 'r') return undefined;
    if (!known) return [f, key, null];
    return value === null || isScalar(value) ? (step as RegisterOp) : undefined;
  });

const nothing: readonly never[] = [];

type MicroOperation = readonly [Json, Json, Json];
/** Returns the step itself if it needs no change, so that a large history is not held twice. */
type Translate<Op> = (step: MicroOperation, known: boolean) => Op | undefined;

function transactionsOf<Op>(operations: readonly Operation[], translate: Translate<Op>): Transaction<Op>[] | string {
  // Allocated once, because growing a long list leaves its shorter copies behind.
  const transactions = new Array<Transaction<Op>>(operations.length);
  let count = 0;
  for (const { index, process, action, input, completion, calledAt: call, returnedAt } of operations) {
    if (action !== 'txn') return `operation ${index} is not a transaction: its action is \`${action}\``;
    const { type } = completion;
    const answered = type === 'ok' && Array.isArray(completion.output);
    const steps = answered ? completion.output : input;
    if (!Array.isArray(steps)) return `operation ${index} is not a transaction: ${shown(steps)} is not a list of steps`;
    let changed: Op[] | undefined;
    for (let at = 0; at < steps.length; at++) {
      const step: Json = steps[at];
      const triple = asStep(step);
      const isDropped = triple[0] === 'r' && type === 'ok' && !answered;
      const op = isDropped ? undefined : translate(triple, answered);
      if (op === undefined && !isDropped) return `operation ${index} has an unsupported step: ${shown(step)}`;
      if (op !== step) changed ??= steps.slice(0, at);
      if (op !== undefined) changed?.push(op);
    }
    const ops: readonly Op[] = changed?.slice() ?? steps;
    // A transaction with an unknown outcome may commit at any later time.
    const isOpen = type === 'info' || returnedAt === undefined;
    transactions[count++] = { process, type, ops, call, return: isOpen ? undefined : returnedAt };
  }
  return transactions;
}

function asStep(step: Json): MicroOperation {
  const parts: readonly Json[] = Array.isArray(step) ? step : [];
  return parts.length === 3 ? (parts as MicroOperation) : [parts[0] ?? null, parts[1] ?? null, parts[2] ?? null];
}

const isScalar = (value: Json): value is number | string => typeof value === 'number' || typeof value === 'string';

/** A loop, because `every` would make a call for each element of each read. */
function areScalars(values: readonly Json[]): boolean {
  for (let at = 0; at < values.length; at++) if (!isScalar(values[at] as Json)) return false;
  return true;
}

function shown(value: Json): string {
  const text = JSON.stringify(value);
  return truncate(text, 60);
}
