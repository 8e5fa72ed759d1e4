/** Shrinks a failing sequence without determinism: parts of it are played again, on fresh keys of the same service. */
import type { Nanos } from '../../../../harness/core/model/types.ts';
import type { Sequence, Step } from './draw.ts';
import { type Play, type PlayRound, type Problem, problemLike } from './play.ts';

export interface Shrinking<Move> {
  readonly playRound: PlayRound<Move>;
  readonly lanes: number;
  timeLeft(): Nanos;
}

/** Resolves with the smallest play that was seen to have the problem. */
export async function shrink<Move>(
  failing: Play<Move>,
  problem: Problem,
  { playRound, lanes, timeLeft }: Shrinking<Move>,
): Promise<Play<Move>> {
  let smallest = failing;
  let untried = candidatesOf(smallest, problem);
  while (untried.length > 0 && timeLeft() >= smallest.part.to - smallest.part.from) {
    const plays = await playRound(untried.splice(0, lanes));
    const [smaller] = plays
      .filter((play) => problemLike(problem, play) !== undefined)
      .sort((a, b) => a.sequence.length - b.sequence.length);
    if (smaller === undefined) continue;
    smallest = smaller;
    untried = candidatesOf(smallest, problem);
  }
  return smallest;
}

/** There is time for only a few rounds, so guesses from the proof come before delta debugging. */
function candidatesOf<Move>(play: Play<Move>, problem: Problem): Sequence<Move>[] {
  const { sequence, sent, startedAt } = play;
  const { operations = [], at: end = play.part.to } = problemLike(problem, play)?.anomaly ?? {};
  const proof = new Set(operations);
  const isCited = (step: Step<Move>): boolean => (sent.get(step) ?? []).some(({ index }) => proof.has(index));
  const isFault = (step: Step<Move>): boolean => sent.get(step)?.length === 0;
  const upToFailure = sequence.filter((step) => isCited(step) || startedAt + step.at <= end);
  const guesses = [
    upToFailure.filter(isCited),
    upToFailure.filter((step) => isCited(step) || isFault(step)),
    upToFailure.slice(Math.max(0, upToFailure.findIndex(isCited))),
    upToFailure,
  ];
  const smaller = [...guesses, ...withoutChunks(upToFailure)]
    .filter(({ length }) => length > 0 && length < sequence.length)
    .map(startingAtZero);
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
