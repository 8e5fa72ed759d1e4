/**
 * Shrinks the rounds of a failure. The largest cuts come first, because they make all later candidates cheap, and then the end. Any other edit changes all later timings, so a candidate that passes proves
 * little. Each edit therefore has a risk: the probability that it removes something that the failure needs. The risk grows with each
 * passing candidate that has the edit. The next candidate makes the edits with the highest expected gain.
 */
import { sumBy } from 'es-toolkit';
import type { Round, SmallerMoves } from '../../core/search/round.ts';
import { seedOf } from '../../run/run-config.ts';
import { cutEnd } from './cut-end.ts';
import {
  applyEdits,
  countSteps,
  type Edit,
  fewerFloods,
  fewerOperations,
  fewerRounds,
  fewerSteps,
  plainerSteps,
} from './round-edits.ts';

export interface Failing {
  readonly rounds: readonly Round[];
  readonly seed: number;
  readonly operations: number;
}

export interface RoundShrinking<Found extends Failing> {
  /** The number of candidates at a time. */
  readonly width: number;
  /** Tries each edit on more seeds. */
  readonly isThorough: boolean;
  readonly smallerMoves?: SmallerMoves | undefined;
  /** Resolves to undefined unless the same failure recurs. */
  play(rounds: readonly Round[], seed: number): Promise<Found | undefined>;
  hasTime(): boolean;
  progress(best: Failing): void;
}

export interface ShrunkRounds<Found> {
  /** Undefined if no candidate has failed. */
  readonly smallest: Found | undefined;
  readonly runs: number;
  readonly finished: boolean;
}

/** A failure of this size is read at a glance. */
const short = { steps: 5, operations: 50 };
/** The assumed probability that a candidate fails if it has all that the failure needs. */
const recurrence = 0.4;
/** If this many fail, the failure may need its own timing, which only a cut of the end keeps. */
const firstLargeCuts = 3;
/** An edit is no longer tried when its expected gain, in steps, is below this. */
const minExpectedGain = {
  thorough: { whileLong: 0.0005, onceShort: 0.1 },
  quick: { whileLong: 0.1, onceShort: 0.3 },
};

export async function shrinkRounds<Found extends Failing>(
  original: Failing,
  options: RoundShrinking<Found>,
): Promise<ShrunkRounds<Found>> {
  const { width, isThorough, smallerMoves, play, hasTime, progress } = options;
  const { whileLong, onceShort } = minExpectedGain[isThorough ? 'thorough' : 'quick'];
  const risks = new Map<string, number>();
  const tried = new Set<string>();
  let smallest: Found | undefined;
  let runs = 0;

  const worthwhile = (edits: readonly Edit[], least: number): Edit[] =>
    edits
      .map((edit) => ({ ...edit, risk: risks.get(edit.name) ?? edit.risk }))
      .filter((edit) => expectedGain([edit]) >= least);
  const largeCuts = ({ rounds }: Failing): Edit[] =>
    mostPromising(worthwhile([...fewerRounds(rounds), ...fewerFloods(rounds, smallerMoves)], 0.5));
  function nextEdits(best: Failing): Edit[] {
    const { rounds, operations } = best;
    const large = largeCuts(best);
    if (large.length > 0) return large;
    const hasManySteps = countSteps(rounds) > short.steps;
    const otherSeed = rounds.slice(-1).map((of): Edit => ({ name: 'seed', gain: 0.5, risk: 0.5, of, change: {} }));
    return mostPromising([
      ...worthwhile([...fewerRounds(rounds), ...fewerSteps(rounds)], hasManySteps ? whileLong : onceShort),
      ...worthwhile(fewerOperations(rounds, smallerMoves), operations > short.operations ? whileLong : onceShort),
      ...worthwhile(operations > short.operations || smallest === undefined ? otherSeed : [], whileLong),
      ...worthwhile(hasManySteps ? [] : plainerSteps(rounds, smallerMoves), minExpectedGain.thorough.onceShort),
    ]);
  }
  async function attempt(base: Failing, edits: readonly Edit[]): Promise<void> {
    const rounds = applyEdits(base.rounds, edits);
    const text = JSON.stringify(rounds);
    runs++;
    const seed = tried.has(text) ? seedOf(original.seed, runs) : base.seed;
    tried.add(text);
    // Bayes' rule for a candidate that passes. It is applied beforehand, so that the other workers try something else.
    for (const { name, risk } of edits) risks.set(name, risk / (1 - recurrence * safetyOf(edits)));
    const found = await play(rounds, seed);
    if (found === undefined) return;
    const best = smallest ?? original;
    const isPlainer = best === base && found.operations <= Math.max(best.operations, short.operations);
    if (smallest === undefined || isPlainer || isSmaller(found, best)) smallest = found;
    // Another worker was faster, so these edits are made again on its result.
    else if (best !== base) for (const { name, risk } of edits) risks.set(name, risk / 2);
  }

  /** Resolves to false if the time ran out before the edits did. */
  async function attemptAll(editsOf: (best: Failing) => Edit[]): Promise<boolean> {
    const running = new Set<Promise<void>>();
    while (hasTime()) {
      const best = smallest ?? original;
      progress(best);
      const edits = running.size < width ? editsOf(best) : [];
      if (edits.length > 0) {
        const candidate: Promise<void> = attempt(best, edits).finally(() => running.delete(candidate));
        running.add(candidate);
      } else if (running.size > 0) await Promise.race(running);
      else return true;
    }
    await Promise.all(running);
    return false;
  }

  await attemptAll((best) => (smallest !== undefined || runs < firstLargeCuts ? largeCuts(best) : []));
  const { rounds: uncut, seed } = smallest ?? original;
  function playOnSameSeed(rounds: readonly Round[]): Promise<Found | undefined> {
    runs++;
    tried.add(JSON.stringify(rounds));
    return play(rounds, seed);
  }
  smallest = (await cutEnd(uncut, { width, hasTime, play: playOnSameSeed })) ?? smallest;
  const finished = await attemptAll(nextEdits);
  return { smallest, runs, finished };
}

const isSmaller = (a: Failing, b: Failing): boolean =>
  (countSteps(a.rounds) - countSteps(b.rounds) || a.rounds.length - b.rounds.length || a.operations - b.operations) < 0;

/** The probability that the failure needs nothing that these edits take away. */
const safetyOf = (edits: readonly Edit[]): number => edits.reduce((product, { risk }) => product * (1 - risk), 1);

/** The expected gain of making these edits together. */
const expectedGain = (edits: readonly Edit[]): number => safetyOf(edits) * sumBy(edits, ({ gain }) => gain);

function mostPromising(edits: readonly Edit[]): Edit[] {
  const chosen: Edit[] = [];
  for (const edit of edits.toSorted((a, b) => expectedGain([b]) - expectedGain([a])))
    if (expectedGain([...chosen, edit]) > expectedGain(chosen)) chosen.push(edit);
  return chosen;
}
