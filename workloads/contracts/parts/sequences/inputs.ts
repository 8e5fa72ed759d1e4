/** Inputs that the contracts draw in the same way, whatever is promised. */
import { milliseconds } from '#harness/core/model/define';
import type { Nanos } from '#harness/core/model/types';
import type { Random } from '#harness/core/util/random';
import { serverErrors } from '../dependency/statuses.ts';

export const drawServerError = (random: Random): number => random.pick(serverErrors);

/** Whole milliseconds. Each order of magnitude is as likely, so that answers often overtake each other. */
export const drawDelay = (random: Random, longest: Nanos): Nanos =>
  milliseconds(Math.ceil((longest / milliseconds(1)) ** random.unit()));
