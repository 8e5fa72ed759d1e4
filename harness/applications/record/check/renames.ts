/** The values that a replay has in place of recorded ones. */

import { converted } from '#harness/core/secrets/escapes';
import { wordIndexesOf } from '#harness/service/actions/values';
import { isSmallNumber, slugOf } from '../plan/hints.ts';
import type { Plan, Slot } from '../plan/model.ts';
import { decisionFor, type Run, slotsOf, stepAt, valueIn } from '../plan/plan.ts';
import { general, renamer } from './values.ts';

export interface Rename {
  readonly slot: Slot;
  readonly recorded: string;
  readonly replayed: string;
  readonly isFresh: boolean;
}

export interface Renames {
  /** One for each slot that is fresh, or taken from what the flow has made. */
  readonly all: readonly Rename[];
  /** Whether two values are equal apart from renamed values, times and generated words. */
  areEqual(recorded: string, replayed: string): boolean;
  /** The text with placeholders for the renamed values of both runs. */
  unnamed(text: string): string;
  /** Whether a recorded text is or has a value of the flow that cannot occur by chance. */
  isOwn(text: string): boolean;
}

export const shows = (text: string, value: string): boolean => wordIndexesOf(value, text).length > 0;

export function renamesIn(plan: Plan, run: Run): Renames {
  const all = slotsOf(plan).flatMap((slot): Rename[] => {
    const { choice } = decisionFor(plan, slot);
    const [{ recorded }, replayed] = [slot, valueIn(run, plan, slot)];
    const isMade =
      choice.kind === 'taken' && run.answers.has(choice.source.step) && stepAt(plan, choice.source.step)?.isWrite;
    return replayed !== '' && (replayed !== recorded || isMade)
      ? [{ slot, recorded, replayed, isFresh: choice.kind === 'fresh' }]
      : [];
  });
  const distinct = all.filter(({ recorded }) => recorded.length >= 3 && !isSmallNumber(recorded));
  const placeholders = new Map(
    distinct.flatMap(({ recorded, replayed }) => {
      const placeholder = `‹${distinct.findIndex((one) => slugOf(one.recorded) === slugOf(recorded))}›`;
      const forms = [recorded, replayed].flatMap((one) => [
        one,
        slugOf(one),
        one.replaceAll(' ', '_'),
        converted(encodeURIComponent, one),
      ]);
      return forms.map((form) => [form.toLowerCase(), placeholder] as const);
    }),
  );
  const unnamed = renamer(placeholders);
  const isRenamed = (recorded: string, replayed: string | undefined): boolean =>
    recorded === replayed || all.some((one) => one.recorded === recorded && one.replayed === replayed);
  return {
    all,
    unnamed,
    areEqual(recorded, replayed) {
      if (isRenamed(recorded, replayed)) return true;
      // A text may have a small ID in it, as `Ticket #7` does.
      const [before = [], after = []] = [recorded, replayed].map((text) =>
        general(unnamed(text)).split(/(?<![‹\d])(\d+)/),
      );
      return before.length === after.length && before.every((part, at) => isRenamed(part, after[at]));
    },
    isOwn: (text) => distinct.some(({ recorded }) => shows(text, recorded)),
  };
}
