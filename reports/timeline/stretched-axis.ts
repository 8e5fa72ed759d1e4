/** A time axis on which milliseconds stay visible beside seconds: the gap between two moments takes the square root of its length. */
import { sum } from 'es-toolkit';
import type { Nanos } from '../../harness/core/model/types.ts';

export interface StretchedAxis {
  /** More than was asked for, if the moments need that. */
  readonly width: number;
  /** Sorted and distinct. */
  readonly moments: readonly Nanos[];
  x(at: Nanos): number;
  timeAt(x: number): Nanos;
}

/** In pixels. */
const leastGap = 7;

export function stretchedAxis(times: readonly Nanos[], wanted: number): StretchedAxis {
  const moments = [...new Set(times)].sort((a, b) => a - b);
  const weights = moments.map((at, position) => Math.sqrt(at - (moments[position - 1] ?? at)));
  const total = sum(weights);
  const gaps = moments.length - 1;
  const width = Math.max(wanted, 2 * leastGap * gaps);
  const offsets = [0];
  for (const weight of weights.slice(1))
    offsets.push((offsets.at(-1) ?? 0) + leastGap + ((width - leastGap * gaps) * weight) / total);
  return {
    width,
    moments,
    x: (at) => interpolate(at, moments, offsets),
    timeAt: (x) => Math.round(interpolate(x, offsets, moments)),
  };
}

/** Maps a value from one rising list to another. Beyond their ends, it is the end. */
function interpolate(value: number, from: readonly number[], to: readonly number[]): number {
  const next = from.findIndex((one) => one >= value);
  if (next <= 0) return to.at(next) ?? 0;
  const [[a = 0, b = 0], [c = 0, d = 0]] = [from.slice(next - 1, next + 1), to.slice(next - 1, next + 1)];
  return c + ((value - a) / (b - a)) * (d - c);
}
