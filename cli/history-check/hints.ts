/**
 * What a conviction may really come from: how the history was recorded, or what the object held at first. Said after the
 * verdict, which it does not change.
 *
 * The initial value is not guessed but tried, so the hint is only there where it would help.
 */
import type { History, Json, Operation } from '../../harness/core/model/types.ts';
import type { Verdict } from '../../harness/core/model/verdict.ts';

/** Who wrote what was read, where that write is recorded as failed. */
export function hintAtFailures({ operations }: History, { anomalies }: Verdict): string | undefined {
  const failed = new Map<string, Operation>();
  for (const operation of operations) {
    if (operation.completion.type !== 'fail') continue;
    for (const value of valuesWritten(operation)) failed.set(nameOf(operation, value), operation);
  }
  if (failed.size === 0) return undefined;
  for (const index of anomalies[0]?.operations ?? []) {
    const reader = operations[index];
    for (const value of reader === undefined ? [] : valuesRead(reader)) {
      const name = nameOf(reader, value);
      const writer = failed.get(name);
      if (writer?.completion.type !== 'fail') continue;
      const isWrittenAgain = operations.some(
        (one) => one.completion.type !== 'fail' && valuesWritten(one).some((other) => nameOf(one, other) === name),
      );
      if (isWrittenAgain) continue;
      const shown = JSON.stringify(reader?.action === 'txn' ? list(value)[1] : value);
      return `${shown} was written by operation ${writer.index}, which is recorded as failed (${writer.completion.error}): as one that did not happen. If it was a time-out, record it as :info.`;
    }
  }
  return undefined;
}

const nameOf = (operation: Operation | undefined, value: Json): string =>
  JSON.stringify([operation?.key ?? null, value]);

/** @param isValidFrom whether the history would be valid, had the object held this at first. */
export function hintAtInitial(
  { operations }: History,
  { anomalies }: Verdict,
  isValidFrom: (initial: Json) => boolean,
): string | undefined {
  const candidates = new Map<string, Json>();
  for (const anomaly of anomalies.slice(0, 3)) {
    const stuck = operations[anomaly.operations[0] ?? -1];
    if (stuck === undefined) continue;
    const until = stuck.returnedAt ?? stuck.calledAt;
    const before = operations.filter(({ calledAt, completion }) => calledAt <= until && completion.type !== 'fail');
    const written = new Set(before.flatMap(valuesWritten).map((value) => JSON.stringify(value)));
    const seen = stuck.action === 'cas' ? list(stuck.input).slice(0, 1) : valuesRead(stuck).slice(0, 1 + mostSteps);
    for (const value of seen) {
      if (written.has(JSON.stringify(value))) continue;
      const initial = stuck.action === 'txn' ? (list(value)[1] ?? null) : value;
      candidates.set(JSON.stringify(initial), initial);
    }
  }
  for (const [text, initial] of [...candidates].slice(0, 3)) {
    if (!isValidFrom(initial)) continue;
    return `It would be valid if ${text} was there at first: then say --initial '${text}'.`;
  }
  return undefined;
}

/** Of a transaction so many reads are looked at. */
const mostSteps = 8;

const list = (value: Json): readonly Json[] => (Array.isArray(value) ? (value as readonly Json[]) : []);

/** What an operation saw: a value, or the values of the steps that read. */
function valuesRead({ action, completion }: Operation): readonly Json[] {
  if (completion.type !== 'ok') return [];
  const { output } = completion;
  if (action !== 'txn') return output === null ? [] : [output, ...list(output)];
  return list(output).flatMap((step) => {
    const [verb, key = null, value = null] = list(step);
    if (verb !== 'r' || value === null) return [];
    return Array.isArray(value) ? (value as readonly Json[]).map((one): Json => [key, one]) : [[key, value]];
  });
}

function valuesWritten({ action, input }: Operation): readonly Json[] {
  if (action === 'cas') return list(input).slice(-1);
  if (action !== 'txn') return input === null ? [] : [input];
  return list(input).flatMap((step) => {
    const [verb, key = null, value = null] = list(step);
    return verb === 'r' ? [] : [[key, value]];
  });
}
