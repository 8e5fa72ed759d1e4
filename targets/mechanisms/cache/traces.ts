/** What histories tell of a cache: the queries that reached the store, and where readers were answered. */

import type { History, Operation } from '../../../harness/core/model/types.ts';
import { field } from '../parts/fields.ts';
import { notesOf } from '../parts/notes.ts';

export interface Load {
  readonly at: number;
  readonly key: string;
  /** Queries for the same key, and for any, that were at the store then. */
  readonly same: number;
  readonly all: number;
}

export const loadsOf = (history: History): readonly Load[] => notesOf<Omit<Load, 'at'>>(history, 'load');

/** Where a reader's request was answered; undefined for a crawler's, and without an answer. */
export function tierOf({ input, completion }: Operation): string | undefined {
  if (input !== 'reader' || completion.type !== 'ok') return undefined;
  return String(field(completion.output, 'tier'));
}

export const readersOf = ({ operations }: History, from = 0): readonly Operation[] =>
  operations.filter((operation) => operation.calledAt >= from && tierOf(operation) !== undefined);
