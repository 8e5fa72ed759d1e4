/**
 * Checks service level objectives: the error rate and the p99 latency before, during and after faults. It always reports
 * these figures, and fails only if one exceeds a limit.
 *
 * Anomalies: `too-many-errors`, `too-slow`.
 */

import { formatDuration, percent } from '../../harness/core/measure/format.ts';
import { latencyOf, percentile } from '../../harness/core/measure/latency.ts';
import { countedOperations, succeeded } from '../../harness/core/measure/outcomes.ts';
import { loadOperations, type Phase, phaseOf } from '../../harness/core/measure/phases.ts';
import type { History } from '../../harness/core/model/types.ts';
import { type Anomaly, type Checker, invalid, measured, unknown, valid } from '../../harness/core/model/verdict.ts';
import { refuseUnknownOptions } from '../lib/options.ts';

export interface Objective {
  /** Maximum share of operations that may fail, from 0 to 1. A failed precondition is not a failure. Default: no limit. */
  readonly errors?: number;
  /** Maximum p99 latency of successful operations, in ms, including any wait for a free client. Default: no limit. */
  readonly p99Ms?: number;
}

export interface SloOptions {
  /** Limits before the first fault. Default: none. */
  readonly baseline?: Objective;
  /** Limits during faults. Default: none. */
  readonly faults?: Objective;
  /** Limits after a fault is healed, until the next one. Default: none. */
  readonly after?: Objective;
  /** How long a fault still counts as active after its heal, in ms. Default: 1,000. */
  readonly recoveryMs?: number;
}

export interface ServiceLevel {
  readonly phase: Phase;
  readonly operations: number;
  /** The share of operations that failed. */
  readonly errors: number;
  /** Absent if no operation succeeded. */
  readonly p99Ms?: number;
}

const phases: readonly Phase[] = ['baseline', 'faults', 'after'];
const labels: Readonly<Record<Phase, string>> = {
  baseline: 'at baseline',
  faults: 'during faults',
  after: 'after faults',
};

/**
 * @example slo({ baseline: { errors: 0, p99Ms: 50 }, faults: { errors: 0.05 } })
 * @throws HarnessError for an unknown option
 */
export const slo = (options: SloOptions = {}): Checker => sloChecker('slo', 'baseline', options);

/** @param baselineKey the name of the baseline phase in the options and in the verdict's details */
export function sloChecker<Key extends string>(
  name: string,
  baselineKey: Key,
  options: Omit<SloOptions, 'baseline'> & { readonly [K in Key]?: Objective },
): Checker {
  const keyOf = (phase: Phase) => (phase === 'baseline' ? baselineKey : phase);
  const objectiveOf = (phase: Phase): Objective | undefined => options[keyOf(phase)];
  refuseUnknownOptions(name, options, [...phases.map(keyOf), 'recoveryMs']);
  for (const phase of phases) refuseUnknownOptions(name, objectiveOf(phase) ?? {}, ['errors', 'p99Ms']);
  return {
    name,
    check(history) {
      const levels = serviceLevelsOf(history, options.recoveryMs);
      const text = levels.map(describeServiceLevel).join('; ');
      const details = Object.fromEntries(levels.map(({ phase, ...figures }) => [keyOf(phase), figures]));
      const anomalies = levels.flatMap((level) => violationsOf(level, objectiveOf(level.phase) ?? {}));
      if (anomalies.length > 0) return measured(invalid(name, anomalies, text, details));
      const untimed = levels.find(({ phase, p99Ms }) => p99Ms === undefined && objectiveOf(phase)?.p99Ms !== undefined);
      if (untimed !== undefined) {
        return measured(unknown(name, `\`p99Ms\` needs a success ${labels[untimed.phase]}; ${text}`, details));
      }
      const missing = phases.find((phase) => objectiveOf(phase) && !levels.some((level) => level.phase === phase));
      if (missing === undefined) return measured(valid(name, text, details));
      return measured(unknown(name, `no operations ran ${labels[missing]}; ${text}`, details));
    },
  };
}

export const describeServiceLevel = ({ phase, errors, p99Ms }: ServiceLevel): string =>
  `${labels[phase]}: ${percent(errors)} errors${p99Ms === undefined ? '' : `, p99 ${formatDuration(p99Ms * 1e6)}`}`;

/** The service level of each phase in which operations ran. */
export function serviceLevelsOf(history: History, recoveryMs = 1000): readonly ServiceLevel[] {
  const load = loadOperations({ operations: countedOperations(history) });
  const phaseByIndex = load.map(({ calledAt, returnedAt = calledAt }) =>
    phaseOf(history, { from: calledAt, to: returnedAt }, recoveryMs * 1e6),
  );
  return phases.flatMap((phase): ServiceLevel[] => {
    const calls = load.filter((_, index) => phaseByIndex[index] === phase);
    if (calls.length === 0) return [];
    const successes = calls.filter(succeeded);
    const p99 = percentile(successes.map(latencyOf), 0.99);
    const errors = (calls.length - successes.length) / calls.length;
    return [{ phase, operations: calls.length, errors, ...(p99 === undefined ? {} : { p99Ms: p99 / 1e6 }) }];
  });
}

function violationsOf({ phase, errors, p99Ms }: ServiceLevel, objective: Objective): Anomaly[] {
  const { errors: maxErrors = 1, p99Ms: maxP99Ms = Number.POSITIVE_INFINITY } = objective;
  const anomalies: Anomaly[] = [];
  if (errors > maxErrors) {
    const because = `Too many errors: ${percent(errors)} of operations failed ${labels[phase]} (limit: ${percent(maxErrors)}).`;
    anomalies.push({ name: 'too-many-errors', because, operations: [] });
  }
  if (p99Ms !== undefined && p99Ms > maxP99Ms) {
    const because = `Too slow: p99 latency was ${formatDuration(p99Ms * 1e6)} ${labels[phase]} (limit: ${formatDuration(maxP99Ms * 1e6)}).`;
    anomalies.push({ name: 'too-slow', because, operations: [] });
  }
  return anomalies;
}
