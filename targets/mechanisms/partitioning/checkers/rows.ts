/** Percolator's rules for one row, wherever it lies: each answer follows from those before it. */
import type { Json, NodeId } from '../../../../harness/core/model/types.ts';
import { areAlike } from '../../parts/rules.ts';
import type { Lock, RowAction, RowAnswer } from '../versions.ts';
import type { Context } from './step.ts';

export interface RowRules {
  started(shard: NodeId): void;
  did(key: string, action: RowAction, answer: Json): void;
}

interface Row {
  lock: Lock | undefined;
  readonly commits: { readonly start: number; readonly at: number; readonly value: Json }[];
  readonly aborts: Set<number>;
}

export function rowRules({ demand, settings }: Context): RowRules {
  const rows = new Map<string, Row>();
  const started = new Set<NodeId>();
  /** A shard that died may have done what it never answered: from then on only the history decides. */
  let isKnown = true;
  return {
    started(shard) {
      isKnown &&= !started.has(shard);
      started.add(shard);
    },
    did(key, action, answer) {
      if (!isKnown) return;
      const row = rows.get(key) ?? { lock: undefined, commits: [], aborts: new Set() };
      rows.set(key, row);
      const expected = action.do === 'look' ? seenAt(row, action.at ?? 0, settings.keptVersions) : change(row, action);
      demand(areAlike(answer, expected), `a row answers a ${action.do} by its lock and its versions`);
    },
  };
}

function seenAt({ lock, commits }: Row, at: number, kept: number): RowAnswer {
  if (lock !== undefined && lock.start < at) return { locked: lock };
  const earlier = commits.filter((commit) => commit.at < at);
  return commits.length - earlier.length >= kept ? { tooOld: true } : { value: earlier.at(-1)?.value ?? null };
}

function change(row: Row, action: Exclude<RowAction, { do: 'look' }>): RowAnswer {
  const { start } = action;
  const { lock, commits, aborts } = row;
  if (action.do === 'lock') {
    const done = lock === undefined && !aborts.has(start) && commits.every(({ at }) => at < start);
    if (done) row.lock = { start, primary: action.primary, value: action.value };
    return { done };
  }
  if (lock?.start === start) {
    if (action.do === 'settle') commits.push({ ...lock, at: action.at });
    else if (!action.force) return { open: true };
    row.lock = undefined;
  }
  const settledAt = commits.find((commit) => commit.start === start)?.at ?? null;
  if (action.do === 'settle') return { done: settledAt !== null };
  aborts.add(start);
  return { settledAt };
}
