// The level definitions for lists: each append writes a version, and each read fixes the order of the earlier ones.
import type { AppendOp, RegisterOp, Transaction } from '../types.ts';
import { allows } from './definitions.ts';

/** Whether a transaction read a later element after its own append. `allowsLists` does not cover this case. */
export const readsPastOwnAppend = ({ ops }: Transaction<AppendOp>): boolean =>
  ops.some(([f, key, list], at) => {
    const own = ops.slice(0, at).findLast(([verb, name]) => verb === 'append' && name === key);
    return f === 'r' && own !== undefined && list?.at(-1) !== own[2];
  });

export function allowsLists(level: string, history: readonly Transaction<AppendOp>[]): boolean {
  const registers = history.map((transaction) => ({
    ...transaction,
    ops: transaction.ops.map(
      (op): RegisterOp => (op[0] === 'append' ? ['w', op[1], op[2]] : ['r', op[1], op[2]?.at(-1) ?? null]),
    ),
  }));
  return allows(level, registers, (key, writers) => {
    const appended = writers.flatMap((writer) =>
      (history[writer]?.ops ?? []).flatMap((op) => (op[0] === 'append' && op[1] === key ? [op[2]] : [])),
    );
    const reads = history.filter(({ type }) => type === 'ok').flatMap(({ ops }) => ops);
    return reads.every(
      (op) => op[0] !== 'r' || op[1] !== key || (op[2] ?? []).every((value, at) => value === appended[at]),
    );
  });
}
