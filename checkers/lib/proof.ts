/**
 * Finds the operations that prove a violation: it remains if the outcome of every other operation is unknown. Such an operation may
 * take effect at any time after its call, or never. So the proof of a stale read also has the write of the old value.
 */
import type { Json, Operation } from '../../harness/core/model/types.ts';
import { list } from '../models/model-adapter.ts';

/** What the proofs of one history may still cost, in operations checked. It is not a time, so every machine cites the same. */
export interface Effort {
  left: number;
}

export const createEffort = (): Effort => ({ left: 30_000 });

export interface ProofSearch {
  /** These are cited in any case. */
  readonly shown: readonly Operation[];
  /** These probably complete the proof. The most telling one comes first. */
  readonly likely: readonly Operation[];
  /** With all of these, the violation is known to remain. The likeliest one comes first. */
  readonly others: readonly Operation[];
  readonly effort: Effort;
  /** Charges its cost to `effort`. False if it cannot tell. */
  remains(cited: readonly Operation[]): boolean;
}

/** Each attempt has this many times the operations of the last. Less takes more attempts, and more leaves more to remove. */
const growth = 4;

/** Adds operations until the violation remains, and then removes those that it does not need. Less effort gives a longer proof. */
export function proofOf({ shown, likely, others, effort, remains }: ProofSearch): Operation[] {
  const candidates = [...new Set([...likely, ...others])].filter((one) => !shown.includes(one));
  const suffice = (added: readonly Operation[]): boolean => remains([...shown, ...added]);
  let count = new Set(likely).size;
  while (count < candidates.length && !suffice(candidates.slice(0, count)))
    count = effort.left > 0 ? growth * (count + 1) : candidates.length;
  let added = candidates.slice(0, count);
  // Delta debugging: tries without each half, then without each quarter, and so on, the least likely first.
  for (let size = Math.ceil(added.length / 2); size > 0; size = Math.floor(size / 2)) {
    for (let end = added.length; end > 0 && effort.left > 0; end -= size) {
      const rest = [...added.slice(0, Math.max(0, end - size)), ...added.slice(end)];
      if (suffice(rest)) added = rest;
    }
  }
  return [...shown, ...added];
}

export const hasOutcome = ({ completion }: Operation): boolean => completion.type !== 'info';

const unknownOutcome = { type: 'info', error: 'not cited' } as const;

/** Makes the outcome of every operation unknown whose index is not in `cited`. */
export function knowingOnly(operations: readonly Operation[], cited: readonly number[]): Operation[] {
  const known = new Set(cited);
  return operations.map((one) =>
    known.has(one.index) || !hasOutcome(one) ? one : { ...one, completion: unknownOutcome },
  );
}

export const indicesOf = (operations: readonly Operation[]): number[] => operations.map(({ index }) => index);

/** The writes of the value that `reader` found, latest first. If one timed out, a read shows when it took effect. */
export function sourcesOf(reader: Operation, earlier: readonly Operation[]): Operation[] {
  const found = valueFoundBy(reader) ?? null;
  if (found === null) return [];
  const text = JSON.stringify(found);
  const isFound = (value: Json | undefined): boolean =>
    value === found || (typeof value === 'object' && typeof found === 'object' && JSON.stringify(value) === text);
  const writes = earlier.filter(({ action, input }) => isFound(action === 'cas' ? list(input)[1] : input)).reverse();
  const read = writes.every(hasOutcome) ? undefined : earlier.find((one) => isFound(valueFoundBy(one)));
  return read === undefined ? writes : [read, ...writes];
}

function valueFoundBy({ action, input, completion }: Operation): Json | undefined {
  if (completion.type !== 'ok') return undefined;
  return action === 'cas' ? list(input)[0] : completion.output;
}
