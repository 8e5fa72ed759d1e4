/**
 * A caveat is something that a world has seen and that limits what a pass proves, such as files that its disk faults did not reach.
 * It makes a pass partial, and has no effect on a violation.
 */
import type { History } from '../model/types.ts';
import { measured, type Verdict, valid } from '../model/verdict.ts';

/** Its data is a clause without times or varying sizes, so that the caveats of many runs can be merged. */
export const caveatNote = 'caveat';

/** The text of a node's note. It is no caveat, because it limits the replay and not what a pass proves. */
export const stoppedSpin =
  'a thread that counts while it spins was stopped after real time, so the run may not replay exactly';

const checker = 'caveats';
const maxShown = 5;

/** Sorted, and each only once. */
export const caveatsIn = ({ events }: History): string[] =>
  mergeCaveats(events.filter(({ kind, name }) => kind === 'note' && name === caveatNote).map(({ data }) => `${data}`));

export const mergeCaveats = (caveats: readonly string[]): string[] => [...new Set(caveats)].sort();

/** Adds the history's caveats, except to a run that they would turn from inconclusive into a pass. */
export function withCaveats(verdicts: readonly Verdict[], history: History): readonly Verdict[] {
  const untested = caveatsIn(history);
  if (untested.length === 0 || verdicts.every(({ abstained }) => abstained)) return verdicts;
  return [...verdicts, { ...measured(valid(checker, `Partial: ${listCaveats(untested)}.`)), untested }];
}

/** Those that `withCaveats` has added. */
export const caveatsOf = (verdicts: readonly Verdict[] = []): readonly string[] =>
  verdicts.find((verdict) => verdict.checker === checker)?.untested ?? [];

export function listCaveats(caveats: readonly string[]): string {
  const more = caveats.length > maxShown ? [`and ${caveats.length - maxShown} more`] : [];
  return [...caveats.slice(0, maxShown), ...more].join('; ');
}
