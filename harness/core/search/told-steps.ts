/** What a run with stored rounds did, as numbered sentences. The numbers run through the whole history, so `inspect --at` can take one. */
import type { History, Nanos } from '../model/types.ts';
import { stepNote } from './round.ts';

export interface ToldStep {
  /** Counted from 1. */
  readonly number: number;
  readonly at: Nanos;
  readonly text: string;
}

export function toldSteps({ events }: History): ToldStep[] {
  return events
    .filter(({ kind, name }) => kind === 'note' && name === stepNote)
    .map(({ at, data }, index) => ({ number: index + 1, at, text: String(data) }));
}
