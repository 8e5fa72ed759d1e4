/** The moves of generated sequences in which all calls share the faults of a stub. */

import { formatDuration } from '#harness/core/measure/format';
import type { StepControls } from '#harness/core/model/steps';
import type { JsonObject, Nanos, Operation } from '#harness/core/model/types';
import type { Random } from '#harness/core/util/random';
import type { Player } from './definition.ts';
import { type MoveMix, someOf } from './draw.ts';

/** A fault that ends by itself, so that shrinking can remove any move. */
export interface TimedFault {
  /** "the sink hangs" */
  readonly text: string;
  /** Those of the nemesis `dependency`. */
  readonly options: JsonObject;
  readonly lasts: Nanos;
}

/** A string stands for a call. */
export type Move = string | TimedFault;

/** The shares of faults among the moves of a stretch. */
const faultShares = [0, 0.1, 0.3];

export const moveMixOf =
  (calls: readonly string[], drawFault: (random: Random) => TimedFault): MoveMix<Move> =>
  (random) => {
    const share = random.pick(faultShares);
    const chosen = someOf(random, calls);
    return () => (random.chance(share) ? drawFault(random) : random.pick(chosen));
  };

export const describeMove = (move: Move): string =>
  typeof move === 'string' ? move : `${move.text} for ${formatDuration(move.lasts)}`;

export async function playFault({ inject, sleep }: StepControls, { options, lasts }: TimedFault): Promise<Operation[]> {
  const fault = await inject('dependency', options);
  await sleep(lasts);
  await fault.heal();
  return [];
}

/** Leaves a move out while `most` others of its kind are open. */
export function playerOf(
  controls: StepControls,
  most: { readonly calls: number; readonly faults: number },
  call: (move: string) => Promise<Operation>,
): Player<Move> {
  const open = { calls: 0, faults: 0 };
  return {
    async play(move) {
      const kind = typeof move === 'string' ? 'calls' : 'faults';
      if (open[kind] >= most[kind]) return 'skipped';
      open[kind]++;
      const sent = typeof move === 'string' ? [await call(move)] : await playFault(controls, move);
      open[kind]--;
      return sent;
    },
  };
}
