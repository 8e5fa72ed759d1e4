/**
 * A caveat is something that a world has seen and that limits what a pass proves, such as files that its disk faults did not reach.
 * It makes a pass partial, and has no effect on a violation.
 */
import type { History } from '../model/types.ts';
import { measured, type Verdict, valid } from '../model/verdict.ts';

/** Its data is a clause without times or varying sizes, so that the caveats of many runs can be merged. */
export const caveatNote = 'caveat';

/** Like a caveat, but what the world has seen may be a failure, so that the run has no verdict. */
export const doubtNote = 'doubt';

/** The text of a node's note. It is no caveat, because it limits the replay and not what a pass proves. */
export const stoppedSpin =
  'a thread that counts while it spins was stopped after real time, so the run may not replay exactly';

const checker = 'caveats';
const maxShown = 5;

/** Sorted, and each only once. */
export const caveatsIn = (history: History): string[] => clausesIn(history, caveatNote);

export const doubtsIn = (history: History): string[] => clausesIn(history, doubtNote);

const clausesIn = ({ events }: History, note: string): string[] =>
  mergeCaveats(events.filter(({ kind, name }) => kind === 'note' && name === note).map(({ data }) => `${data}`));

export const mergeCaveats = (caveats: readonly string[]): string[] => [...new Set(caveats)].sort();

/** Adds the history's caveats, except to a run that they would turn from inconclusive into a pass. */
export const withCaveats = (verdicts: readonly Verdict[], history: History): readonly Verdict[] =>
  addCaveats(verdicts, caveatsIn(history));

export function addCaveats(verdicts: readonly Verdict[], caveats: readonly string[]): readonly Verdict[] {
  if (caveats.length === 0 || verdicts.every(({ abstained }) => abstained)) return verdicts;
  const untested = mergeCaveats([...caveatsOf(verdicts), ...caveats]);
  const others = verdicts.filter((verdict) => verdict.checker !== checker);
  return [...others, { ...measured(valid(checker, `Partial: ${listCaveats(untested)}.`)), untested }];
}

/** Those that `withCaveats` has added. */
export const caveatsOf = (verdicts: readonly Verdict[] = []): readonly string[] =>
  verdicts.find((verdict) => verdict.checker === checker)?.untested ?? [];

export function listCaveats(caveats: readonly string[]): string {
  const more = caveats.length > maxShown ? [`and ${caveats.length - maxShown} more`] : [];
  return [...caveats.slice(0, maxShown), ...more].join('; ');
}
