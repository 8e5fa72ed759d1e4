/**
 * Hints at recording mistakes that can cause an invalid verdict: a timeout recorded as a failure, or a different initial
 * value. A hint is appended to the explanation and never changes the verdict.
 */
import { list } from '../../checkers/models/model-adapter.ts';
import type { History, Json, Operation } from '../../harness/core/model/types.ts';
import type { Verdict } from '../../harness/core/model/verdict.ts';

/** Points out a value that was read although its only write is recorded as failed. */
export function failedWriteHint({ operations }: History, { anomalies }: Verdict): string | undefined {
  const failed = new Map<string, Operation>();
  for (const operation of operations) {
    if (operation.completion.type !== 'fail') continue;
    for (const value of valuesWritten(operation)) failed.set(idOf(operation, value), operation);
  }
  if (failed.size === 0) return undefined;
  for (const index of anomalies[0]?.operations ?? []) {
    const reader = operations[index];
    for (const value of reader === undefined ? [] : valuesRead(reader)) {
      const id = idOf(reader, value);
      const writer = failed.get(id);
      if (writer?.completion.type !== 'fail') continue;
      const hasOtherWrite = operations.some(
        (other) =>
          other.completion.type !== 'fail' && valuesWritten(other).some((written) => idOf(other, written) === id),
      );
      if (hasOtherWrite) continue;
      const shown = JSON.stringify(reader?.action === 'txn' ? list(value)[1] : value);
      return `${shown} was written by operation ${writer.index}, which is recorded as failed (${writer.completion.error}), meaning that it had no effect. If it timed out, record it as :info.`;
    }
  }
  return undefined;
}

const idOf = (operation: Operation | undefined, value: Json): string => JSON.stringify([operation?.key ?? null, value]);

/** The number of reads per transaction that are considered as initial values. */
const maxReads = 9;

/**
 * Suggests an `--initial` value, after verifying that it makes the history valid.
 * @param isValidFrom Checks the history again with the given initial value.
 */
export function initialValueHint(
  { operations }: History,
  { anomalies }: Verdict,
  isValidFrom: (initial: Json) => boolean,
): string | undefined {
  const candidates = new Map<string, Json>();
  for (const anomaly of anomalies.slice(0, 3)) {
    const stuck = operations[anomaly.operations[0] ?? -1];
    if (stuck === undefined) continue;
    const until = stuck.returnedAt ?? stuck.calledAt;
    const isWritten = (value: Json): boolean => {
      const text = JSON.stringify(value);
      const isSame = (other: Json): boolean =>
        other === value || (typeof other === 'object' && JSON.stringify(other) === text);
      return operations.some(
        (other) => other.calledAt <= until && other.completion.type !== 'fail' && valuesWritten(other).some(isSame),
      );
    };
    const seen = stuck.action === 'cas' ? list(stuck.input).slice(0, 1) : valuesRead(stuck).slice(0, maxReads);
    for (const value of seen) {
      if (isWritten(value)) continue;
      const initial = stuck.action === 'txn' ? (list(value)[1] ?? null) : value;
      candidates.set(JSON.stringify(initial), initial);
    }
  }
  const [text] = [...candidates].slice(0, 3).find(([, initial]) => isValidFrom(initial)) ?? [];
  return text && `The history is valid if the initial value was ${text}: if so, pass --initial '${text}'.`;
}

/** The values that an operation read. For a transaction, each is a pair `[key value]`. */
function valuesRead({ action, completion }: Operation): readonly Json[] {
  if (completion.type !== 'ok') return [];
  const { output } = completion;
  if (action !== 'txn') return output === null ? [] : [output, ...list(output)];
  return list(output).flatMap((step) => {
    const [verb, key = null, value = null] = list(step);
    if (verb !== 'r' || value === null) return [];
    return Array.isArray(value) ? (value as readonly Json[]).map((element): Json => [key, element]) : [[key, value]];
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
