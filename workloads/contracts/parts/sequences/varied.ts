/** Changes the details of each drawn move, such as its status. */
import type { Random } from '#harness/core/util/random';
import type { MoveMix } from './draw.ts';

export const varied =
  <Move>(moveMix: MoveMix<Move>, vary: (random: Random, move: Move) => Move): MoveMix<Move> =>
  (random) => {
    const nextMove = moveMix(random);
    return () => vary(random, nextMove());
  };
