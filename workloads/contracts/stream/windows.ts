/** Works out from the events what each window may sum to, and what the reads showed. Event time is in milliseconds. */

import type { History, Nanos, Operation } from '../../../harness/core/model/types.ts';
import { groupBy } from '../../../harness/core/util/groups.ts';
import { isOk, successesOf } from '../parts/history.ts';
import { waitsOf } from '../parts/pipeline.ts';
import type { Promises } from './options.ts';

type Row = { readonly key?: string; readonly start: number; readonly sum: number };
type Event = Operation & { readonly time: number; readonly amount: number };

export interface Window {
  readonly name: string;
  /** The sum of the events that must count, and of all that may. */
  readonly least: number;
  readonly most: number;
  readonly operations: readonly number[];
  /** When its events were in, and those of every key had passed it. Infinite while it may be open. */
  readonly dueAt: Nanos;
  /** The sum in each read. */
  readonly sums: readonly number[];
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

export function windowsOf(history: History, promises: Promises, recovery: Nanos) {
  const { length, delay, startsOf, closingTime } = geometryOf(promises);
  const reads = successesOf(history, 'results');
  const isKeyed = reads.some((read) => rowsOf(read).some(({ key }) => key !== undefined));
  const nameOf = (start: number, key?: string): string =>
    `the window ${isKeyed ? `of ${key} ` : ''}from ${clockOf(start)} (\`start\`: ${start})`;
  const events = history.operations.flatMap((one) =>
    one.action === 'emit' ? [{ ...one, ...(one.input as object) } as Event] : [],
  );
  const byKey = [...groupBy(events, ({ key }) => key).values()];
  // Before its first result, the processor may not have subscribed to the source.
  const runningAt = reads.find((read) => rowsOf(read).some(({ sum }) => sum > 0))?.returnedAt ?? Infinity;
  const allowed = delay + (promises.correctsResults ? 3 * length : 0);
  const mustCount = (event: Event): boolean =>
    isOk(event) &&
    event.calledAt >= runningAt &&
    !events.some(({ time, calledAt }) => time - event.time > allowed && calledAt < (event.returnedAt as Nanos));
  const shares = events
    .filter(({ amount }) => amount > 0)
    .flatMap((event) => {
      const isRequired = mustCount(event);
      return startsOf(event.time).map((start) => ({ ...event, start, isRequired }));
    });
  const expected = groupBy(shares, ({ start, key }) => nameOf(start, key));
  const shown = reads.map((read) => groupBy(rowsOf(read), ({ start, key }) => nameOf(start, key)));
  const names = new Set([expected, ...shown].flatMap((byName) => [...byName.keys()]));
  const windows = [...names].map((name): Window => {
    const own: typeof shares = expected.get(name) ?? [];
    const required = own.filter(({ isRequired }) => isRequired);
    const closing = closingTime(own[0]?.start ?? Infinity);
    const closers = byKey.map((ofKey) => ofKey.find((event) => event.time >= closing && isOk(event)));
    return {
      name,
      least: total(required.map(({ amount }) => amount)),
      most: total(own.filter(({ completion }) => completion.type !== 'fail').map(({ amount }) => amount)),
      operations: own.map(({ index }) => index),
      dueAt: Math.max(...[...required, ...closers].map((event) => event?.returnedAt ?? Infinity)),
      sums: shown.map((rows) => total(rows.get(name)?.map(({ sum }) => sum) ?? [])),
    };
  });
  const beforeChanges = reads.filter((_, at) => windows.some(({ sums }) => (sums[at + 1] ?? 0) > (sums[at] ?? 0)));
  return {
    windows,
    reads,
    ...waitsOf(
      history,
      beforeChanges.map(({ calledAt }) => calledAt),
      recovery,
    ),
  };
}

export const isShort = ({ sums, least }: Window): boolean => (sums.at(-1) ?? 0) < least;

export const mayLose = ({ faults }: History, { delivery }: Promises): boolean =>
  delivery === 'at-most-once' && faults.length > 0;

/** The time of day in UTC. */
const clockOf = (time: number): string =>
  [(time / 3_600_000) % 24, (time / 60_000) % 60, (time / 1000) % 60]
    .map((part) => String(Math.floor(part)).padStart(2, '0'))
    .join(':');

const total = (amounts: readonly number[]): number => amounts.reduce((sum, amount) => sum + amount, 0);
