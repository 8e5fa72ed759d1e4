/** Fits the records of a trace into a size limit, by keeping those closest to the moments that matter. */
import { sumBy } from 'es-toolkit';
import type { Interval } from '../measure/phases.ts';
import type { Nanos } from '../model/types.ts';
import type { LogLine, Omission, TracedRequest } from './trace.ts';

export interface Budget<T> {
  readonly kind: Omission['kind'];
  /** In characters. */
  readonly limit: number;
  sizeOf(record: T): number;
  timeOf(record: T): Nanos;
  /** Records with a lower rank are kept first. */
  rankOf(record: T): number;
}

/** Omitted records that are closer than this are reported as one interval. */
const mergeWithin: Nanos = 1e9;
/** An estimate for a record's times and names. */
export const recordOverhead = 40;

/** The kept records stay in their order. */
export function withinBudget<T>(records: readonly T[], budget: Budget<T>): { kept: T[]; omissions: Omission[] } {
  const { kind, limit, sizeOf, timeOf, rankOf } = budget;
  if (totalSize(records, sizeOf) <= limit) return { kept: [...records], omissions: [] };
  const ranked = records.map((record) => ({ record, rank: rankOf(record) })).sort((a, b) => a.rank - b.rank);
  const dropped = new Set<T>();
  let size = 0;
  for (const { record } of ranked) {
    size += sizeOf(record);
    if (size > limit) dropped.add(record);
  }
  const omissions: Omission[] = [];
  for (const at of Float64Array.from(dropped, timeOf).sort()) {
    const last = omissions.at(-1);
    if (last === undefined || at - last.to > mergeWithin) omissions.push({ kind, from: at, to: at, count: 1 });
    else omissions[omissions.length - 1] = { ...last, to: at, count: last.count + 1 };
  }
  return { kept: records.filter((record) => !dropped.has(record)), omissions };
}

export const totalSize = <T>(records: readonly T[], sizeOf: (record: T) => number): number =>
  sumBy(records, (record) => sizeOf(record));

/** The time from `at` to the nearest interval. Without intervals, earlier times are nearer. */
export function distanceTo(intervals: readonly Interval[], at: Nanos): Nanos {
  let nearest = intervals.length === 0 ? Math.abs(at) : Number.POSITIVE_INFINITY;
  for (const { from, to } of intervals) nearest = Math.min(nearest, Math.max(0, from - at, at - to));
  return nearest;
}

export const sizeOfLine = ({ text }: LogLine): number => text.length + recordOverhead;

export const sizeOfRequest = ({ path, headers, body, responseHeaders = [], responseBody }: TracedRequest): number =>
  3 * recordOverhead +
  path.length +
  totalSize([...headers, ...responseHeaders], ([name, value]) => name.length + value.length + 8) +
  (body?.text.length ?? 0) +
  (responseBody?.text.length ?? 0);
