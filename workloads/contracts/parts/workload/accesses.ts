/** What the operations of a workload write and read, and which acknowledged writes the last reads lack. */

import { precedes } from '#harness/core/history/precedes';
import { isOk } from '#harness/core/measure/outcomes';
import type { History, Json, Operation } from '#harness/core/model/types';
import { groupBy } from '#harness/core/util/groups';
import { endOf } from '../history.ts';

/** The workloads that add values to sets or lists. */
export const addsValues = (workload: string): boolean => ['set', 'append', 'txn-list-append'].includes(workload);

/** The workloads that replace the values of registers. */
export const replacesValues = (workload: string): boolean =>
  ['register', 'lin-kv', 'txn-rw-register'].includes(workload);

/** What an operation has written to a key, or has read there. */
export interface Access {
  readonly operation: Operation;
  readonly key: string;
  readonly value: Json;
}

/** An acknowledged value that some nodes lack in their last read. */
export interface Gap {
  readonly write: Access;
  readonly lacking: readonly [Access, ...Access[]];
  readonly having: readonly Access[];
}

export interface Comparison {
  readonly compared: number;
  readonly gaps: readonly Gap[];
}

type TransactionSteps = readonly (readonly [verb: string, key: string, value: Json])[];

export function writesOf(operation: Operation): Access[] {
  const { action, key = '', input } = operation;
  if (action === 'read') return [];
  if (action === 'cas') return [{ operation, key, value: (input as readonly Json[])[1] ?? null }];
  if (action !== 'txn') return [{ operation, key, value: input }];
  const writes = (input as TransactionSteps).filter(([verb]) => verb !== 'r');
  return writes.map(([, written, value]) => ({ operation, key: String(written), value }));
}

/** @param operation reads one key */
function readOf(operation: Operation): Access {
  const { action, key = '', input, completion } = operation;
  if (action !== 'txn') return { operation, key, value: completion.output ?? null };
  const value = (completion.output as TransactionSteps | undefined)?.[0]?.[2] ?? null;
  return { operation, key: String((input as TransactionSteps)[0]?.[1]), value };
}

/** Checks each acknowledged value against each node's last read of its key among `readings`. */
export function compare(history: History, readings: readonly Operation[]): Comparison {
  const { operations, header } = history;
  const isRegister = replacesValues(header.workload);
  const lacks = isRegister ? lacksInRegister(history) : lacksInCollection;
  const reads = readings.map(readOf);
  const lastReads = new Map(reads.map((read) => [`${read.operation.node} ${read.key}`, read]));
  const answered = groupBy(
    [...lastReads.values()].filter(({ operation }) => isOk(operation)),
    ({ key }) => key,
  );
  const gaps: Gap[] = [];
  let compared = 0;
  for (const write of operations.filter(isOk).flatMap(writesOf)) {
    const later = (answered.get(write.key) ?? []).filter(
      ({ operation }) => operation.calledAt >= endOf(write.operation),
    );
    if (later.length > 0) compared++;
    const [first, ...others] = later.filter((read) => lacks(read, write));
    if (first !== undefined)
      gaps.push({ write, lacking: [first, ...others], having: later.filter((read) => !lacks(read, write)) });
  }
  // The workload's own checkers say whether registers must agree.
  if (isRegister) return { compared, gaps: gaps.filter(({ having }) => having.length === 0) };
  // `data-loss` knows which values a failover may lose.
  const mayLose = Number(header.workloadOptions?.lossWithinMs) > 0;
  return { compared, gaps: gaps.filter(({ having }) => having.length > 0 || !mayLose) };
}

type Lacks = (read: Access, write: Access) => boolean;

const lacksInCollection: Lacks = ({ value: values }, { value }) => !(Array.isArray(values) && values.includes(value));

/**
 * A register lacks a write if it is empty, or has a value whose write had ended before. Unless writes take effect in the order of
 * real time, the write of another node may win although it was earlier.
 */
function lacksInRegister(history: History): Lacks {
  const possible = history.operations.filter(({ completion }) => completion.type !== 'fail').flatMap(writesOf);
  const idOf = ({ key, value }: Access): string => JSON.stringify([key, value]);
  const sourcesOf = groupBy(possible, idOf);
  const isRealTime = promisesRealTime(history);
  return (read, { operation: write }) => {
    const isOlder = ({ operation: source }: Access): boolean =>
      isOk(source) && precedes(source, write) && (isRealTime || source.node === write.node);
    return sourcesOf.get(idOf(read))?.every(isOlder) ?? read.value === null;
  };
}

/** Whether a read must see each write that had ended before it began. */
export function promisesRealTime({ header }: History): boolean {
  const { staleWithinMs, consistency = staleWithinMs ? '' : 'linearizable' } = header.workloadOptions ?? {};
  return /linearizable|strict-serializable|regular/.test(String(consistency));
}
