/** Counts for each step of a steps file how often it came about, so that a pass says what it is worth. */
import { counted, formatCount } from '../measure/format.ts';
import type { Concern } from '../test/outcome.ts';
import { type Heading, itemsUnder, missedGoals, type SearchCoverage } from './coverage.ts';

interface Miss {
  readonly what: string;
  readonly missed: number;
  readonly begun: number;
}

const isAlways = ({ missed, begun }: Miss): boolean => missed === begun;

function missesIn({ counts }: SearchCoverage): Miss[] {
  const under = (heading: Heading, describe: (line: string) => string): Miss[] =>
    Object.entries(itemsUnder(counts, heading)).map(([line, missed]) => ({
      what: describe(line),
      missed,
      begun: counts.stepsBegun?.[line] ?? missed,
    }));
  return [
    ...under('stepsUnfired', (line) => `the trigger on ${line} fired`),
    ...under('stepsUnmade', (line) => `the move on ${line} was made`),
  ];
}

/** No clause if the steps were not from a file. What never came about is left to `concernsOfSteps`. */
export function describeStepCounts(coverage: SearchCoverage): string[] {
  if (coverage.counts.stepsBegun === undefined) return [];
  const misses = missesIn(coverage);
  if (misses.length === 0) return ['each trigger fired and each move was made in every trial'];
  return misses
    .filter((miss) => !isAlways(miss))
    .map(({ what, missed, begun }) => `${what} in ${formatCount(begun - missed)} of ${counted(begun, 'trial')}`);
}

/** A step that never came about has not been tested, and the steps after it met another situation than they were written for. */
export function concernsOfSteps(coverage: SearchCoverage): Concern[] {
  const { stepsBegun: begun = {}, stepsUnmade: unmade = {} } = coverage.counts;
  const lines = Object.keys(begun);
  if (lines.length > 0 && lines.every((line) => unmade[line] === begun[line]))
    return [{ kind: 'no-evidence', because: 'no move of the steps file was ever made' }];
  const never = missesIn(coverage)
    .filter(isAlways)
    .map(({ what }) => `${what} in no trial`);
  return [...never, ...(lines.length > 0 ? missedGoals(coverage) : [])].map((because) => ({
    kind: 'not-tried',
    because,
  }));
}
