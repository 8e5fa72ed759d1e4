/** Finds the figures in a run's verdicts that are worth following from night to night. */
import { labelOfCause } from '../costs/labels.ts';
import type { Costs } from '../costs/model.ts';
import type { RunResult } from '../model/finding.ts';
import type { Verdict } from '../model/verdict.ts';
import { groupsOf } from '../util/groups.ts';
import type { WorstValue } from './model.ts';

const nanosPerMs = 1e6;

export const measurementsOf = ({ verdicts, costs, valid, seed }: RunResult): WorstValue[] =>
  [...verdicts.flatMap(figuresOf), ...(costs === undefined || valid === 'unknown' ? [] : figuresOfCosts(costs))]
    .filter(({ value }) => Number.isFinite(value))
    .map((figure) => ({ ...figure, seed }));

/** The highest value of each name. The result does not depend on the order in which runs or shards finish. */
export function worstValues<Value extends WorstValue>(values: readonly Value[]): Value[] {
  const sorted = values.toSorted((a, b) => b.value - a.value || a.seed - b.seed);
  return groupsOf(sorted, ({ name }) => name)
    .map(([worst]) => worst)
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** The values of the run that exceed the worst ones so far. */
export const recordsOf = (run: RunResult, worst: readonly WorstValue[]): WorstValue[] =>
  measurementsOf(run).filter(({ name, value }) => value > (worst.find((one) => one.name === name)?.value ?? 0));

/** A contract's limit has one figure, and `slo` has a latency for each phase. */
function figuresOf({ checker, details, measured: isMeasurement }: Verdict): Omit<WorstValue, 'seed'>[] {
  const { measured, unit }: Record<string, unknown> = Object(details);
  if (typeof measured === 'number' && typeof unit === 'string') return [{ name: checker, value: measured, unit }];
  if (!isMeasurement) return [];
  return Object.entries(details ?? {}).flatMap(([phase, figures]) => {
    const { p99Ms }: Record<string, unknown> = Object(figures);
    return typeof p99Ms === 'number'
      ? { name: `${checker} p99 (${phase})`, value: p99Ms * nanosPerMs, unit: 'time' }
      : [];
  });
}

/** A cost of 0 is a figure too, because a later night is compared with it. */
function figuresOfCosts({ rows, leaderName }: Costs): Omit<WorstValue, 'seed'>[] {
  return rows.flatMap(({ cause, lostWrites, staleReads, writes, reads }) => {
    const cells = [
      ['lost writes', lostWrites.worst?.value ?? 0, 'writes'],
      ['stale reads', staleReads.worst?.value ?? 0, 'reads'],
      ['time without writes', writes.longest?.value, 'time'],
      ['time without reads', reads.longest?.value, 'time'],
    ] as const;
    const label = labelOfCause(cause, leaderName);
    return cells.flatMap(([column, value, unit]) =>
      value === undefined ? [] : { name: `${column} (${label})`, value, unit, isCost: true as const },
    );
  });
}
