/** The steps of generated sequences: plays rounds of them until one fails, confirms a timing failure, and shrinks the sequence. */
import { formatCount, formatDuration } from '../../../../harness/core/measure/format.ts';
import { seconds } from '../../../../harness/core/model/define.ts';
import type { StepControls } from '../../../../harness/core/model/steps.ts';
import type { Checker } from '../../../../harness/core/model/verdict.ts';
import { groupsOf } from '../../../../harness/core/util/groups.ts';
import { createNames } from '../keys.ts';
import type { Sequences } from './definition.ts';
import { drawSequence, type Scale } from './draw.ts';
import { linesOf } from './lines.ts';
import { createRounds, type Play, type PlayRound, type Problem, problemLike } from './play.ts';
import { shrink } from './shrink.ts';
import { type Failing, failingNote, type Unconfirmed, unconfirmedNote } from './verdict.ts';

export const shrinkTime = seconds(35);
/** A timing failure counts once it has recurred in this many rounds, and is dropped once it has not in as many. */
const roundsToDecide = 2;
/** A failure may also need a race, so each of those rounds plays a few copies. */
const maxCopies = 3;

interface Search<Move> {
  readonly controls: StepControls;
  readonly sequences: Sequences<Move>;
  readonly lanes: number;
  readonly playRound: PlayRound<Move>;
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
  const search = { controls, sequences, lanes: stage.lanes, playRound: createRounds(controls, stage, model, newKey) };
  const random = controls.random.split('sequences');
  const end = now() + controls.duration;
  const counts = { played: 0, unconfirmed: 0 };
  do {
    const drawn = Array.from({ length: stage.lanes }, () => drawSequence(random, scale, sequences.palette));
    const plays = await search.playRound(drawn);
    counts.played += plays.length;
    const { failure, unconfirmed } = await examine(search, plays);
    if (failure !== undefined) {
      await reportSmallest(search, failure);
      return `sequence ${formatCount(counts.played)} was the last before the search stopped at a failure`;
    }
    counts.unconfirmed += plays.filter((play) => unconfirmed.has(play)).length;
  } while (now() < end);

  const played = `${formatCount(counts.played)} ${counts.played === 1 ? 'sequence' : 'sequences'}`;
  const dropped = `${formatCount(counts.unconfirmed)} of ${played} had a timing failure that did not recur`;
  if (counts.unconfirmed > counts.played / 2) giveUp(`${dropped}: use a quieter host, or longer times`);
  const reached = `in ${played}, ${stage.reached(soFar())}`;
  return counts.unconfirmed === 0 ? reached : `${reached}; ${dropped}`;
}

interface Examined<Move> {
  readonly failure?: Suspect<Move>;
  readonly unconfirmed: ReadonlySet<Play<Move>>;
}

async function examine<Move>(search: Search<Move>, round: readonly Play<Move>[]): Promise<Examined<Move>> {
  const { controls, sequences } = search;
  const isCertain = ({ problem: { anomaly } }: Suspect<Move>): boolean =>
    anomaly !== undefined && !sequences.timingAnomalies.includes(anomaly.name);
  const suspects = suspectsIn(round, controls);
  const undecided = new Set<Checker>();
  const unconfirmed = new Set<Play<Move>>();

  for (const suspect of oneOfEachKind(suspects)) {
    if (suspects.some(isCertain)) break;
    const { recurs, repeats } = await repeat(search, suspect);
    if (recurs && suspect.problem.anomaly !== undefined) return { failure: suspect, unconfirmed };
    if (recurs) undecided.add(suspect.problem.rule);
    suspects.push(...suspectsIn(repeats, controls));
  }
  const failure = suspects.find(isCertain);
  if (failure !== undefined) return { failure, unconfirmed };

  for (const { play, problem } of suspects.filter((suspect) => !undecided.has(suspect.problem.rule))) {
    controls.note(unconfirmedNote, { rule: problem.rule.name, part: play.part } satisfies Unconfirmed);
    unconfirmed.add(play);
  }
  return { unconfirmed };
}

/** The shortest sequence comes first. What the rest of the history explains is no problem. */
function suspectsIn<Move>(plays: readonly Play<Move>[], { soFar }: StepControls): Suspect<Move>[] {
  const suspects = plays
    .toSorted((a, b) => a.sequence.length - b.sequence.length)
    .flatMap((play) => oneOfEachKind(play.problems.map((problem) => ({ play, problem }))));
  const rules = new Set(suspects.map(({ problem }) => problem.rule));
  const verdicts = new Map([...rules].map((rule) => [rule, rule.check(soFar()).valid]));
  return suspects.flatMap(({ play, problem }) => {
    const verdict = verdicts.get(problem.rule);
    if (verdict === 'valid') return [];
    return { play, problem: verdict === 'unknown' ? { rule: problem.rule } : problem };
  });
}

const oneOfEachKind = <Move>(suspects: readonly Suspect<Move>[]): Suspect<Move>[] =>
  groupsOf(suspects, ({ problem }) => `${problem.rule.name} ${problem.anomaly?.name}`).map(([first]) => first);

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

async function reportSmallest<Move>(search: Search<Move>, { play, problem }: Suspect<Move>): Promise<void> {
  const { now, note } = search.controls;
  const report = ({ sequence, part }: Play<Move>, title: string): void => {
    const reproduction = [title, ...linesOf(sequence, search.sequences.describe)];
    const anomaly = problem.anomaly?.name ?? '';
    note(failingNote, { rule: problem.rule.name, anomaly, part, reproduction } satisfies Failing);
  };
  // The bug may have broken the service for good, so that shrinking gives up.
  report(play, 'The sequence that failed:');
  const end = now() + shrinkTime;
  const smallest = await shrink(play, problem, { ...search, timeLeft: () => end - now() });
  const size = `${smallest.sequence.length} of ${play.sequence.length} steps`;
  report(smallest, `The smallest sequence that failed within ${formatDuration(shrinkTime)} of shrinking (${size}):`);
}
