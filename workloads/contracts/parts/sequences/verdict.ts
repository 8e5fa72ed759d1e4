/** Brings into a rule's verdict what the search found out by playing sequences again. It reads only the history. */
import { lineageOf } from '../../../../harness/core/codec/header.ts';
import { type Checker, invalid, unknown } from '../../../../harness/core/model/verdict.ts';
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
    // A replay follows a script, and plays nothing again.
    if (lineageOf(history.header).script !== undefined) return rule.check(history);
    const isOwn = (note: Unconfirmed): boolean => note.rule === rule.name;
    const unconfirmed = notesOf<Unconfirmed>(history, unconfirmedNote).filter(isOwn);
    const parts = unconfirmed.map(({ part }) => part);
    const verdict = rule.check(without(history, parts));
    const failures = notesOf<Failing>(history, failingNote).filter(isOwn);
    const smallest = new Map(failures.map((failure) => [failure.anomaly, failure]));
    const reproduced = [...smallest.values()].flatMap(({ part, anomaly, reproduction }) => {
      const shown = rule.check(only(history, part)).anomalies.find(({ name }) => name === anomaly);
      return shown === undefined ? [] : { ...shown, reproduction };
    });
    const others = verdict.anomalies.filter(
      ({ name }) => !timingAnomalies.includes(name) && !reproduced.some((shown) => shown.name === name),
    );

    const anomalies = [...reproduced, ...others];
    if (anomalies[0] !== undefined) return invalid(rule.name, anomalies, anomalies[0].because, verdict.details);
    if (verdict.valid !== 'invalid') return verdict;
    const doubt = 'A busy host could explain that, and it was not seen to recur';
    return unknown(rule.name, `${verdict.summary} ${doubt}`, verdict.details);
  },
});
