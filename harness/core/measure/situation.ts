/** Checks that a scenario's steps brought about their situation. Without it, a run without violations proves nothing. */

import { type Situation, situationNote, untestedNote } from '../model/steps.ts';
import type { History } from '../model/types.ts';
import { abstained, type Checker, measured, unknown, type Verdict, valid } from '../model/verdict.ts';
import { type Concern, concernsOf, decide } from '../test/decide.ts';
import { type Witness, witnessOf } from '../test/witnesses.ts';

const name = 'situation';

/**
 * Evidence that a history could have given, such as the success of a hook. If it is missing, the test is not a plain pass. With the kind
 * `no-witness`, or in a trial, another run of the test may make up for it.
 */
export interface Sought extends Concern, Pick<Witness, 'isOfSearch'> {
  readonly isSeen?: boolean;
  /** Names it in the same way in every trial. Default: `because`. */
  readonly goal?: string;
}

const asWitness = ({ because, goal = because, isSeen = false, isOfSearch }: Sought): Witness => ({
  ...witnessOf(goal, isSeen),
  ...(isOfSearch && { isOfSearch }),
});

/** @param soughtIn finds what is missing from a history whose steps have claimed their situation */
export const situationWith = (soughtIn: (history: History) => readonly Sought[]): Checker => ({
  name,
  check(history) {
    if (history.header.script !== undefined) return abstained(name, 'a script has no steps');
    const notes = history.events.filter(({ kind }) => kind === 'note');
    const ending = notes.findLast((note) => note.name === situationNote)?.data as Situation | undefined;
    const { arose, because } = ending ?? { arose: false, because: 'the run ended first' };
    const leftOut = notes.filter((note) => note.name === untestedNote).map(({ data }) => String(data));
    const isTrial = arose && history.header.changed?.isTrial === true && leftOut.length === 0;
    const all = arose ? soughtIn(history) : [];
    const isWitness = ({ kind }: Sought): boolean => kind === 'no-witness' || (isTrial && kind === 'no-evidence');
    const witnesses = all.filter(isWitness).map(asWitness);
    const passed = (summary: string): Verdict => ({
      ...measured(valid(name, summary)),
      ...(witnesses.length > 0 && { witnesses }),
    });
    const sought = all.filter((one) => !isWitness(one));
    if (isTrial) {
      const goals = sought.map(asWitness);
      return { ...passed(`${because}.`), details: { goals } };
    }
    const missing = sought.filter(({ isSeen }) => !isSeen);
    const { kind, doubts, gaps } = decide(
      arose ? [...concernsOf('not-tried', leftOut), ...missing] : [{ kind: 'no-evidence', because }],
    );
    if (kind === 'inconclusive') return unknown(name, `the situation did not arise: ${doubts.join('; ')}`);
    if (kind === 'pass') return passed(`${because}.`);
    return { ...passed(`${because}. Partial: ${gaps.join('; ')}.`), untested: gaps };
  },
});

export const situation: Checker = situationWith(() => []);

/** Why the situation did not arise, or undefined if it did or the run had no steps. */
export const whyNoSituation = (verdicts: readonly Verdict[]): string | undefined =>
  verdicts.find((verdict) => verdict.checker === name && verdict.valid === 'unknown')?.summary;

/** Returns the evidence that a trial has looked for, as goals of its search. Another trial may show what this one lacks. */
export const goalsIn = (verdicts: readonly Verdict[]): readonly Witness[] =>
  Object(verdicts.find(({ checker }) => checker === name)?.details).goals ?? [];
