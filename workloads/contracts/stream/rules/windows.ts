/** Works out from the events what each window may sum to, and what the reads showed. Event time is in milliseconds. */

import { sumBy } from 'es-toolkit';
import { precedes } from '#harness/core/history/precedes';
import { injectedFaults } from '#harness/core/measure/phases';
import type { History, Nanos, Operation } from '#harness/core/model/types';
import { groupBy } from '#harness/core/util/groups';
import { memoized } from '#harness/core/util/memoized';
import { countWhile, maxOf, runningMax } from '#harness/core/util/sorted';
import { isOk, successesOf } from '../../parts/history.ts';
import { isOutage, waitsOf } from '../../parts/pipeline.ts';
import type { Promises } from '../options.ts';

type Row = { readonly key?: string; readonly start: number; readonly sum: number };
type Event = { readonly operation: Operation; readonly time: number; readonly amount: number };

export interface Window {
  readonly name: string;
  readonly start: number;
  /** The sum of the events that must count, and of all that may. */
  readonly least: number;
  readonly most: number;
  readonly operations: readonly number[];
  /** When its events were in, and those of every key had passed it. Infinite while it may be open. */
  readonly dueAt: Nanos;
  /** The sum in the last read. */
  readonly sum: number;
  sumIn(read: Operation): number;
}

export const rowsOf = (read: Operation): readonly Row[] => (isOk(read) ? (read.completion.output as Row[]) : []);

export function geometryOf({ window, slide = window, lateness }: Promises) {
  const [length, step, delay] = [window / 1e6, slide / 1e6, Math.floor(lateness / 1e6)];
  const lastStart = (time: number): number => time - (time % step);
  return {
    length,
    step,
    delay,
    lastStart,
    startsOf: (time: number): number[] =>
      Array.from({ length: Math.ceil((length - (time % step)) / step) }, (_, back) => lastStart(time) - back * step),
    /** One window more than needed, because designs differ in whether a watermark must reach an end or pass it. */
    closingTime: (start: number): number => start + 2 * length + delay,
  };
}

export const eventsOf = ({ operations }: History): Event[] =>
  operations
    .filter(({ action }) => action === 'emit')
    .map((operation) => ({ operation, ...(operation.input as Omit<Event, 'operation'>) }));

export const hasResult = (read: Operation): boolean => rowsOf(read).some(({ sum }) => sum > 0);

/** With `correctsResults`, an event must count if it is up to this many windows later than `lateness` allows. */
const correctedWindows = 3;

/** @param reads the reads to look at. Default: all that succeeded. */
export function windowsOf(history: History, promises: Promises, reads = successesOf(history, 'results')): Window[] {
  const { length, delay, startsOf, closingTime } = geometryOf(promises);
  // Before its first result, the processor may not have subscribed to the source.
  const firstResult = successesOf(history, 'results').find(hasResult);
  const isKeyed = firstResult !== undefined && rowsOf(firstResult).some(({ key }) => key !== undefined);
  const events = eventsOf(history);
  const newestTime = runningMax(events, ({ time }) => time);
  const allowed = delay + (promises.correctsResults ? correctedWindows * length : 0);
  const mustCount = ({ operation, time }: Event): boolean =>
    isOk(operation) &&
    firstResult !== undefined &&
    precedes(firstResult, operation) &&
    newestTime((other) => !precedes(operation, other.operation)) - time <= allowed;
  const shares = events
    .filter(({ amount }) => amount > 0)
    .flatMap((event) => startsOf(event.time).map((start) => ({ event, start })));
  const expected = groupBy(shares, ({ event, start }) => idOf(start, isKeyed ? event.operation.key : undefined));
  const ids = new Set(expected.keys());
  for (const read of reads) for (const id of sumsOf(read).keys()) ids.add(id);
  const advances = [...groupBy(events, ({ operation }) => operation.key).values()].map(advancesOf);
  const lastRead = reads.at(-1);
  return [...ids].map((id): Window => {
    const [start, key] = JSON.parse(id) as [number, string | null];
    const own = expected.get(id)?.map(({ event }) => event) ?? [];
    const required = own.filter(mustCount);
    const closers = advances.map((ofKey) => ofKey[countWhile(ofKey, ({ time }) => time < closingTime(start))]);
    const sumIn = (read: Operation): number => sumsOf(read).get(id) ?? 0;
    return {
      name: `the window ${key === null ? '' : `of ${key} `}from ${clockOf(start)} (\`start\`: ${start})`,
      start,
      least: total(required),
      most: total(own.filter(({ operation }) => operation.completion.type !== 'fail')),
      operations: own.map(({ operation }) => operation.index),
      dueAt: maxOf([...required, ...closers].map((event) => event?.operation.returnedAt ?? Infinity)),
      sum: lastRead === undefined ? 0 : sumIn(lastRead),
      sumIn,
    };
  });
}

/** A sum that grows shows that the processors are at work. */
export function waitsForResults(history: History, recovery: Nanos): ReturnType<typeof waitsOf> {
  const reads = successesOf(history, 'results');
  const beforeGrowth = reads.filter((read, position) => {
    const next = reads[position + 1];
    return next !== undefined && [...sumsOf(next)].some(([id, sum]) => sum > (sumsOf(read).get(id) ?? 0));
  });
  return waitsOf(
    history,
    beforeGrowth.map(({ calledAt }) => calledAt),
    recovery,
  );
}

export const isShort = ({ sum, least }: Window): boolean => sum < least;

export const mayLose = (history: History, { delivery }: Promises): boolean =>
  delivery === 'at-most-once' && injectedFaults(history).some(isOutage);

const idOf = (start: number, key: string | undefined): string => JSON.stringify([start, key]);

const sumsOf = memoized((read: Operation): ReadonlyMap<string, number> => {
  const sums = new Map<string, number>();
  for (const { start, key, sum } of rowsOf(read)) {
    const id = idOf(start, key);
    sums.set(id, (sums.get(id) ?? 0) + sum);
  }
  return sums;
});

/** The acknowledged events that were newer than all before them. */
function advancesOf(events: readonly Event[]): Event[] {
  const advances: Event[] = [];
  for (const event of events) {
    if (isOk(event.operation) && event.time > (advances.at(-1)?.time ?? -Infinity)) advances.push(event);
  }
  return advances;
}

/** The time of day in UTC. */
const clockOf = (time: number): string =>
  [(time / 3_600_000) % 24, (time / 60_000) % 60, (time / 1000) % 60]
    .map((part) => String(Math.floor(part)).padStart(2, '0'))
    .join(':');

const total = (events: readonly Event[]): number => sumBy(events, ({ amount }) => amount);
