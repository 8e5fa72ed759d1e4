/** The steps of generated sequences: plays rounds of them, confirms timing failures, and shrinks what failed. */
import { formatCount, formatDuration } from '../../../../harness/core/measure/format.ts';
import { seconds } from '../../../../harness/core/model/define.ts';
import type { StepControls } from '../../../../harness/core/model/steps.ts';
import type { Nanos } from '../../../../harness/core/model/types.ts';
import type { Checker, Verdict } from '../../../../harness/core/model/verdict.ts';
import { groupsOf } from '../../../../harness/core/util/groups.ts';
import { createNames } from '../keys.ts';
import type { Sequences } from './definition.ts';
import { drawSequence, type Scale } from './draw.ts';
import { linesOf } from './lines.ts';
import { createRounds, type Play, type PlayRound, type Problem, problemLike } from './play.ts';
import { shrink } from './shrink.ts';
import { type Failing, failingNote, type Unconfirmed, unconfirmedNote } from './verdict.ts';

/** Shrinking gets this time, or that of a few long sequences. */
const shrinking = { time: seconds(35), rounds: 3 };
/** A timing failure counts once it has recurred in this many rounds, and is dropped once it has not in as many. */
const roundsToDecide = 2;
/** A failure may also need a race, so each of those rounds plays a few copies. */
const maxCopies = 3;
/** If more of the sequences are left out of the verdict, a pass says too little. */
const maxUnconfirmedShare = 0.5;

interface Search<Move> {
  readonly controls: StepControls;
  readonly sequences: Sequences<Move>;
  readonly lanes: number;
  readonly playRound: PlayRound<Move>;
  /** The first of each kind. */
  readonly failures: Map<string, Suspect<Move>>;
}

interface Suspect<Move> {
  readonly play: Play<Move>;
  readonly problem: Problem;
}

/** Resolves with what the sequences contained. */
export async function searchSequences<Move>(
  controls: StepControls,
  sequences: Sequences<Move>,
  scale: Scale,
  model: readonly Checker[],
): Promise<string> {
  const { now, soFar, giveUp } = controls;
  const newKey = createNames('key');
  const stage = await sequences.prepare(controls, newKey);
  const playRound = createRounds(controls, stage, model, newKey);
  const search: Search<Move> = { controls, sequences, lanes: stage.lanes, playRound, failures: new Map() };
  const random = controls.random.split('sequences');
  const end = now() + controls.duration;
  const counts = { played: 0, unconfirmed: 0 };
  // A failure does not end the search, or a known one would hide all others.
  do {
    const drawn = Array.from({ length: stage.lanes }, () => drawSequence(random, scale, sequences.palette));
    const plays = await search.playRound(drawn);
    const unconfirmed = await examine(search, plays);
    counts.played += plays.length;
    counts.unconfirmed += plays.filter((play) => unconfirmed.includes(play)).length;
  } while (now() < end);

  const played = `${formatCount(counts.played)} ${counts.played === 1 ? 'sequence' : 'sequences'}`;
  if (search.failures.size > 0) {
    await shrinkFailures(search, Math.max(shrinking.time, shrinking.rounds * scale.length));
    return `the search played ${played}`;
  }
  const dropped = `${formatCount(counts.unconfirmed)} of ${played} had a timing failure that did not recur`;
  if (counts.unconfirmed > maxUnconfirmedShare * counts.played)
    giveUp(`${dropped}: use a quieter host, or longer times`);
  const reached = `in ${played}, ${stage.reached(soFar())}`;
  return counts.unconfirmed === 0 ? reached : `${reached}; ${dropped}`;
}

/**
 * Records the new failures of a round. Resolves with the plays whose problem did not recur.
 *
 * 1. An anomaly that does not depend on timing is a failure at once.
 * 2. Any other problem is played again, and an anomaly that recurs is a failure. The repeats may show new problems.
 * 3. What did not recur is noted, so that its rule leaves that sequence out of the final verdict.
 */
async function examine<Move>(search: Search<Move>, round: readonly Play<Move>[]): Promise<Play<Move>[]> {
  const { controls, sequences, failures } = search;
  const isCertain = ({ problem: { anomaly } }: Suspect<Move>): boolean =>
    anomaly !== undefined && !sequences.timingAnomalies.includes(anomaly.name);
  const record = (failure: Suspect<Move>): void => {
    if (failures.has(kindOf(failure))) return;
    failures.set(kindOf(failure), failure);
    // The bug may have broken the service for good, so that the steps end before the shrinking.
    report(search, failure, 'The sequence that failed:');
  };
  const suspects = newSuspectsIn(round, search);
  suspects.filter(isCertain).forEach(record);

  const recurring = new Set<Checker>();
  for (const suspect of oneOfEachKind(suspects.filter((one) => !isCertain(one)))) {
    const { rule, anomaly } = suspect.problem;
    // The run fails anyway, so a rule that could not decide is not worth the time.
    if (anomaly === undefined && failures.size > 0) continue;
    const { recurs, repeats } = await repeat(search, suspect);
    if (recurs) recurring.add(rule);
    if (recurs && anomaly !== undefined) record(suspect);
    suspects.push(...newSuspectsIn(repeats, search));
    suspects.filter(isCertain).forEach(record);
  }

  const unconfirmed = suspects.filter((one) => !isCertain(one) && !recurring.has(one.problem.rule));
  for (const { play, problem } of unconfirmed) {
    controls.note(unconfirmedNote, { rule: problem.rule.name, part: play.part } satisfies Unconfirmed);
  }
  return unconfirmed.map(({ play }) => play);
}

/** The shortest sequence comes first. What the rest of the history explains is no problem. */
function newSuspectsIn<Move>(plays: readonly Play<Move>[], { controls, failures }: Search<Move>): Suspect<Move>[] {
  const suspects = plays
    .toSorted((a, b) => a.sequence.length - b.sequence.length)
    .flatMap((play) => oneOfEachKind(play.problems.map((problem) => ({ play, problem }))))
    .filter((suspect) => !failures.has(kindOf(suspect)));
  const verdicts = new Map<Checker, Verdict>();
  return suspects.flatMap(({ play, problem }) => {
    const verdict = verdicts.get(problem.rule) ?? problem.rule.check(controls.soFar());
    verdicts.set(problem.rule, verdict);
    const { valid, anomalies } = verdict;
    if (valid === 'valid') return [];
    const isProven = anomalies.some(({ name }) => name === problem.anomaly?.name);
    return { play, problem: isProven ? problem : { rule: problem.rule } };
  });
}

const kindOf = ({ problem }: Suspect<unknown>): string => `${problem.rule.name} ${problem.anomaly?.name}`;

const oneOfEachKind = <Move>(suspects: readonly Suspect<Move>[]): Suspect<Move>[] =>
  groupsOf(suspects, kindOf).map(([first]) => first);

/** Plays the sequence again without the others, whose load may have been the cause. */
async function repeat<Move>(
  { playRound, lanes }: Search<Move>,
  { play, problem }: Suspect<Move>,
): Promise<{ readonly recurs: boolean; readonly repeats: readonly Play<Move>[] }> {
  const showsIt = (again: Play<Move>): boolean =>
    problem.anomaly === undefined
      ? again.problems.some(({ rule }) => rule === problem.rule)
      : problemLike(problem, again) !== undefined;
  const repeats: Play<Move>[] = [];
  let hits = 0;
  let misses = 0;
  while (hits < roundsToDecide && misses < roundsToDecide) {
    const copies = await playRound(Array.from({ length: Math.min(lanes, maxCopies) }, () => play.sequence));
    repeats.push(...copies);
    if (copies.some(showsIt)) hits++;
    else misses++;
  }
  return { recurs: hits === roundsToDecide, repeats };
}

async function shrinkFailures<Move>(search: Search<Move>, shrinkTime: Nanos): Promise<void> {
  const { now } = search.controls;
  const end = now() + shrinkTime;
  for (const { play, problem } of search.failures.values()) {
    const smallest = await shrink(play, problem, { ...search, timeLeft: () => end - now() });
    const size = `${smallest.sequence.length} of ${play.sequence.length} steps`;
    const title = `The smallest sequence that failed within ${formatDuration(shrinkTime)} of shrinking (${size}):`;
    report(search, { play: smallest, problem }, title);
  }
}

function report<Move>({ controls, sequences }: Search<Move>, { play, problem }: Suspect<Move>, title: string): void {
  controls.note(failingNote, {
    rule: problem.rule.name,
    anomaly: problem.anomaly?.name ?? '',
    part: play.part,
    reproduction: [title, ...linesOf(play.sequence, sequences.describe)],
  } satisfies Failing);
}
