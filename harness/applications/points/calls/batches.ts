/** The calls of one request as the places between which a fault can come, and what each of them leaves behind. */

import { isCommit, isWrite } from '#harness/core/calls/effects';
import { isBoundary, isControl, isSql } from '#harness/core/calls/transactions';
import { serviceOf } from '#harness/core/faults/topology';
import type { Call, Nanos } from '#harness/core/model/types';
import { memoized } from '#harness/core/util/memoized';
import { type NumberedCall, signatureOf, startOf } from './traffic.ts';

/** Calls that are sent together, before the first is answered. No fault can come between them. */
export type Batch = readonly [NumberedCall, ...NumberedCall[]];

export const lastOf = (batch: Batch): NumberedCall => batch.at(-1) as NumberedCall;
export const endOf = (batch: Batch): Nanos => lastOf(batch).answeredAt ?? Number.POSITIVE_INFINITY;
export const precedes = (a: Batch, b: Batch): boolean => a !== b && endOf(a) <= startOf(b[0]);

export function batchesOf(calls: readonly NumberedCall[]): readonly Batch[] {
  const batches: [NumberedCall, ...NumberedCall[]][] = [];
  for (const call of calls) {
    const open = batches.findLast(([first]) => first.connection === call.connection);
    if (open !== undefined && !open[0].isPoll && call.sentAt < Math.max(open[0].answeredAt ?? 0, open[0].sentAt + 1))
      open.push(call);
    else batches.push([call]);
  }
  return batches;
}

/** Whether the call would write if it found something, as it may with another input. */
export const mayWrite = memoized(({ isEmpty: _, isError: __, ...call }: Call): boolean => isWrite(call));

/** Whether the batch may leave something behind if its caller dies next. A poll does: it hands work over. */
export const mayLast = memoized((batch: Batch): boolean =>
  batch.some((call) => {
    const { transaction, isPoll, protocol } = call;
    // Nothing obliges a service to keep its GET requests free of effects.
    if (isPoll || protocol === 'http') return true;
    if (isCommit(call) && isBoundary(call)) return transaction?.calls.some(mayWrite) !== false;
    const isOpen = transaction?.isAtomic === true && !/COMMIT$/.test(call.label);
    return !isOpen && (mayWrite(call) || (transaction?.isAtomic === true && transaction.calls.some(mayWrite)));
  }),
);

/** Whether it did leave something behind: it is a commit of a write, a write outside any transaction, or a poll. */
export const isEffect = (batch: Batch): boolean =>
  batch.some((call) => {
    const { transaction, isPoll } = call;
    if (isPoll || transaction === undefined || !isSql(call)) return isPoll || isWrite(call);
    // Without a BEGIN each write commits by itself, whatever a pool sends afterwards. Only MySQL can turn that off.
    const isImplicit = call.protocol === 'mysql' && transaction.calls.some(isCommit);
    if (!transaction.isAtomic && !isImplicit && isWrite(call)) return true;
    return /COMMIT$/.test(call.label) && transaction.calls.some(isWrite);
  });

export const isRead = (batch: Batch): boolean => !batch.some(mayWrite) && !batch.every(isControl);

/** How the calls of one request are named in IDs and sentences. */
export interface Names {
  /** The write that an SQL commit is named after. */
  writeOf(call: NumberedCall): NumberedCall | undefined;
  /** `COMMIT(INSERT orders)`, or `SELECT users#2`. */
  idOf(call: NumberedCall): string;
  /** `db: SELECT users #2`, or `redis: XACK, XDEL` for a pipeline. */
  textOf(batch: Batch): string;
}

/** @param isRare a commit is named after its last rare call, or else after its first write */
export function namesOf(calls: readonly NumberedCall[], isRare: (call: NumberedCall) => boolean): Names {
  const writeOf = memoized((call: NumberedCall): NumberedCall | undefined => {
    if (!isCommit(call) || !isBoundary(call) || call.transaction === undefined) return undefined;
    const statements = calls.filter((other) => other.transaction === call.transaction && !isBoundary(other));
    return statements.findLast(isRare) ?? (isSql(call) ? statements.find(mayWrite) : undefined);
  });
  const partsOf = (call: NumberedCall): readonly string[] => {
    const written = writeOf(call)?.label;
    const same = calls.filter((other) => signatureOf(other) === signatureOf(call) && writeOf(other)?.label === written);
    const number = written === undefined ? call.number : same.indexOf(call) + 1;
    return [written === undefined ? call.label : `${call.label}(${written})`, ...(number > 1 ? [`#${number}`] : [])];
  };
  const parts = new Map(calls.map((call) => [call, isCommit(call) ? partsOf(call) : numberedLabel(call)]));
  return {
    writeOf,
    idOf: (call) => parts.get(call)?.join('') ?? '',
    textOf(batch) {
      const commands = batch.filter(({ label }) => label !== 'MULTI' && label !== 'EXEC');
      const labels = (commands.length > 0 ? commands : batch).map((call) =>
        batch.length === 1 ? parts.get(call)?.join(' ') : parts.get(call)?.[0],
      );
      return `${serviceOf(batch[0].to)}: ${[...new Set(labels)].join(', ')}`;
    },
  };
}

export const numberedLabel = ({ label, number }: NumberedCall): readonly string[] =>
  number > 1 ? [label, `#${number}`] : [label];
