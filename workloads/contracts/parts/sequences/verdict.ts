/** Brings into a rule's verdict what the search found out by playing sequences again. It reads only the history. */
import { lineageOf } from '../../../../harness/core/codec/header.ts';
import { type Checker, invalid, unknown, type Verdict } from '../../../../harness/core/model/verdict.ts';
import { notesOf } from '../limits.ts';
import { only, type Part, without } from './part.ts';

/** A sequence had a timing failure that did not recur. */
export const unconfirmedNote = 'sequence-unconfirmed';
export type Unconfirmed = { readonly rule: string; readonly part: Part };

/** A sequence failed. A later note is about a smaller one. */
export const failingNote = 'sequence-failed';
export type Failing = Unconfirmed & { readonly anomaly: string; readonly reproduction: readonly string[] };

export const withRepetitions = (rule: Checker, timingAnomalies: readonly string[]): Checker => ({
  ...rule,
  check(history) {
    if (lineageOf(history.header).script !== undefined) return rule.check(history);
    const isOwn = (note: Unconfirmed): boolean => note.rule === rule.name;
    const unconfirmed = notesOf<Unconfirmed>(history, unconfirmedNote).filter(isOwn);
    const parts = unconfirmed.map(({ part }) => part);
    const verdict = rule.check(without(history, parts));
    if (verdict.valid !== 'invalid') return verdict;

    const failing = notesOf<Failing>(history, failingNote).findLast(isOwn);
    if (failing === undefined) return withoutTiming(verdict, timingAnomalies);
    const { part, anomaly, reproduction } = failing;
    const shown = rule.check(only(history, part)).anomalies.find(({ name }) => name === anomaly);
    if (shown === undefined) return verdict;
    const others = verdict.anomalies.filter(({ name }) => name !== anomaly && !timingAnomalies.includes(name));
    return invalid(rule.name, [{ ...shown, reproduction }, ...others], shown.because, verdict.details);
  },
});

function withoutTiming(verdict: Verdict, timingAnomalies: readonly string[]): Verdict {
  const { checker, anomalies, summary, details } = verdict;
  const certain = anomalies.filter(({ name }) => !timingAnomalies.includes(name));
  if (certain[0] !== undefined) return invalid(checker, certain, certain[0].because, details);
  return unknown(checker, `${summary} A busy host could explain that, and it was not tried again`, details);
}
