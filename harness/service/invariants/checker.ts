/** Checks an invariant against its reads in the history. */
import { formatCount, formatDuration } from '../../core/measure/format.ts';
import type { Json, Operation } from '../../core/model/types.ts';
import { type Anomaly, type Checker, invalid, unknown, type Verdict, valid } from '../../core/model/verdict.ts';
import type { Breach, Invariant } from './invariant.ts';
import { pastOf } from './past.ts';

const maxAnomalies = 20;

/** A successful read, or the whole history for an invariant that reads nothing. */
interface Reading {
  readonly operation?: Operation;
  readonly value: Json;
  breaches(kind: 'always' | 'eventually' | 'sometimes'): readonly Breach[];
}

function readingsOf(invariant: Invariant, operations: readonly Operation[]): readonly Reading[] {
  const reads =
    invariant.read === undefined
      ? [undefined]
      : operations.filter(({ action, completion }) => action === invariant.name && completion.type === 'ok');
  const initial = reads[0]?.completion.output ?? null;
  return reads.map((operation) => {
    const value = operation?.completion.output ?? null;
    const breaches: Reading['breaches'] = (kind) =>
      invariant[kind]?.(value, pastOf(operations, operation), initial) ?? [];
    return { ...(operation && { operation }), value, breaches };
  });
}

/** Whether polling can stop: the latest read satisfies the invariant, or the check throws, which the checker will report. */
export function isSettled(invariant: Invariant, operations: readonly Operation[]): boolean {
  try {
    return readingsOf(invariant, operations).at(-1)?.breaches('eventually').length === 0;
  } catch {
    return true;
  }
}

/** Whether the latest read violates `always`. A check that throws is left to the checker. */
export function isViolated(invariant: Invariant, operations: readonly Operation[]): boolean {
  try {
    return (readingsOf(invariant, operations).at(-1)?.breaches('always').length ?? 0) > 0;
  } catch {
    return false;
  }
}

export const checkerOf = (invariant: Invariant): Checker => ({
  name: invariant.name,
  check: ({ operations }) => check(invariant, operations),
});

function check(invariant: Invariant, operations: readonly Operation[]): Verdict {
  const { name } = invariant;
  const readings = readingsOf(invariant, operations);
  const final = readings.filter(({ operation }) => operation === undefined || operation.phase === 'final');
  const attempts = operations.filter(({ action, phase }) => action === name && phase === 'final');
  const untested = invariant.untested?.(
    readings.map(({ value }) => value),
    pastOf(operations),
  );
  // If the reads cannot be matched with the requests, everything would look lost.
  const late = untested === undefined ? outcomeAtDeadline(invariant, final, attempts, operations) : [];
  const anomalies = [...firstSightings(readings, operations), ...(typeof late === 'string' ? [] : late)];
  anomalies.sort((a, b) => (a.operations[0] ?? 0) - (b.operations[0] ?? 0));
  const [first] = anomalies;
  if (first !== undefined) {
    const count = anomalies.length === 1 ? '' : ` There are ${formatCount(anomalies.length)} violations in all.`;
    return invalid(name, anomalies.slice(0, maxAnomalies), `${first.because}${count}`);
  }
  if (invariant.sometimes !== undefined) {
    return readings.some((reading) => reading.breaches('sometimes').length === 0)
      ? valid(name, 'happened at least once')
      : unknown(name, `\`${name}\` never happened: change the actions' inputs or increase the duration`);
  }
  if (final.length === 0) return unknown(name, `\`${name}\` could not be read after the faults${lastError(attempts)}`);
  if (typeof late === 'string') return unknown(name, late);
  if (untested !== undefined) return unknown(name, `\`${name}\` was not tested: ${untested}`);
  if (invariant.always === undefined) return valid(name, `held ${sinceFirst(attempts, final.at(-1))} after the faults`);
  return valid(name, invariant.read === undefined ? 'held' : `held in ${formatCount(readings.length)} reads`);
}

/** The violations of `always`, each with the first read that showed it. */
function firstSightings(readings: readonly Reading[], operations: readonly Operation[]): readonly Anomaly[] {
  const seen = new Set<string>();
  return readings.flatMap((reading) => {
    const identify = ({ name, subject }: Breach): string => JSON.stringify([name, subject]);
    const fresh = reading.breaches('always').filter((breach) => !seen.has(identify(breach)));
    for (const breach of fresh) seen.add(identify(breach));
    return fresh.map((breach) => anomalyOf(breach, `${breach.because}.`, reading, operations));
  });
}

/** The violations of `eventually` that remained at the deadline, or the reason why that cannot be decided. */
function outcomeAtDeadline(
  { name, eventually, within }: Invariant,
  final: readonly Reading[],
  attempts: readonly Operation[],
  operations: readonly Operation[],
): readonly Anomaly[] | string {
  const last = final.at(-1);
  if (eventually === undefined || last === undefined) return [];
  if (final.findLast((reading) => reading.breaches('eventually').length === 0) !== undefined) return [];
  const elapsed = ({ operation }: Reading): number => (operation?.calledAt ?? 0) - (attempts[0]?.calledAt ?? 0);
  if (elapsed(last) < within) {
    return `\`${name}\` did not hold yet, and could not be read at its deadline of ${formatDuration(within)}${lastError(attempts)}`;
  }
  const remaining = last.breaches('eventually');
  const earlier = final.findLast((reading) => elapsed(reading) <= 0.75 * within)?.breaches('eventually').length ?? 0;
  if (remaining.length < earlier || isMoving(final.filter((reading) => elapsed(reading) >= 0.75 * within))) {
    return `the system was still catching up on \`${name}\` after ${formatDuration(within)}: increase \`within\` or lower the rate`;
  }
  const limit = `, ${sinceFirst(attempts, last)} after the load and the faults had ended (limit: ${formatDuration(within)}).`;
  return remaining.map((breach) => anomalyOf(breach, `${breach.because}${limit}`, last, operations));
}

/** Whether a number, or the length of a list, has moved in one direction only, as a backlog does while it drains. */
function isMoving(readings: readonly Reading[]): boolean {
  const sizes = readings.map(({ value }) =>
    Array.isArray(value) ? value.length : typeof value === 'number' ? value : 0,
  );
  const directions = new Set(sizes.slice(1).map((size, index) => Math.sign(size - (sizes[index] as number))));
  return directions.has(1) !== directions.has(-1);
}

function anomalyOf(breach: Breach, because: string, { operation }: Reading, all: readonly Operation[]): Anomaly {
  const { name, key, subject, operations = [] } = breach;
  const until = operation?.returnedAt ?? Number.POSITIVE_INFINITY;
  const withKey = key === undefined ? [] : all.filter((other) => other.key === key && other.calledAt <= until);
  const proof = [...operations, ...withKey, ...(operation === undefined ? [] : [operation])];
  return {
    name,
    because,
    operations: [...new Set(proof.map(({ index }) => index))].sort((a, b) => a - b),
    ...(subject !== undefined && { values: [subject] }),
    ...(operation?.returnedAt !== undefined && { at: operation.returnedAt }),
  };
}

const sinceFirst = ([first]: readonly Operation[], reading: Reading | undefined): string =>
  formatDuration((reading?.operation?.calledAt ?? 0) - (first?.calledAt ?? 0));

function lastError(attempts: readonly Operation[]): string {
  const completion = attempts.at(-1)?.completion;
  return completion === undefined || completion.type === 'ok' ? '' : ` (${completion.error})`;
}
