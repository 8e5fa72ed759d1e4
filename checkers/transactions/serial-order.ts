/**
 * Searches for a serial order of register transactions. Registers reveal few dependencies, so a search can decide more than the
 * dependency graph.
 *
 * porcupine-ts does the search on a multi-register. Strict serializability is its linearizability, and strong session
 * serializability is its sequential consistency. For plain serializability, each transaction gets its own session.
 */

import type { RegisterOp } from 'pitchpole/elle-ts';
import {
  type Operation as Call,
  checkOperations,
  checkSequential,
  type MultiRegisterInput,
  multiRegister,
} from 'pitchpole/porcupine-ts';
import type { Json } from '../../harness/core/model/types.ts';
import { type Checker, invalid, unknown, valid } from '../../harness/core/model/verdict.ts';
import { registersOf } from './transactions.ts';

/** The levels that are defined by the existence of a serial order, strongest first. */
export const serialLevels = ['strict-serializable', 'strong-session-serializable', 'serializable'] as const;
export type SerialLevel = (typeof serialLevels)[number];

export interface SerialOrderOptions {
  /** The level to check. Required. */
  readonly level: SerialLevel;
  /** The number of transactions above which the verdict is unknown, because each search step reads all registers. Default: 500. */
  readonly transactions?: number;
  /** The search budget, in configurations. Default: 20,000. */
  readonly configurations?: number;
}

type Transaction = Call<MultiRegisterInput<Json>, readonly (Json | undefined)[]>;

const name = 'serial-order';

export const serialOrder = ({
  level,
  transactions: limit = 500,
  configurations = 20_000,
}: SerialOrderOptions): Checker => ({
  name,
  check({ operations }) {
    if (operations.length > limit)
      return unknown(name, `${operations.length} transactions are too many to search for an order`);
    const transactions = registersOf(operations);
    if (typeof transactions === 'string') return unknown(name, transactions);
    const calls: Transaction[] = [];
    const indices: number[] = [];
    transactions.forEach(({ process, type, ops, call, return: returned }, index) => {
      if (type === 'fail') return;
      // Without real time, the position in the history gives the order within a session.
      const times = level === 'strict-serializable' ? { call, returned } : { call: 2 * index, returned: 2 * index + 1 };
      calls.push({
        process: level === 'serializable' ? index : process,
        input: { action: 'transaction', steps: ops.map(stepOf) },
        call: times.call,
        ...(type === 'ok' && returned !== undefined ? { output: ops.map(seen), return: times.returned } : {}),
      });
      indices.push(index);
    });
    const model = multiRegister<Json>({ initial: {}, otherwise: null });
    const budget = { configurations };
    const result =
      level === 'strict-serializable'
        ? checkOperations(model, calls, { budget })
        : checkSequential(model, calls, { budget });
    if (result.verdict === 'valid') return valid(name, `an order of ${calls.length} transactions explains all reads`);
    if (result.verdict === 'unknown') return unknown(name, result.reason);
    const { counterexample } = result;
    const before = 'order' in counterexample ? counterexample.order.length : counterexample.linearization.length;
    const stuck = counterexample.blocked.map(({ operation }) => indices[operation] ?? -1);
    const next = stuck.map((index) => `T${index}`).join(', ');
    const because = `no serial order of ${calls.length} transactions explains their reads: the longest order has ${before} of them and cannot continue with ${next}`;
    return invalid(name, [{ name: 'no-serial-order', because, operations: stuck }], because);
  },
});

/** 1 and "1" are two keys. */
const stepOf = ([f, key, value]: RegisterOp): MultiRegisterInput<Json>['steps'][number] =>
  f === 'r'
    ? { action: 'read', key: JSON.stringify(key) }
    : { action: 'write', key: JSON.stringify(key), value: value };

const seen = ([f, , value]: RegisterOp): Json | undefined => (f === 'r' ? value : undefined);
