/** Labels one failure, from how many runs had it in each night that could have shown it. */
import { sumBy } from 'es-toolkit';
import type { FailureChange } from './model.ts';

/** What one night says about one failure: `failed` of its `runs` had it. */
export interface Evidence {
  readonly failed: number;
  readonly runs: number;
  /** The base seed, if it determines the runs. */
  readonly seed: number | undefined;
  /** It is a finding at a point, which the test brings about on purpose and not by chance. */
  readonly isForced: boolean;
}

/** After this many nights with the same result, what came before no longer matters. */
export const recentNights = 7;
/** A failure that some runs did not have is fixed only after this many nights without it, … */
const cleanNights = 3;
/** … and only if, at its former rate, that number of clean runs is less likely than this. */
const maxChance = 0.05;
/** The same if it has come back before. Each of its pauses is then another chance to be wrong. */
const maxChanceIfIntermittent = 0.01;
/** A rare failure returns again and again, and each time might look like a regression. So this limit is lower. */
const maxChanceOfOnset = 0.001;

export const hasFailed = ({ failed }: Evidence): boolean => failed > 0;

/** Undefined if it was already fixed before tonight. */
export function labelOf(
  earlier: readonly Evidence[],
  tonight: Evidence | undefined,
): Pick<FailureChange, 'change' | 'isRegression'> | undefined {
  if (tonight !== undefined && hasFailed(tonight)) {
    const { nights, isRegression } = lastEpisode([...earlier, tonight]);
    const before = nights.slice(nights.findIndex(hasFailed), -1);
    if (!before.slice(-recentNights).every(hasFailed)) return { change: 'intermittent' };
    return { change: before.length === 0 ? 'new' : 'still-failing', ...(isRegression && { isRegression }) };
  }
  const { nights } = lastEpisode(earlier);
  if (!nights.some(hasFailed) || isFixed(nights)) return undefined;
  if (tonight === undefined) return { change: 'not-retested' };
  return { change: isFixed([...nights, tonight]) ? 'fixed' : 'intermittent' };
}

/** The nights in which a failure is taken to have one cause, with the clean nights before and after them. */
interface Episode {
  readonly nights: readonly Evidence[];
  readonly isRegression: boolean;
}

/** Clean nights, and the failing nights that directly follow them. */
interface Stretch {
  readonly clean: Evidence[];
  readonly failing: Evidence[];
}

/** A regression starts an episode, and so does a failure that returns long after its fix. */
function lastEpisode(all: readonly Evidence[]): Episode {
  let episode: Episode = { nights: [], isRegression: false };
  for (const stretch of stretchesOf(all)) {
    const { clean, failing } = stretch;
    const before = [...episode.nights, ...clean];
    const isBack = episode.nights.length > 0 && failing.length > 0;
    const wasFixed = isBack && isFixed(before);
    const isCertain = failsAlways(stretch) || failing.every(({ isForced }) => isForced);
    const isRegression = (wasFixed && isCertain) || (isBack && chanceOf(stretch) <= maxChanceOfOnset);
    // A return casts doubt on the fix, which then needs stronger evidence.
    const failedBefore = episode.nights.slice(episode.nights.findIndex(hasFailed));
    const wasLongGone = clean.length >= recentNights && chanceOf({ clean, failing: failedBefore }) <= maxChanceOfOnset;
    const startsAgain = isRegression || (wasFixed && wasLongGone);
    episode = startsAgain
      ? { nights: [...clean, ...failing], isRegression }
      : { ...episode, nights: [...before, ...failing] };
  }
  return episode;
}

function stretchesOf(nights: readonly Evidence[]): Stretch[] {
  let current: Stretch = { clean: [], failing: [] };
  const stretches = [current];
  for (const night of nights) {
    if (!hasFailed(night) && current.failing.length > 0) {
      current = { clean: [], failing: [] };
      stretches.push(current);
    }
    (hasFailed(night) ? current.failing : current.clean).push(night);
  }
  return stretches;
}

/** Fisher's exact test: how likely a constant rate is to put all failed runs into the failing nights. */
function chanceOf({ clean, failing }: Stretch): number {
  const [runs, cleanRuns] = [sumOf(failing, 'runs'), sumOf(clean, 'runs')];
  const failed = sumOf(failing, 'failed');
  let chance = 1;
  for (let placed = 0; placed < failed; placed++) chance *= (runs - placed) / (runs + cleanRuns - placed);
  return chance;
}

/** One failed run does not show that every run fails, unless the same run passed in a clean night. */
function failsAlways({ clean, failing }: Stretch): boolean {
  const runs = sumOf(failing, 'runs');
  const isRepeated = clean.some(({ seed }) => seed !== undefined && seed === failing[0]?.seed);
  return sumOf(failing, 'failed') === runs && (runs > 1 || isRepeated);
}

/** @param nights at least one has the failure */
function isFixed(nights: readonly Evidence[]): boolean {
  const [start, end] = [nights.findIndex(hasFailed), nights.findLastIndex(hasFailed) + 1];
  const [failing, clean] = [nights.slice(start, end), nights.slice(end)];
  if (clean.length === 0) return false;
  if (failsAlways({ clean, failing })) return true;
  // Unless its start is evident, the bug may have been there before its first failure, and is then rarer than it seems.
  const hasEvidentStart =
    failing.every(({ isForced }) => isForced) ||
    chanceOf({ clean: nights.slice(0, start), failing }) <= maxChanceOfOnset;
  const rate = sumOf(failing, 'failed') / sumOf(hasEvidentStart ? failing : nights.slice(0, end), 'runs');
  const limit = failing.every(hasFailed) ? maxChance : maxChanceIfIntermittent;
  return clean.length >= cleanNights && (1 - rate) ** sumOf(clean, 'runs') <= limit;
}

const sumOf = (nights: readonly Evidence[], what: 'failed' | 'runs'): number => sumBy(nights, (night) => night[what]);
