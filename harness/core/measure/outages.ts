/** Finds periods in which no operation succeeded although no fault was active. */
import type { History, Nanos, Operation } from '../model/types.ts';
import { hasErrorKind, responsivenessOf, succeeded } from './outcomes.ts';
import { endOfLoad, firstFaultAt, lastHealAt } from './phases.ts';

export interface Outage {
  readonly operations: readonly Operation[];
  readonly from: Nanos;
  readonly until: Nanos;
  /** The final reads failed too. */
  readonly permanent: boolean;
  /** Operations had succeeded before it began. */
  readonly hadSucceeded: boolean;
}

/** A longer outage is not just a slow start. */
const startupTime: Nanos = 5_000_000_000;
/** The simulator has no busy host. If nothing ever succeeds there, this much fault-free time is conclusive. */
const simulatedStartupTime: Nanos = 1_000_000_000;
/** Fewer failures may just be the operations that were in flight when a fault began. */
const minFailures = 5;

const isFinal = ({ phase }: Operation): boolean => phase === 'final';

/** An outage that began before the first fault: nothing succeeded at all, or nothing from some point on. */
export function baselineOutage(history: History, load: readonly Operation[]): Outage | undefined {
  const until = Math.min(firstFaultAt(history), endOfLoad(history));
  const baseline = load.filter(({ calledAt }) => calledAt < until);
  const hadSucceeded = baseline.some(succeeded);
  const { lastSuccessAt, longestNormalWait } = responsivenessOf(history.operations);
  if (hadSucceeded && until - lastSuccessAt < longestNormalWait) return undefined;
  const operations = hadSucceeded ? baseline.filter(({ calledAt }) => calledAt >= lastSuccessAt) : baseline;
  const [first] = operations;
  if (first === undefined || (hadSucceeded && operations.length < minFailures)) return undefined;
  const neverSucceeded = lastSuccessAt < 0;
  const permanent = history.operations.some(isFinal) && (hadSucceeded || neverSucceeded);
  const deadInSimulator = neverSucceeded && history.header.world === 'sim' && operations.length >= minFailures;
  if (!permanent && until - first.calledAt < (deadInSimulator ? simulatedStartupTime : startupTime)) return undefined;
  return { operations, from: first.calledAt, until, permanent, hadSucceeded };
}

/**
 * Whether a growing queue explains the outage: the operations timed out, and one of the last successes had already
 * waited most of that time. A system that hangs answers promptly until it stops.
 */
export function isOverload(
  { operations, from }: Pick<Outage, 'operations' | 'from'>,
  load: readonly Operation[],
): boolean {
  const timeout = operations.find(({ completion }) => hasErrorKind(completion, 'timeout'));
  const lastSuccesses = load.filter((operation) => operation.calledAt <= from && succeeded(operation)).slice(-3);
  return timeout !== undefined && lastSuccesses.some((success) => latencyOf(success) > latencyOf(timeout) / 2);
}

const latencyOf = ({ calledAt, returnedAt = calledAt }: Operation): Nanos => returnedAt - calledAt;

/** The operations that failed after the last heal, if the system never recovered. Empty if it did. */
export function failuresAtEnd(history: History): readonly Operation[] {
  const final = history.operations.filter(isFinal);
  if (final.length > 0) return final.some(succeeded) ? [] : final;
  const { lastSuccessAt, longestNormalWait } = responsivenessOf(history.operations);
  const since = Math.max(lastSuccessAt, lastHealAt(history));
  if (endOfLoad(history) - since < 2 * longestNormalWait) return [];
  const operations = history.operations.filter(({ calledAt }) => calledAt >= since);
  return operations.length < minFailures ? [] : operations;
}
