/** Adds up the signals, marks and faults of the runs that must pass. */
import type { Observed, RunResult } from './results.ts';
import { addMarks } from './simulated/marks.ts';

export const nothingObserved: Observed = { alarmed: [], marks: {} };

export function observedIn(run: RunResult): Observed {
  const { valid, signal, marks = [], faultPairs } = run;
  return {
    alarmed: valid === 'valid' && signal !== undefined ? [run] : [],
    marks: Object.fromEntries(marks.map((mark) => [mark, 1])),
    ...(faultPairs && { faultPairs }),
  };
}

/** The number of false alarms that keep all their details. */
const detailedRuns = 3;

/** Sorts the runs by seed, counting from the base seed. */
export function sumObserved(all: readonly Observed[], baseSeed: number): Observed {
  const position = ({ seed }: RunResult): number => (seed - baseSeed) >>> 0;
  const alarmed = all.flatMap((one) => one.alarmed).sort((a, b) => position(a) - position(b));
  const faultPairs = [...new Set(all.flatMap((one) => one.faultPairs ?? []))].sort();
  return {
    alarmed: alarmed.map((run, index) => (index < detailedRuns ? run : { ...run, verdicts: [] })),
    marks: all.map(({ marks }) => marks).reduce(addMarks, {}),
    ...(faultPairs.length > 0 && { faultPairs }),
  };
}
