/**
 * Cuts the end off a failure's rounds. With the same seed, the steps that stay are played exactly as before, and the audit then
 * comes sooner. So a few runs find the step after which the harm is done, which no other edit can promise.
 */
import type { Round } from '../../core/search/round.ts';
import { countSteps } from './round-edits.ts';

/** The rounds up to this many steps. The last one ends as the failing round did, because a plainer audit may miss the harm. */
export function firstSteps(rounds: readonly Round[], count: number): Round[] {
  const kept: Round[] = [];
  for (const round of rounds) {
    const left = count - countSteps(kept);
    if (left <= 0 && kept.length > 0) break;
    kept.push({ ...round, steps: round.steps.slice(0, left) });
  }
  const ending = rounds.at(-1)?.ending ?? 'read';
  return kept.map((round, index) => (index === kept.length - 1 && ending !== 'read' ? { ...round, ending } : round));
}

interface Cutting<Found> {
  /** The number of candidates at a time. */
  readonly width: number;
  /** Plays them on the seed of the failure. Resolves to undefined unless the failure recurs. */
  play(rounds: readonly Round[]): Promise<Found | undefined>;
  hasTime(): boolean;
}

/** Bisects the number of steps. Resolves to the shortest run that has failed, if it is shorter than the original. */
export async function cutEnd<Found>(rounds: readonly Round[], cutting: Cutting<Found>): Promise<Found | undefined> {
  const { width, play, hasTime } = cutting;
  let [passes, fails] = [-1, countSteps(rounds)];
  let shortest: Found | undefined;
  while (fails - passes > 1 && hasTime()) {
    const counts = countsBetween(passes, fails, width);
    const results = await Promise.all(counts.map((count) => play(firstSteps(rounds, count))));
    const first = results.findIndex((found) => found !== undefined);
    shortest = results[first] ?? shortest;
    fails = counts[first] ?? fails;
    passes = counts.findLast((count) => count < fails) ?? passes;
  }
  return shortest;
}

/** At most `width` whole numbers, evenly spread between the two. */
function countsBetween(low: number, high: number, width: number): number[] {
  const length = Math.min(width, high - low - 1);
  return Array.from({ length }, (_, index) => low + Math.floor(((index + 1) * (high - low)) / (length + 1)));
}
