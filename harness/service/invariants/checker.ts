/** Checks an invariant against its reads in the history. A pass needs reads that could have shown a violation. */
import { formatCount, formatDuration } from '../../core/measure/format.ts';
import { injectedFaults } from '../../core/measure/phases.ts';
import type { History, Nanos, Operation } from '../../core/model/types.ts';
import {
  type Anomaly,
  type Checker,
  invalid,
  measured,
  unknown,
  type Verdict,
  valid,
} from '../../core/model/verdict.ts';
import { mayRepeatRows } from './entries.ts';
import type { Breach, Invariant } from './invariant.ts';
import { pastOf } from './past.ts';
import { isCatchingUp } from './progress.ts';
import { type Reading, readingsOf } from './readings.ts';
import { whyNotFound, whyUnusable } from './unusable-reads.ts';

const maxAnomalies = 20;

type Sighting = readonly [breach: Breach, reading: Reading];

/** The checker throws a `HarnessError` if one of the user's functions throws, unless another read shows a violation. */
export const checkerOf = (invariant: Invariant): Checker => ({
  name: invariant.name,
  check: (history) => check(invariant, history),
});

function check(invariant: Invariant, history: History): Verdict {
  const { name } = invariant;
  const { operations } = history;
  const attempts = operations.filter(({ action }) => action === name);
  const finalAttempts = attempts.filter(({ phase }) => phase === 'final');
  const readings = readingsOf(invariant, operations);
  const account = invariant.account?.(readings, pastOf(operations), injectedFaults(history).length > 0);
  const unusedReads = attempts.filter(({ completion }) => completion.type !== 'ok').length;
  const watched = sinceFirst(finalAttempts, readings.at(-1));
  const details = {
    reads: attempts.length - unusedReads,
    unusedReads,
    watched,
    ...(account && { entries: account.counts }),
  };

  const notFound = whyNotFound(invariant, attempts);
  // If not even the first read found anything, a violation says more about the path than about the service.
  if (notFound !== undefined && readings.every(({ value }) => value === null)) return unknown(name, notFound, details);
  const untested = invariant.untested?.(
    readings.map(({ value }) => value),
    pastOf(operations),
  );
  // If the reads cannot be matched with the requests, everything would look lost.
  const late = untested === undefined ? outcomeAtEnd(invariant, readings, finalAttempts, operations) : [];
  const anomalies = anomaliesOf(
    [
      ...readings.flatMap((reading) => violationsIn(reading)),
      ...(account?.breaches ?? []).map((breach): Sighting => [breach, readings.at(-1) as Reading]),
      ...(typeof late === 'string' ? [] : late),
    ],
    operations,
  );
  if (anomalies[0] !== undefined) {
    const count = anomalies.length === 1 ? '' : ` There are ${formatCount(anomalies.length)} violations in all.`;
    return invalid(name, withLostEffects(anomalies).slice(0, maxAnomalies), `${anomalies[0].because}${count}`, details);
  }
  const hasHappened = readings.some((reading) => reading.breaches('sometimes').length === 0);
  for (const { errors } of readings) if (errors.length > 0) throw errors[0];

  if (invariant.sometimes !== undefined) {
    return hasHappened
      ? valid(name, 'happened at least once', details)
      : unknown(name, `\`${name}\` never happened: change the actions' inputs or increase the duration`, details);
  }
  if (invariant.read === undefined && untested === undefined) return valid(name, 'held');
  const isUnread = invariant.read !== undefined && finalAttempts.at(-1)?.completion.type !== 'ok';
  const doubt = [
    whyUnusable(invariant, attempts, history),
    isUnread && `\`${name}\` could not be read after the faults${lastError(finalAttempts)}`,
    notFound,
    late,
    untested && `\`${name}\` was not tested: ${untested}`,
    account?.doubt,
  ].find((reason) => typeof reason === 'string');
  if (doubt !== undefined) return unknown(name, doubt, details);
  const unused = unusedReads === 0 ? '' : ` (${formatCount(unusedReads)} more failed)`;
  // A test of points has no load, and reports by itself how long it watched.
  const isOfPoints = history.faults.some(({ options }) => options.point !== undefined);
  const afterLoad = isOfPoints ? '' : `, watched for ${formatDuration(watched)} after the load`;
  const summary = `\`${name}\` held: ${formatCount(readings.length)} reads${unused}${afterLoad}.`;
  return measured(valid(name, account === undefined ? summary : `${summary} ${account.summary}`, details));
}

function withLostEffects(anomalies: readonly Anomaly[]): readonly Anomaly[] {
  const isLoss = ({ name }: Anomaly): boolean => name === 'lost-effect';
  const lost = anomalies.filter(isLoss).length;
  if (lost < 2) return anomalies;
  return anomalies.map((one) =>
    isLoss(one) ? { ...one, because: `${one.because} In all, ${formatCount(lost)} effects were lost.` } : one,
  );
}

const violationsIn = (reading: Reading): readonly Sighting[] =>
  reading
    .breaches('always')
    .filter(({ name }) => name !== 'duplicate-effect' || !mayRepeatRows(reading))
    .map((breach) => [breach, reading]);

/** The violations of `eventually` at its deadline or in the last read, or the reason why that cannot be decided. */
function outcomeAtEnd(
  { name, within }: Invariant,
  readings: readonly Reading[],
  attempts: readonly Operation[],
  operations: readonly Operation[],
): readonly Sighting[] | string {
  const final = readings.filter(({ operation }) => operation?.phase === 'final');
  const holds = (reading: Reading): boolean => reading.breaches('eventually').length === 0;
  const deadline = final.findIndex((reading) => sinceFirst(attempts, reading) >= within);
  const inTime = deadline < 0 ? final : final.slice(0, deadline + 1);
  const hasHeld = inTime.some(holds);
  const failing = hasHeld ? final.slice(final.findLastIndex(holds) + 1) : inTime;
  const last = failing.at(-1);
  if (last === undefined) return [];
  if (!hasHeld && deadline < 0) {
    return `\`${name}\` did not hold yet, and could not be read at its deadline of ${formatDuration(within)}${lastError(attempts)}`;
  }
  if (isCatchingUp(failing, operations)) {
    return `the system was still catching up on \`${name}\` after ${formatDuration(within)}: increase \`within\` or lower the rate`;
  }
  const limit = hasHeld ? ', although the invariant had held in between' : ` (limit: ${formatDuration(within)})`;
  const when = `, ${formatDuration(sinceFirst(attempts, last))} after the load and the faults had ended${limit}`;
  return last.breaches('eventually').map((breach) => [{ ...breach, because: `${breach.because}${when}` }, last]);
}

/** Reports each violation with the first read that showed it. */
function anomaliesOf(sightings: readonly Sighting[], operations: readonly Operation[]): readonly Anomaly[] {
  const firstReads = new Map<string, Reading>();
  return sightings
    .filter(([{ name, subject }, reading]) => {
      const identity = JSON.stringify([name, subject]);
      if (!firstReads.has(identity)) firstReads.set(identity, reading);
      return firstReads.get(identity) === reading;
    })
    .map(([breach, reading]) => anomalyOf(breach, reading, operations))
    .sort((a, b) => (a.operations[0] ?? 0) - (b.operations[0] ?? 0));
}

function anomalyOf(breach: Breach, { operation }: Reading, all: readonly Operation[]): Anomaly {
  const { name, key, subject, operations = [] } = breach;
  const until = operation?.returnedAt ?? Number.POSITIVE_INFINITY;
  const withKey = key === undefined ? [] : all.filter((other) => other.key === key && other.calledAt <= until);
  const proof = [...operations, ...withKey, ...(operation === undefined ? [] : [operation])];
  return {
    name,
    because: `${breach.because}.`,
    operations: [...new Set(proof.map(({ index }) => index))].sort((a, b) => a - b),
    ...(subject !== undefined && { values: [subject] }),
    ...(operation?.returnedAt !== undefined && { at: operation.returnedAt }),
  };
}

const sinceFirst = ([first]: readonly Operation[], reading: Reading | undefined): Nanos =>
  first === undefined ? 0 : Math.max(0, (reading?.operation?.calledAt ?? 0) - first.calledAt);

function lastError(attempts: readonly Operation[]): string {
  const completion = attempts.at(-1)?.completion;
  return completion === undefined || completion.type === 'ok' ? '' : ` (${completion.error})`;
}
