/** Reads `--at`: the moment of a stored run at which `inspect` and `debug` stop. */
import { counted } from '../../harness/core/measure/format.ts';
import type { History, Nanos } from '../../harness/core/model/types.ts';
import type { Anomaly } from '../../harness/core/model/verdict.ts';
import { seenAt } from '../../harness/core/search/lead-up.ts';
import { toldSteps } from '../../harness/core/search/told-steps.ts';
import { parseDuration } from '../../harness/core/util/duration.ts';
import { Refusal } from '../../harness/core/util/errors.ts';
import { momentOf } from '../../harness/run/look.ts';
import { timestampText, visible } from '../../reports/text.ts';

export interface Moment {
  readonly at: Nanos;
  /** Such as `2.500 s, at operation 17`. */
  readonly text: string;
}

const forms = 'a time such as 2.5s, a step such as step7, or an operation such as op17';

/** @throws Refusal if the run has no such moment */
export function momentIn(history: History, flag: string | undefined, violation: () => Anomaly | undefined): Moment {
  const moment = (at: Nanos, what: string): Moment => ({ at, text: `${timestampText(at)}${visible(what)}` });
  if (flag === undefined) {
    const anomaly = violation();
    if (anomaly === undefined) throw new Refusal('This run has no violation to stop at.', `Add --at with ${forms}.`);
    const at = momentOf(history, anomaly);
    return moment(at, `, at ${at === seenAt(history, anomaly) ? '' : 'the end of '}the violation (${anomaly.name})`);
  }
  const [, kind, digits] = /^(step|op)(\d+)$/.exec(flag) ?? [];
  const number = Number(digits);
  if (kind === 'step') {
    const steps = toldSteps(history);
    const step = steps[number - 1];
    if (step === undefined) throw notAmong(flag, 'step', 1, steps.length);
    return moment(step.at, `, at step ${number} (${step.text.replace(/\.$/, '')})`);
  }
  if (kind === 'op') {
    const operation = history.operations[number];
    if (operation === undefined) throw notAmong(flag, 'operation', 0, history.operations.length);
    return moment(operation.calledAt, `, at operation ${number}`);
  }
  const time = parseDuration(flag);
  if (time === undefined) throw new Refusal(`--at does not take \`${flag}\`.`, `Give ${forms}.`);
  if (time <= history.endedAt) return moment(time, '');
  const lastMs = Math.floor(history.endedAt / 1e6);
  throw new Refusal(`--at ${flag} is after the end of this run.`, `Give a time up to ${lastMs / 1000}s.`);
}

const notAmong = (flag: string, noun: string, first: number, count: number): Refusal =>
  new Refusal(
    `--at ${flag} does not exist, because this run has ${counted(count, noun)}.`,
    count === 0 ? 'Give a time such as 2.5s.' : `Give a number from ${first} to ${first + count - 1}.`,
  );
