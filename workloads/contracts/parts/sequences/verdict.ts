/** Brings into a rule's verdict what the search found out by playing sequences again. It reads only the history. */

import { type Anomaly, type Checker, invalid, unknown } from '#harness/core/model/verdict';
import { notesOf } from '../limits.ts';
import { only, type Part, partBeforePauses, without } from './part.ts';

/** A sequence had a timing failure that did not recur. */
export const unconfirmedNote = 'sequence-unconfirmed';
export type Unconfirmed = { readonly rule: string; readonly part: Part };

/** A sequence failed. A later note is about a smaller one. */
export const failingNote = 'sequence-failed';
export type Failing = Unconfirmed & { readonly anomaly: string; readonly reproduction: readonly string[] };

export const withRepetitions = (
  rule: Checker,
  timingAnomalies: readonly string[],
  timeoutAnomalies: readonly string[] = [],
): Checker => ({
  ...rule,
  check(history) {
    // A replay follows a script, and plays nothing again.
    if (history.header.script !== undefined) return rule.check(history);
    const isOwn = (note: Unconfirmed): boolean => note.rule === rule.name;
    const unconfirmed = notesOf<Unconfirmed>(history, unconfirmedNote).filter(isOwn);
    const parts = unconfirmed.map(({ part }) => part);
    const settled = without(history, parts);
    const ofAll = rule.check(settled);
    const unpaused = partBeforePauses(settled);
    const verdict = unpaused === settled ? ofAll : rule.check(unpaused);
    const failures = notesOf<Failing>(history, failingNote).filter(isOwn);
    const smallest = new Map(failures.map((failure) => [failure.anomaly, failure]));
    const reproduced = [...smallest.values()].flatMap(({ part, anomaly, reproduction }) => {
      const shown = rule.check(only(history, part)).anomalies.find(({ name }) => name === anomaly);
      return shown === undefined ? [] : { ...shown, reproduction };
    });
    const mayBeTimeout = ({ name }: Anomaly): boolean => timeoutAnomalies.includes(name);
    const found = [...ofAll.anomalies.filter((one) => !mayBeTimeout(one)), ...verdict.anomalies.filter(mayBeTimeout)];
    const others = found.filter(
      ({ name }) => !timingAnomalies.includes(name) && !reproduced.some((shown) => shown.name === name),
    );

    const anomalies = [...reproduced, ...others];
    if (anomalies[0] !== undefined) return invalid(rule.name, anomalies, anomalies[0].because, verdict.details);
    if (verdict.valid === 'valid') return verdict;
    // The search has tried again already, so the run is not repeated.
    if (verdict.valid === 'unknown') return unknown(rule.name, verdict.summary, verdict.details);
    const doubt = 'A busy host could explain that, and it was not seen to recur';
    return unknown(rule.name, `${verdict.summary} ${doubt}`, verdict.details);
  },
});
