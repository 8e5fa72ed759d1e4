/**
 * Converts the sessions of Plume, AWDIT and dbcop to operations. Each transaction becomes a `txn` of register steps,
 * `["w", key, value]` and `["r", key, value]`.
 *
 * These formats order only the transactions within a session. All operations therefore get the same time, which makes them
 * concurrent, and their order in the history gives the session order.
 */
import { type Json, type Operation, unknownNode } from '../../core/model/types.ts';
import type { ParsedHistory } from './pairing.ts';

export interface SessionTransaction {
  readonly committed: boolean;
  readonly steps: readonly SessionStep[];
}

export interface SessionStep {
  readonly write: boolean;
  readonly key: number | string;
  /** `null` is the initial value. So is 0, if no transaction writes 0 to this key. */
  readonly value: number | string | null;
}

/** @param sessions In any order. The transactions of each session must be in execution order. */
export function fromSessions(sessions: readonly (readonly SessionTransaction[])[]): ParsedHistory {
  const zeros = new Set<number | string>();
  for (const session of sessions) {
    for (const { steps } of session) {
      for (const { write, key, value } of steps) if (write && isZero(value)) zeros.add(key);
    }
  }
  const shown = ({ write, key, value }: SessionStep): Json => [
    write ? 'w' : 'r',
    key,
    !write && isZero(value) && !zeros.has(key) ? null : value,
  ];
  const operations: Operation[] = [];
  sessions.forEach((session, process) => {
    for (const { committed, steps } of session) {
      operations.push({
        index: operations.length,
        process,
        node: unknownNode,
        action: 'txn',
        input: steps.map(({ write, key, value }): Json => [write ? 'w' : 'r', key, write ? value : null]),
        calledAt: 0,
        returnedAt: 0,
        completion: committed ? { type: 'ok', output: steps.map(shown) } : { type: 'fail', error: 'it was aborted' },
      });
    }
  });
  return { operations, timeless: true, ...(operations.length === 0 ? { note: 'no session has a transaction' } : {}) };
}

const isZero = (value: SessionStep['value']): boolean => value === 0 || value === '0';

/** Parses an integer. One that JavaScript would round stays a string. */
export function exactNumber(digits: string | bigint): number | string {
  const number = Number(digits);
  return Number.isSafeInteger(number) ? number : String(digits);
}
