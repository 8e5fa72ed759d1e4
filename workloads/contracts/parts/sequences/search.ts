/** The steps of generated sequences: plays rounds of them, confirms timing failures, and shrinks what failed. */

import { counted, formatCount } from '#harness/core/measure/format';
import type { StepControls } from '#harness/core/model/steps';
import type { Checker, Verdict } from '#harness/core/model/verdict';
import { isKnown } from '#harness/core/test/known';
import { groupsOf } from '#harness/core/util/groups';
import { createNames } from '../dependency/keys.ts';
import { injected } from '../history.ts';
import { mayBeCanceled } from './cancellation.ts';
import type { Sequences } from './definition.ts';
import { describeDisturbance } from './disturbance.ts';
import type { Scale } from './draw.ts';
import { linesOf } from './lines.ts';
import { pausesNote } from './part.ts';
import { createRounds, type Play, type PlayRound, type Problem, problemLike } from './play.ts';
import { crowdedRounds, type DrawnRound, type Extent, pausedRounds, plainRounds } from './rounds.ts';
import { shrink, shrinkingBudget } from './shrink.ts';
import { type Failing, failingNote, type Unconfirmed, unconfirmedNote } from './verdict.ts';

/** A timing failure counts once it has recurred in this many rounds, and is dropped once it has not in as many. */
const roundsToDecide = 2;
/** A failure may also need a race, so each of those rounds plays a few copies. */
const maxCopies = 3;
/** If more of the sequences are left out of the verdict, a pass says too little. */
const maxUnconfirmedShare = 0.5;

interface SequenceSearch<Move> {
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
  extent: Extent,
  model: readonly Checker[],
): Promise<string> {
  const { soFar, giveUp } = controls;
  const newKey = createNames('key');
  const service = await sequences.prepare(controls, newKey);
  const playRound = createRounds(controls, service, model, newKey);
  const search: SequenceSearch<Move> = { controls, sequences, lanes: service.lanes, playRound, failures: new Map() };
  const draws = { ...extent, controls, sequences, service, random: controls.random.split('sequences') };
  const counts = { played: 0, unconfirmed: 0 };
  // A failure does not end these rounds, or a known one would hide all others.
  async function playAll(rounds: Iterable<DrawnRound<Move>>): Promise<void> {
    for (const round of rounds) {
      const plays = await playRound(round.sequences, round.disturbance);
      const unconfirmed = await examine(search, plays);
      counts.played += plays.length;
      counts.unconfirmed += plays.filter((play) => unconfirmed.includes(play)).length;
    }
  }
  function summary(): string {
    const played = counted(counts.played, 'sequence');
    if (hasNewFailure(search)) return `the search played ${played}`;
    const dropped = `${formatCount(counts.unconfirmed)} of ${played} had a timing failure that did not recur`;
    if (counts.unconfirmed > maxUnconfirmedShare * counts.played)
      giveUp(`${dropped}: use a quieter host, or longer times`);
    const reached = `in ${played}, ${service.reached(soFar())}`;
    return counts.unconfirmed === 0 ? reached : `${reached}; ${dropped}`;
  }

  await playAll(plainRounds(draws));
  await playAll(crowdedRounds(draws));
  let proof = summary();
  const canceled = soFar().operations.filter(mayBeCanceled);
  if (canceled.length > 0) proof += `; ${counted(canceled.length, 'call')} met a cancellation`;
  // Pauses come last, because many rules hold only until the first fault.
  if (!hasNewFailure(search)) {
    const rounds = pausedRounds(draws);
    controls.note(pausesNote, null);
    await playAll(rounds);
    proof += `; ${formatCount(rounds.length * service.lanes)} more sequences met a paused process`;
  }
  await shrinkFailures(search, extent.scale);
  return proof;
}

/**
 * Records the new failures of a round. Resolves with the plays whose problem did not recur.
 *
 * 1. An anomaly that does not depend on timing is a failure at once.
 * 2. Any other problem is played again, and an anomaly that recurs is a failure. The repeats may show new problems.
 * 3. What did not recur is noted, so that its rule leaves that sequence out of the final verdict.
 * 4. Anything else stays in the history, and makes the result inconclusive.
 */
async function examine<Move>(search: SequenceSearch<Move>, round: readonly Play<Move>[]): Promise<Play<Move>[]> {
  const { controls, sequences, failures } = search;
  const wasPaused = round.some(({ disturbance }) => disturbance?.kind === 'pause');
  const doubted = [...sequences.timingAnomalies];
  if (wasPaused) doubted.push(...(sequences.timeoutAnomalies ?? []));
  const isCertain = ({ problem: { anomaly } }: Suspect<Move>): boolean =>
    anomaly !== undefined && !doubted.includes(anomaly.name);
  const record = (failure: Suspect<Move>): void => {
    if (failures.has(kindOf(failure))) return;
    failures.set(kindOf(failure), failure);
    // The bug may have broken the service for good, so that the steps end before the shrinking.
    report(search, failure, 'The sequence that failed:');
  };
  const suspects = newSuspectsIn(round, search);
  suspects.filter(isCertain).forEach(record);

  // A paused process keeps no promised time.
  if (wasPaused) return [];

  const recurring = new Set<Checker>();
  const uncertain = suspects.filter((one) => !isCertain(one));
  for (const alike of groupsOf(uncertain, kindOf)) {
    const [suspect] = alike;
    const { rule, anomaly } = suspect.problem;
    // The run fails anyway, so a rule that could not decide is not worth the time.
    if (anomaly === undefined && hasNewFailure(search)) continue;
    const { recurs, isSettled, repeats } = await repeat(search, alike);
    if (!isSettled) recurring.add(rule);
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
function newSuspectsIn<Move>(
  plays: readonly Play<Move>[],
  { controls, failures }: SequenceSearch<Move>,
): Suspect<Move>[] {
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

/** Whether the run fails even with `knownFailures`. */
function hasNewFailure<Move>({ controls, failures }: SequenceSearch<Move>): boolean {
  const known = controls.soFar().header.changed?.known;
  return [...failures.values()].some(({ problem: { anomaly } }) => anomaly === undefined || !isKnown(anomaly, known));
}

const kindOf = ({ problem }: Suspect<unknown>): string => `${problem.rule.name} ${problem.anomaly?.name}`;

const oneOfEachKind = <Move>(suspects: readonly Suspect<Move>[]): Suspect<Move>[] =>
  groupsOf(suspects, kindOf).map(([first]) => first);

interface Repetition<Move> {
  readonly recurs: boolean;
  /** The first play can be put down to chance. */
  readonly isSettled: boolean;
  readonly repeats: readonly Play<Move>[];
}

/** Plays the sequences with one kind of problem again, without the others, whose load may have been the cause. */
async function repeat<Move>(
  { controls, playRound, lanes }: SequenceSearch<Move>,
  [{ play, problem }, ...others]: readonly [Suspect<Move>, ...Suspect<Move>[]],
): Promise<Repetition<Move>> {
  const again = [play, ...others.map((other) => other.play)];
  while (again.length < Math.min(lanes, maxCopies)) again.push(play);
  const sequences = again.map(({ sequence }) => sequence);
  const troublesRule = ({ problems }: Play<Move>): boolean => problems.some(({ rule }) => rule === problem.rule);
  const showsIt = (copy: Play<Move>): boolean =>
    problem.anomaly === undefined ? troublesRule(copy) : problemLike(problem, copy) !== undefined;
  const repeats: Play<Move>[] = [];
  let hits = 0;
  let misses = 0;
  while (hits < roundsToDecide && misses < roundsToDecide) {
    const copies = await playRound(sequences, play.disturbance);
    repeats.push(...copies);
    if (copies.some(showsIt)) hits++;
    else misses++;
  }
  const recurs = hits === roundsToDecide;
  // A busy host also hides breaches, so there a single further one leaves the question open.
  const isOpen = controls.cluster.world !== 'sim' && repeats.some(troublesRule);
  return { recurs, isSettled: !recurs && !isOpen, repeats };
}

async function shrinkFailures<Move>(search: SequenceSearch<Move>, scale: Scale): Promise<void> {
  const budget = shrinkingBudget(search.controls, search.lanes, scale);
  for (const { play, problem } of search.failures.values()) {
    const smallest = await shrink(play, problem, { ...search, budget });
    const size = `${smallest.sequence.length} of ${play.sequence.length} steps`;
    const title = `The sequence that still failed after at most ${budget.text} of shrinking (${size}), on the same running service:`;
    report(search, { play: smallest, problem }, title);
  }
}

function report<Move>(
  { controls, sequences }: SequenceSearch<Move>,
  { play, problem }: Suspect<Move>,
  title: string,
): void {
  const reproduction = [title, ...linesOf(play.sequence, sequences.describe)];
  if (play.disturbance !== undefined) reproduction.push(describeDisturbance(play.disturbance));
  const pauses = injected(controls.soFar(), 'pause').filter(({ from }) => from < play.part.from);
  if (pauses.length > 0) {
    const earlier = counted(pauses.length, 'earlier pause');
    reproduction.push(`The service had been through ${earlier}, so these steps alone may not fail on a fresh one.`);
  }
  controls.note(failingNote, {
    rule: problem.rule.name,
    anomaly: problem.anomaly?.name ?? '',
    part: play.part,
    reproduction,
  } satisfies Failing);
}
