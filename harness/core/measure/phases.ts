/**
 * Divides a run by its faults. An interval is fault-free if it overlaps neither an injected fault nor the recovery time
 * that the caller allows after a heal.
 */

import type { Fault, History, Nanos, Operation } from '../model/types.ts';

export interface Interval {
  readonly from: Nanos;
  readonly to: Nanos;
}

/** `baseline`: before the first fault. `faults`: during a fault or its recovery time. `after`: any later fault-free time. */
export type Phase = 'baseline' | 'faults' | 'after';

/** The faults that were not skipped. */
export const injectedFaults = ({ faults }: Pick<History, 'faults'>): Fault[] =>
  faults.filter(({ skipped }) => skipped === undefined);

/** The note that lists the faults which only served to heal others, such as a reset of connections that back off. Data: their IDs. */
export const remedyNote = 'remedy';

/** The injected faults that were meant to disturb the service. */
export function disturbingFaults(history: Pick<History, 'faults' | 'events'>): Fault[] {
  const notes = history.events.filter(({ kind, name }) => kind === 'note' && name === remedyNote);
  const remedies = new Set(notes.flatMap(({ data }) => data as number[]));
  return injectedFaults(history).filter(({ id }) => !remedies.has(id));
}

/** When the baseline ends. Infinite if no fault was injected. */
export const firstFaultAt = (history: Pick<History, 'faults'>): Nanos =>
  Math.min(...injectedFaults(history).map(({ from }) => from));

/** When the last fault was healed. 0 if no fault was injected. */
export const lastHealAt = (history: Pick<History, 'faults' | 'endedAt'>): Nanos =>
  injectedFaults(history).reduce((last, { until = history.endedAt }) => Math.max(last, until), 0);

/** The operations of the load, without the final reads. */
export const loadOperations = ({ operations }: Pick<History, 'operations'>): Operation[] =>
  operations.filter(({ phase }) => phase !== 'final');

/** When the load ended. If faults waited for recovery, that is later than planned. */
export function endOfLoad({ header: { load }, operations, endedAt }: History): Nanos {
  const last = load?.recoverWithin === undefined ? undefined : operations.findLast(({ phase }) => phase !== 'final');
  return Math.min(Math.max(load?.duration ?? endedAt, last?.calledAt ?? 0), endedAt);
}

export interface DisturbanceOptions {
  /** Recovery time: how long a fault still counts after its heal. Default: 0. */
  readonly after?: Nanos;
  /** Nemeses whose faults are ignored. Default: none. */
  readonly besides?: readonly string[];
}

/** Whether the interval overlaps a fault or its recovery time. */
export const isDisturbed = (
  { faults, endedAt }: Pick<History, 'faults' | 'endedAt'>,
  { from, to }: Interval,
  { after = 0, besides = [] }: DisturbanceOptions = {},
): boolean =>
  faults.some(
    ({ nemesis, skipped, from: began, until = endedAt }) =>
      skipped === undefined && !besides.includes(nemesis) && began <= to && until + after >= from,
  );

export function phaseOf(history: Pick<History, 'faults' | 'endedAt'>, interval: Interval, recovery: Nanos): Phase {
  if (isDisturbed(history, interval, { after: recovery })) return 'faults';
  return interval.from < firstFaultAt(history) ? 'baseline' : 'after';
}

/** The intervals of the `after` phase, up to the last call of the load. */
export function intervalsAfterFaults(history: Pick<History, 'faults' | 'operations'>, recovery: Nanos): Interval[] {
  const end = loadOperations(history).reduce((latest, { calledAt }) => Math.max(latest, calledAt), 0);
  const faults = injectedFaults(history).sort((a, b) => a.from - b.from);
  const intervals: Interval[] = [];
  let healedAt = 0;
  for (const [index, { until = end }] of faults.entries()) {
    healedAt = Math.max(healedAt, until);
    const to = Math.min(end, faults[index + 1]?.from ?? end);
    if (to > healedAt + recovery) intervals.push({ from: healedAt + recovery, to });
  }
  return intervals;
}
