/**
 * Orders a run's anomalies by time and relates them to its faults.
 *
 * A history can prove that an anomaly needs no fault, but never that a fault caused it. So a fault is only ever reported as
 * a coincidence, and only if nothing shows that the anomaly happens without it. A run that tries one fault at a time names
 * the fault itself.
 */

import { faultStartText } from '../harness/core/measure/fault-times.ts';
import { counted } from '../harness/core/measure/format.ts';
import { firstFaultAt, type Interval, injectedFaults } from '../harness/core/measure/phases.ts';
import type { Fault, History, Nanos, Operation } from '../harness/core/model/types.ts';
import type { Anomaly, Comparison, Verdict } from '../harness/core/model/verdict.ts';
import { lastingEffects } from '../harness/core/search/lasting.ts';
import type { Finding, RunResult } from '../targets/catalogue/results.ts';
import { durationText, faultText, timestampText, visible } from './text.ts';

/** A fault this close to an operation still counts as coinciding with it. */
const nearby: Nanos = 1_000_000_000;

interface Timing {
  /** When things went wrong: for a lost write the write, not the later read that misses it. Empty if that is unknown. */
  readonly subjects: readonly (Interval & { readonly name: string })[];
  /** When the anomaly was certain. Absent if the proof does not include the observation that showed it. */
  readonly seenAt?: Nanos;
}

/** True for a read that only inspects the outcome of the load: a final read, or the periodic read of an invariant. */
const isAudit = ({ phase, action, input }: Operation, checker: string | undefined): boolean =>
  phase === 'final' || (action === checker && input === null);

function timingOf(anomaly: Anomaly, checker: string | undefined, { operations, endedAt }: History): Timing {
  const endOf = ({ returnedAt = endedAt }: Operation): Nanos => returnedAt;
  const proof = anomaly.operations.flatMap((index) => operations[index] ?? []).sort((a, b) => endOf(a) - endOf(b));
  const { at, counterexample, cycle } = anomaly;
  const last = proof.at(-1);
  if (last === undefined)
    return at === undefined ? { subjects: [] } : { subjects: [{ name: 'the anomaly', from: at, to: at }], seenAt: at };
  const requests = proof.filter((operation) => !isAudit(operation, checker));
  const accepted = requests.findIndex(({ completion }) => completion.type === 'ok');
  // Repeats of a request that was already accepted have no part in its loss.
  if (anomaly.name === 'lost-effect' && accepted >= 0) requests.length = accepted + 1;
  const subjects = (requests.length > 0 ? requests : proof.filter(({ phase }) => phase !== 'final')).map(
    (operation) => ({ name: `operation #${operation.index}`, from: operation.calledAt, to: endOf(operation) }),
  );
  // A search is stuck at `at` even if an operation of its order, such as a write that timed out, returned later.
  if (counterexample !== undefined && at !== undefined)
    return { subjects: subjects.map((subject) => ({ ...subject, to: Math.min(subject.to, at) })), seenAt: at };
  // Writes alone prove nothing: whatever showed that they were lost may have come at any later time.
  const endsWithRead = last.input === null && last.completion.type === 'ok' && last.completion.output !== null;
  const isSeen = endsWithRead || isAudit(last, checker) || cycle !== undefined || (at ?? 0) > endOf(last);
  return isSeen ? { subjects, seenAt: Math.max(at ?? 0, endOf(last)) } : { subjects };
}

function timeOf(anomaly: Anomaly, checker: string, history: History | undefined): Nanos {
  if (history === undefined) return anomaly.at ?? Number.MAX_SAFE_INTEGER;
  const { subjects, seenAt = Number.MAX_SAFE_INTEGER } = timingOf(anomaly, checker, history);
  return subjects.at(-1)?.to ?? seenAt;
}

/** The findings at points that show no wrong data, the most urgent first. */
const withoutWrongData = ['node-crashed', 'server-error'];

/** 0 is the most urgent. Points are independent of each other, whereas under load the earliest anomaly may cause the others. */
export const urgencyOf = ({ name, point }: Anomaly): number =>
  point === undefined ? 0 : withoutWrongData.indexOf(name) + 1;

/** The run with the earliest of its most urgent anomalies first, within each verdict and among the verdicts. */
export function earliestFirst(run: RunResult): RunResult {
  const timed = run.verdicts.map((verdict) => {
    const anomalies = verdict.anomalies
      .map((anomaly) => ({ anomaly, urgency: urgencyOf(anomaly), at: timeOf(anomaly, verdict.checker, run.history) }))
      .sort((a, b) => a.urgency - b.urgency || a.at - b.at);
    // The simulator's internal invariants are reported as the cause of what the clients saw.
    const at = (verdict.checker === 'invariants' ? undefined : anomalies[0]?.at) ?? Number.MAX_VALUE;
    const urgency = anomalies[0]?.urgency ?? Number.MAX_VALUE;
    return { at, urgency, verdict: { ...verdict, anomalies: anomalies.map(({ anomaly }) => anomaly) } };
  });
  return { ...run, verdicts: timed.sort((a, b) => a.urgency - b.urgency || a.at - b.at).map(({ verdict }) => verdict) };
}

/**
 * Says whether an anomaly of the run happens without faults, or else which fault coincided with it.
 *
 * @param peers the other findings of the same target and world
 * @returns undefined if the history was not kept and no other test decides it
 */
export function blameOf(anomaly: Anomaly, run: RunResult, peers: readonly Finding[]): string | undefined {
  const { history } = run;
  const verdict = run.verdicts.find(({ anomalies }) => anomalies.includes(anomaly));
  if (verdict === undefined) return undefined;
  if (isFaultFree(run)) return 'This happens without faults: the run injected none.';
  const tried = history?.faults.find(({ id }) => id === anomaly.fault);
  if (anomaly.comparison?.requests.length === 2) return overlapOf(anomaly.comparison);
  if (tried !== undefined)
    return `Faults were tried one at a time, and this followed the one at ${timestampText(tried.from)}.`;
  const early = history === undefined ? undefined : seenBeforeFaults(anomaly, verdict, history);
  if (early !== undefined) return early;
  const test = peers.find((peer) => failsWithoutFaults(peer, run, verdict.checker, anomaly.name));
  if (test !== undefined) return `This also happens without faults: ${test.pattern.id} failed with the same anomaly.`;
  return history === undefined ? undefined : coincidence(timingOf(anomaly, verdict.checker, history), history);
}

/** A race needs no fault: holding a call only brings about an order that bad timing could. */
const overlapOf = ({ requests: [held, other] }: Comparison): string =>
  visible(`One call of ${held} was delayed while ${other} ran, as can happen under load.`);

const isFaultFree = ({ history, faults }: RunResult): boolean =>
  history === undefined ? faults === 0 : injectedFaults(history).length === 0;

function seenBeforeFaults({ name }: Anomaly, { checker, anomalies }: Verdict, history: History): string | undefined {
  const first = firstFaultAt(history);
  const seenAt = anomalies
    .filter((other) => other.name === name)
    .reduce((earliest, other) => Math.min(earliest, timingOf(other, checker, history).seenAt ?? first), first);
  if (seenAt >= first) return undefined;
  return `This happens without faults: it was seen at ${timestampText(seenAt)}, and the first fault began at ${timestampText(first)}.`;
}

function failsWithoutFaults({ tests }: Finding, run: RunResult, checker: string, name: string): boolean {
  return tests.some(
    ({ test, shown }) =>
      shown !== undefined &&
      isFaultFree(shown) &&
      (shown.history?.header.workload ?? test.scenario.workload) === run.history?.header.workload &&
      JSON.stringify(shown.variant) === JSON.stringify(run.variant) &&
      shown.verdicts.some((other) => other.checker === checker && other.anomalies.some((one) => one.name === name)),
  );
}

function coincidence({ subjects, seenAt }: Timing, history: History): string {
  const faults = injectedFaults(history).filter(({ from }) => from <= (seenAt ?? history.endedAt));
  const last = subjects.at(-1);
  if (last === undefined) return 'The history does not show when this began, so no fault can be linked to it.';
  const pairs = subjects.toReversed().flatMap((subject) =>
    faults.map((fault) => {
      const sinceHeal = subject.from - (fault.until ?? history.endedAt);
      return { subject, fault, sinceHeal, distance: Math.max(0, sinceHeal, fault.from - subject.to) };
    }),
  );
  const [closest] = pairs.sort((a, b) => a.distance - b.distance);
  const isNamed = (at: Nanos): boolean => at === closest?.fault.from && closest.distance <= nearby;
  const lasting = lastingEffects(history, seenAt ?? history.endedAt, isNamed).map((text) => ` ${visible(text)}`);
  if (closest === undefined || closest.distance > nearby) {
    const when = `${subjects.length > 1 ? 'its operations, which ended' : last.name} at ${timestampText(last.to)}`;
    const others = `${counted(faults.length, 'fault')} at ${faults.length === 1 ? 'another time' : 'other times'}`;
    return `No fault was active within 1 s of ${when}.${faults.length === 0 ? '' : ` The ${others} may still have played a part.`}${lasting.join('')}`;
  }
  const { subject, fault, sinceHeal, distance } = closest;
  const relation =
    distance === 0 ? 'coincided with' : `came ${durationText(distance)} ${sinceHeal > 0 ? 'after' : 'before'}`;
  const more = new Set(pairs.filter((pair) => pair.distance === 0 && pair.fault !== fault).map((pair) => pair.fault));
  const also = more.size === 0 ? '' : ` ${counted(more.size, 'other fault')} coincided too.`;
  const name = subject.name.charAt(0).toUpperCase() + subject.name.slice(1);
  return `${name} ${relation} the fault ${described(fault)}.${also}${lasting.join('')}`;
}

const described = (fault: Fault): string =>
  `\`${visible(faultText(fault)).replaceAll('`', '')}\` (from ${faultStartText(fault, timestampText)}${fault.until === undefined ? '' : ` to ${timestampText(fault.until)}`})`;
