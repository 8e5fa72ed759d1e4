/** Counts what became of each step of a steps file. A step that injects a fault or calls a hook needs a witness. */

import type { Fault, History } from '#harness/core/model/types';
import type { Round, RoundStep } from '#harness/core/search/round';
import { type Witness, witnessOf } from '#harness/core/test/witnesses';
import type { Tally } from '../coverage.ts';
import { definitionOf } from '../moves.ts';

interface Played {
  readonly hasFired: boolean;
  readonly isMade: boolean;
  /** The faults that began during its move. */
  readonly faults: readonly Fault[];
}

export class WrittenSteps {
  readonly #steps: readonly RoundStep[];
  readonly #tally: Tally;
  /** The IDs of the faults of each step that was made. */
  readonly #faults = new Map<RoundStep, readonly number[]>();

  constructor(rounds: readonly Round[], tally: Tally) {
    this.#steps = rounds.flatMap(({ steps }) => steps).filter(({ source }) => source !== undefined);
    this.#tally = tally;
  }

  count(step: RoundStep, { hasFired, isMade, faults }: Played): void {
    const place = this.#placeOf(step);
    this.#tally.count('stepsBegun', place);
    if (!hasFired) this.#tally.count('stepsUnfired', place);
    const hasMissed = definitionOf(step.move).wasMade?.(faults) === false;
    const wasSkipped = faults.length > 0 && faults.every(({ skipped }) => skipped !== undefined);
    if (!isMade || hasMissed || wasSkipped) this.#tally.count('stepsUnmade', place);
    else
      this.#faults.set(
        step,
        faults.map(({ id }) => id),
      );
  }

  /** Undefined if the rounds are not from a steps file. */
  witnessesIn({ faults }: History): Witness[] | undefined {
    if (this.#steps.length === 0) return undefined;
    return this.#steps
      .filter(({ move }) => !definitionOf(move).isAuxiliary)
      .flatMap((step) => {
        const place = this.#placeOf(step);
        const ids = this.#faults.get(step);
        const made = witnessOf(`the move on ${place} was made in no trial`, ids !== undefined);
        const { effect } = definitionOf(step.move);
        if (ids === undefined || effect?.lackAt === undefined) return made;
        return [made, witnessOf(effect.lackAt(place), effect.countIn(faults.filter(({ id }) => ids.includes(id))) > 0)];
      });
  }

  /** "line 7", or "line 7 (step 2)" if that line has several steps. */
  #placeOf(step: RoundStep): string {
    const onLine = this.#steps.filter(({ source }) => source?.line === step.source?.line);
    const line = `line ${step.source?.line}`;
    return onLine.length === 1 ? line : `${line} (step ${onLine.indexOf(step) + 1})`;
  }
}
