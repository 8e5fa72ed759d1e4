/**
 * Derives durations and amounts from a target's settings. Many bugs show only when a timeout expires or a buffer fills, and
 * a load of arbitrary times and sizes rarely gets there.
 */
import { parseDuration } from '../util/duration.ts';
import type { Range } from './pattern.ts';
import type { Json, Nanos, VariantSettings } from './types.ts';

/** The distinct durations in the settings, ascending: numbers whose name ends in `Ms` or `Seconds`, and text such as `'2s'`. */
export const windowsOf = (settings: VariantSettings): Nanos[] =>
  ascending(Object.entries(settings).map(([name, value]) => durationOf(name, value) ?? 0)).filter((time) => time > 0);

/** The distinct capacities and batch sizes in the settings, ascending: the integers above 1 that are not durations. */
export const sizesOf = (settings: VariantSettings): number[] =>
  ascending(
    Object.entries(settings).map(([name, value]) =>
      typeof value === 'number' && durationOf(name, value) === undefined ? value : 0,
    ),
  ).filter((size) => Number.isInteger(size) && size > 1);

/** Durations just under, at, just over and several times each window of the settings. None exceeds `longest`. */
export const durationsAround = (settings: VariantSettings, longest: Nanos): Range[] =>
  windowsOf(settings)
    .flatMap((window) =>
      multiples.map(([min, max]): Range => [Math.round(min * window), Math.min(longest, Math.round(max * window))]),
    )
    .filter(([min]) => min <= longest);

/** Amounts one under, at, one over and three times each size of the settings, ascending. None exceeds `largest`. */
export const amountsAround = (settings: VariantSettings, largest: number): number[] =>
  ascending(sizesOf(settings).flatMap((size) => [size - 1, size, size + 1, 3 * size])).filter(
    (amount) => amount <= largest,
  );

const multiples = [
  [0.85, 0.99],
  [1, 1],
  [1.01, 1.2],
  [2, 5],
] as const;

function durationOf(name: string, value: Json): Nanos | undefined {
  // No load lasts for days.
  if (typeof value === 'string') return value.endsWith('d') ? undefined : parseDuration(value);
  if (typeof value !== 'number') return undefined;
  if (name.endsWith('Ms')) return value * 1e6;
  return name.endsWith('Seconds') ? value * 1e9 : undefined;
}

const ascending = (numbers: readonly number[]): number[] => [...new Set(numbers)].sort((a, b) => a - b);
