/**
 * Checks that clients got any work done. Every run has this checker, because a history without successes violates no
 * safety property. Such a run is inconclusive.
 *
 * The run fails only if no active fault can explain an outage:
 *
 * - `unavailable`: it began before the first fault, and it either was long or lasted through the final reads.
 * - `no-recovery`: something that had worked did not work again after the last heal.
 */

import { type RecoveryOutcome, recoveryNote } from '../model/steps.ts';
import type { History, Operation } from '../model/types.ts';
import { type Anomaly, type Checker, invalid, unknown, type Verdict, valid } from '../model/verdict.ts';
import { isApplication, withoutInvariantReads } from './application.ts';
import { rejectedCasCount } from './compare-and-set.ts';
import { formatCount, formatDuration, percent, truncate } from './format.ts';
import { isRecoveryLimitFirm, recoveryAnomalies } from './no-recovery.ts';
import { baselineOutage, failuresAtEnd, isOverload, type Outage } from './outages.ts';
import { hasErrorKind, isAnswered, isUnsupported, succeeded } from './outcomes.ts';
import { loadOperations } from './phases.ts';

export interface ServingOptions {
  /** Minimum share of the load's operations that must succeed, from 0 to 1. Default: 0.05. */
  readonly least?: number;
  /**
   * The clients open their own sockets, so an error may be their mistake, such as a wrong path. Only timeouts then count
   * against the target. Default: false.
   */
  readonly ownSockets?: boolean;
  /** Whether to report `no-recovery`. A contract has a checker of its own for that. Default: true. */
  readonly reportsRecovery?: boolean;
}

export const defaultLeastSuccess = 0.05;

const name = 'serving';
/** An action that never succeeded in this many attempts was not tested. */
const minAttempts = 20;

export const serving = (options: ServingOptions = {}): Checker => ({
  name,
  check: (history) => check(history, options),
});

/** The share of the load's operations that succeeded, or undefined if there were none. */
export function successShare(history: Pick<History, 'operations'> & Partial<History>): number | undefined {
  const { header } = history;
  const load =
    header === undefined ? loadOperations(history) : withoutInvariantReads({ header }, loadOperations(history));
  return load.length === 0 ? undefined : load.filter(succeeded).length / load.length;
}

function check(
  history: History,
  { least = defaultLeastSuccess, ownSockets = false, reportsRecovery = true }: ServingOptions,
): Verdict {
  const load = withoutInvariantReads(history, loadOperations(history));
  if (load.length === 0) return unknown(name, 'no operations ran: increase the duration or the rate');
  // An application may refuse most requests, as when an item is sold out. Its `actions` checker looks closer.
  const isServed = isApplication(history) ? isAnswered : succeeded;
  const served = load.filter(isServed).length;
  const counts = `${formatCount(served)} of ${formatCount(load.length)} operations succeeded`;
  const details = { served, asked: load.length };
  const inconclusive = (reason: string): Verdict => unknown(name, reason, details);

  const outage = baselineOutage(history, loadOperations(history));
  if (outage !== undefined && isOverload(outage, load)) {
    return inconclusive(
      `${counts}, and the latency grew until all of them timed out, before any fault: the load is more than the system can serve, so lower --rate or --concurrency`,
    );
  }
  if (outage?.operations.every((operation) => isTargetError(operation, ownSockets))) {
    const anomaly = anomalyOf(outage);
    return invalid(name, [anomaly], `${counts}. ${anomaly.because}`, details);
  }
  const unrecovered = reportsRecovery ? recoveryAnomalies(history) : [];
  if (unrecovered[0] !== undefined) {
    const summary = `${counts}. ${unrecovered[0].because}`;
    if (isRecoveryLimitFirm(history)) return invalid(name, unrecovered, summary, details);
    return inconclusive(`${summary} The system may only be slow: set \`recoverWithin\` to make this a failure`);
  }
  if (served === 0) return inconclusive(`${noneOf(load, 'operations')}: check the client's address and requests`);
  const untested = [...new Set(load.map(({ action }) => action))]
    .map((action) => load.filter((operation) => operation.action === action))
    .find((calls) => calls.length >= minAttempts && !calls.some((call) => isServed(call) || isUnsupported(call)));
  if (untested !== undefined) {
    return inconclusive(`${counts}, but ${noneOf(untested, `\`${untested[0]?.action}\` operations`)}`);
  }
  const rejected = rejectedCasCount(load);
  if (rejected !== undefined) {
    return inconclusive(
      `${counts}, but all ${formatCount(rejected)} compare-and-sets failed their precondition, although some expected the current value: check how the target compares values`,
    );
  }
  // A short trial may spend most of its time under faults, so the trials of a search are counted together.
  if (served < least * load.length && history.header.changed?.isTrial !== true) {
    return inconclusive(`only ${counts}, but the scenario's \`leastSuccess\` requires ${percent(least)}`);
  }
  const failures = least === 0 || isApplication(history) || hasRightlyRefused(history) ? [] : failuresAtEnd(history);
  if (failures.length === 0) return valid(name, counts, details);
  return inconclusive(
    `${counts}, but the last ${formatCount(failures.length)} failed after all faults were healed (${commonestError(failures)}): check that the system is still running`,
  );
}

const hasRightlyRefused = ({ events }: History): boolean =>
  events.some(({ name, data }) => name === recoveryNote && (data as RecoveryOutcome).result === 'refused');

const noneOf = (operations: readonly Operation[], noun: string): string =>
  `none of ${formatCount(operations.length)} ${noun} succeeded (${commonestError(operations)})`;

function anomalyOf({ operations, from, until, permanent, hadSucceeded }: Outage): Anomaly {
  const when = `from ${formatDuration(from)} to ${formatDuration(until)}, before any fault`;
  const before = hadSucceeded ? ' Earlier operations had succeeded.' : '';
  const after = permanent ? ' The final reads failed too.' : '';
  return {
    name: 'unavailable',
    because: `Unavailable: ${noneOf(operations, 'operations')} ${when}.${before}${after}`,
    operations: operations.slice(0, 10).map(({ index }) => index),
    at: until,
  };
}

/** Whether the error is the target's doing, as opposed to a mistake of the client or the workload. */
function isTargetError({ completion }: Operation, ownSockets: boolean): boolean {
  if (ownSockets) return hasErrorKind(completion, 'timeout');
  return (
    completion.type !== 'ok' && !hasErrorKind(completion, 'bad-request') && !hasErrorKind(completion, 'unsupported')
  );
}

export function commonestError(operations: readonly Operation[]): string {
  const counts = new Map<string, number>();
  for (const { completion } of operations) {
    if (completion.type !== 'ok') counts.set(completion.error, (counts.get(completion.error) ?? 0) + 1);
  }
  const [[text, times] = ['no error message', 0] as const] = [...counts].sort(([, a], [, b]) => b - a);
  const short = truncate(text, 120);
  return times === operations.length ? short : `${formatCount(times)} times: ${short}`;
}
