/**
 * Decides whether a system that missed a deadline was still catching up. A count may have to fall, as a backlog does, or to rise,
 * so the direction comes from trying the user's check on other values.
 */
import type { JsonPath, Operation } from '../../core/model/types.ts';
import { leavesOf, replaceAt, valueAt } from '../json.ts';
import type { Reading } from './readings.ts';

/** A number, or the size of a collection, somewhere in the value, at each read. */
interface Series {
  readonly path: JsonPath;
  readonly sizes: readonly number[];
}

const number = /-?\d+(\.\d+)?/;
/** Bounds on the number of values that the check is tried with. */
const limits = { series: 5, steps: 1000 };

/** @param readings the reads up to the deadline, none of which satisfied the invariant */
export function isCatchingUp(readings: readonly Reading[], operations: readonly Operation[]): boolean {
  const last = readings.at(-1) as Reading;
  if (isFalling(readings.map((reading) => reading.breaches('eventually').length))) return true;
  // The violations name what is missing, so nothing else in the value matters.
  if (last.breaches('eventually').every(({ subject }) => subject !== undefined)) return false;

  if (hasDwindlingState(readings)) return true;

  const all = seriesOf(
    readings.map(({ value }) => value),
    [],
  );
  const holdsWith = (some: readonly Series[], size: number): boolean =>
    last.wouldHold(
      replaceAt(
        last.value,
        some.map(({ path }) => path),
        (old) => resized(old, size),
      ),
    );
  const notFalling = all.filter(({ sizes }) => !isFalling(sizes));
  const rising = notFalling.filter(({ sizes }) => isFalling(sizes.map((size) => -size)));
  if (notFalling.length < all.length && !holdsWith(notFalling, 0)) return true;

  return rising.slice(0, limits.series).some((series) => {
    const { path, sizes } = series;
    const [size, now] = [sizes.at(-1) as number, valueAt(last.value, path)];
    if (size > 0 && holdsWith([series], 0)) return false;
    if (typeof now === 'object') {
      return !gainsOnlyForeignItems(valueAt(readings[readings.length >> 1]?.value, path), now, operations);
    }
    const nearby = Array.from({ length: limits.steps }, (_, step) => size + step);
    const targets = [
      0,
      Number.MAX_SAFE_INTEGER,
      ...all.slice(0, limits.steps).flatMap((other) => other.sizes.slice(-1)),
      ...nearby,
    ];
    return (
      (all.length === 1 && path.length === 0) || targets.some((target) => target > size && holdsWith([series], target))
    );
  });
}

/** Whether the series has been reaching new lows since its peak, and did so in its last quarter or at its usual interval. */
function isFalling(sizes: readonly number[]): boolean {
  const peak = sizes.indexOf(sizes.reduce((a, b) => Math.max(a, b)));
  const lows = [peak];
  for (const [index, size] of sizes.entries()) {
    if (index > peak && size < (sizes[lows.at(-1) as number] as number)) lows.push(index);
  }
  // A late peak belongs to a series that grows with ups and downs.
  if (lows.length < 2 || peak > 0.75 * sizes.length) return false;
  const interval = lows.slice(1).reduce((longest, low, index) => Math.max(longest, low - (lows[index] as number)), 0);
  return sizes.length - 1 - (lows.at(-1) as number) <= Math.max(sizes.length / 4, 1.2 * interval);
}

/** Whether ever fewer rows have some state, such as `queued` or null. */
function hasDwindlingState(readings: readonly Reading[]): boolean {
  const tallies = readings.map(({ value }) => {
    const counts = new Map<unknown, number>();
    for (const [, leaf] of leavesOf(value))
      if (Number.isNaN(sizeOf(leaf))) counts.set(leaf, (counts.get(leaf) ?? 0) + 1);
    return counts;
  });
  return [...(tallies.at(-1)?.keys() ?? [])].some((state) =>
    isFalling(tallies.map((counts) => counts.get(state) ?? 0)),
  );
}

function seriesOf(values: readonly unknown[], path: JsonPath): readonly Series[] {
  const last = values.at(-1);
  const sizes = values.map(sizeOf);
  if (typeof last !== 'object' || last === null || sizes.some((size) => size !== sizes[0])) {
    return sizes.some(Number.isNaN) ? [] : [{ path, sizes }];
  }
  return Object.keys(last).flatMap((key) =>
    seriesOf(
      values.map((value) => valueAt(value, [key])),
      [...path, key],
    ),
  );
}

const sizeOf = (value: unknown): number =>
  typeof value === 'object' && value !== null ? Object.keys(value).length : Number(number.exec(String(value))?.[0]);

/** A value of the same type with another size. A collection can only be emptied. */
function resized(old: unknown, size: number): unknown {
  if (typeof old === 'object') return Array.isArray(old) ? [] : {};
  if (typeof old === 'bigint') return BigInt(Math.round(size));
  return typeof old === 'string' ? old.replace(number, String(size)) : size;
}

/** Whether a collection whose items carry the keys or IDs of requests has grown only by other items, such as a scheduled job's. */
function gainsOnlyForeignItems(before: unknown, after: unknown, operations: readonly Operation[]): boolean {
  const wordsOf = (value: unknown): readonly string[] => [...leavesOf(value)].map(([, leaf]) => String(leaf));
  const known = new Set(
    operations.flatMap(({ key, completion }) => (key === undefined ? [] : wordsOf([key, completion.output]))),
  );
  const countIn = (items: unknown): number =>
    (Array.isArray(items) ? items : Object.entries(Object(items))).filter((item) =>
      wordsOf(item).some((word) => known.has(word)),
    ).length;
  return countIn(after) > 0 && countIn(after) <= countIn(before);
}
