/** Checks that a scenario's steps brought about their situation. Without it, a run without violations proves nothing. */
import { lineageOf } from '../codec/header.ts';
import { type Situation, situationNote, untestedNote } from '../model/steps.ts';
import { abstained, type Checker, measured, unknown, type Verdict, valid } from '../model/verdict.ts';

const name = 'situation';

export const situation: Checker = {
  name,
  check({ header, events }) {
    if (lineageOf(header).script !== undefined) return abstained(name, 'a script has no steps');
    const note = events.findLast((event) => event.kind === 'note' && event.name === situationNote);
    const { arose, because } = (note?.data as Situation | undefined) ?? {
      arose: false,
      because: 'the run ended first',
    };
    if (!arose) return unknown(name, `the situation did not arise: ${because}`);
    const gaps = events.filter((event) => event.kind === 'note' && event.name === untestedNote);
    if (gaps.length === 0) return measured(valid(name, `${because}.`));
    const untested = gaps.map(({ data }) => String(data));
    return { ...measured(valid(name, `${because}. Partial: ${untested.join('; ')}.`)), untested };
  },
};

/** Why the situation did not arise, or undefined if it did or the run had no steps. */
export const whyNoSituation = (verdicts: readonly Verdict[]): string | undefined =>
  verdicts.find((verdict) => verdict.checker === name && verdict.valid === 'unknown')?.summary;
