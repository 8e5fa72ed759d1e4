/** Shrinks a failing sequence without determinism: parts of it are played again, on fresh keys of the same service. */
import { counted, formatDuration } from '#harness/core/measure/format';
import { seconds } from '#harness/core/model/define';
import type { StepControls } from '#harness/core/model/steps';
import type { Scale, Sequence, TimedMove } from './draw.ts';
import { type Play, type PlayRound, type Problem, problemLike } from './play.ts';

export interface Shrinking<Move> {
  readonly controls: StepControls;
  readonly playRound: PlayRound<Move>;
  readonly lanes: number;
  readonly budget: Budget;
}

interface Budget {
  /** Such as "35 s". */
  readonly text: string;
  /** Whether a round like this play still fits. */
  allows(play: Play<unknown>): boolean;
}

/** Shrinking gets this time, or that of a few long sequences. A single lane tries only one candidate in a round. */
const inRealTime = { time: seconds(35), rounds: 3, roundsOfOneLane: 10 };
const simulated = { operations: 2000, idleTimeLeft: 0.3 };

export function shrinkingBudget(controls: StepControls, lanes: number, { length }: Scale): Budget {
  const { now, soFar } = controls;
  if (controls.skipsIdleTime) {
    const maxOperations = soFar().operations.length + simulated.operations;
    return {
      text: counted(simulated.operations, 'operation'),
      allows: () => soFar().operations.length < maxOperations && controls.idleTimeLeft() > simulated.idleTimeLeft,
    };
  }
  const rounds = lanes === 1 ? inRealTime.roundsOfOneLane : inRealTime.rounds;
  const time = Math.max(inRealTime.time, rounds * length);
  const end = now() + time;
  return { text: formatDuration(time), allows: ({ part }) => end - now() >= part.to - part.from };
}

/** A failure that needs a race does not show in each play, so a sequence that has stayed long gets more passes. */
const again = { passes: 5, aboveSteps: 12 };

/** Resolves with the smallest play that was seen to have the problem. */
export async function shrink<Move>(
  failing: Play<Move>,
  problem: Problem,
  shrinking: Shrinking<Move>,
): Promise<Play<Move>> {
  let smallest = await shrinkOnce(failing, problem, shrinking);
  for (let pass = 0; pass < again.passes && smallest.sequence.length > again.aboveSteps; pass++) {
    smallest = await shrinkOnce(smallest, problem, shrinking);
  }
  return smallest;
}

async function shrinkOnce<Move>(
  failing: Play<Move>,
  problem: Problem,
  { playRound, lanes, budget }: Shrinking<Move>,
): Promise<Play<Move>> {
  let smallest = failing;
  let untried = candidatesOf(smallest, problem);
  const passed: Sequence<Move>[] = [];
  /** A part of a sequence that has passed is unlikely to fail, unless the failure needs a race. So it is tried last. */
  const isUnlikely = (candidate: Sequence<Move>): boolean => passed.some((other) => isPartOf(candidate, other));
  while (untried.length > 0 && budget.allows(smallest)) {
    untried = [...untried.filter((one) => !isUnlikely(one)), ...untried.filter(isUnlikely)];
    const plays = await playRound(untried.splice(0, lanes), failing.disturbance);
    const failed = plays.filter((play) => problemLike(problem, play) !== undefined);
    passed.push(...plays.filter((play) => !failed.includes(play)).map(({ sequence }) => sequence));
    const [smaller] = failed.sort((a, b) => a.sequence.length - b.sequence.length);
    if (smaller === undefined) continue;
    smallest = smaller;
    untried = candidatesOf(smallest, problem);
  }
  return smallest;
}

/** Whether `whole` has the same moves in the same order, perhaps with others between them. */
function isPartOf<Move>(part: Sequence<Move>, whole: Sequence<Move>): boolean {
  let matched = 0;
  for (const { move } of whole) if (move === part[matched]?.move) matched++;
  return matched === part.length;
}

/** There is time for only a few rounds, so guesses from the proof come before delta debugging. */
function candidatesOf<Move>(play: Play<Move>, problem: Problem): Sequence<Move>[] {
  const { sequence, sent, startedAt } = play;
  const { operations = [], at: end = play.part.to } = problemLike(problem, play)?.anomaly ?? {};
  const proof = new Set(operations);
  const isCited = (step: TimedMove<Move>): boolean => (sent.get(step) ?? []).some(({ index }) => proof.has(index));
  const isFault = (step: TimedMove<Move>): boolean => sent.get(step)?.length === 0;
  const upToFailure = sequence.filter((step) => isCited(step) || startedAt + step.at <= end);
  const guesses = [
    upToFailure.filter(isCited),
    upToFailure.filter((step) => isCited(step) || isFault(step)),
    upToFailure.slice(Math.max(0, upToFailure.findIndex(isCited))),
    upToFailure,
  ];
  const smaller = [...guesses, ...withoutChunks(upToFailure)]
    .filter(({ length }) => length > 0 && length < sequence.length)
    .map((candidate) => (play.disturbance === undefined ? startingAtZero(candidate) : candidate));
  return [...new Map(smaller.map((candidate) => [JSON.stringify(candidate), candidate])).values()];
}

/** Without each half, then without each quarter, and so on. */
function* withoutChunks<Move>(sequence: Sequence<Move>): Generator<Sequence<Move>> {
  let size = sequence.length;
  while (size > 1) {
    size = Math.ceil(size / 2);
    for (let from = 0; from < sequence.length; from += size) yield sequence.toSpliced(from, size);
  }
}

const startingAtZero = <Move>(sequence: Sequence<Move>): Sequence<Move> =>
  sequence.map(({ at, move }) => ({ at: at - (sequence[0]?.at ?? 0), move }));
