import type { Nanos } from '../../harness/core/model/types.ts';

export interface Axis {
  readonly width: number;
  x(at: Nanos): number;
  readonly ticks: readonly { readonly x: number; readonly label: string }[];
}

/** A linear time axis. */
export function timeAxis(from: Nanos, to: Nanos, width: number): Axis {
  const span = Math.max(1, to - from);
  const x = (at: Nanos): number => Math.min(width, Math.max(0, ((at - from) / span) * width));
  const step = niceStep(span / Math.max(2, Math.floor(width / 110)));
  const ticks = [];
  for (let at = Math.ceil(from / step) * step; at <= to; at += step)
    ticks.push({ x: x(at), label: secondsText(at, step) });
  return { width, x, ticks };
}

const niceStep = (rough: Nanos): Nanos => {
  const power = 10 ** Math.floor(Math.log10(Math.max(1, rough)));
  const step = [1, 2, 5, 10].find((factor) => factor * power >= rough) ?? 10;
  return step * power;
};

const secondsText = (at: Nanos, step: Nanos): string => {
  const decimals = Math.min(6, Math.max(0, 9 - Math.floor(Math.log10(step))));
  return `${(at / 1_000_000_000).toFixed(decimals)} s`;
};

/**
 * An axis that preserves order but not scale: it widens boxes to fit their text and compresses idle time. It is linear between
 * adjacent timestamps, so that faults and events keep their order relative to operations.
 */
export function orderAxis(
  boxes: readonly { readonly from: Nanos; readonly to: Nanos; readonly width: number }[],
  others: readonly Nanos[],
  atLeast = 0,
): Axis {
  const moments = [...new Set([...boxes.flatMap(({ from, to }) => [from, to]), ...others])].sort((a, b) => a - b);
  const ending = new Map<Nanos, { from: Nanos; width: number }[]>();
  for (const { from, to, width } of boxes) ending.set(to, [...(ending.get(to) ?? []), { from, width }]);
  const offsets = new Map<Nanos, number>();
  let position = 0;
  for (const [index, at] of moments.entries()) {
    if (index > 0) position += 18;
    for (const { from, width } of ending.get(at) ?? []) position = Math.max(position, (offsets.get(from) ?? 0) + width);
    offsets.set(at, position);
  }
  const scale = position > 0 && position < atLeast ? atLeast / position : 1;
  const positions = moments.map((at) => (offsets.get(at) as number) * scale);
  const width = Math.max(atLeast, position * scale);
  const x = (at: Nanos): number => {
    const after = moments.findIndex((moment) => moment >= at);
    if (after < 0) return width;
    if (after === 0 || moments[after] === at) return positions[after] ?? 0;
    const [a, b] = [moments[after - 1] as Nanos, moments[after] as Nanos];
    const [xa, xb] = [positions[after - 1] as number, positions[after] as number];
    return xa + ((at - a) / (b - a)) * (xb - xa);
  };
  const ticks: { x: number; label: string }[] = [];
  for (const at of moments) {
    const here = x(at);
    const label = `${(at / 1_000_000_000).toFixed(3)} s`;
    const last = ticks.at(-1);
    // Always label the end, which shows how long the last operation took.
    const hasSpace = at === moments.at(-1) || (here - (last?.x ?? -100) >= 84 && here <= width - 90);
    if (hasSpace && label !== last?.label) ticks.push({ x: here, label });
  }
  return { width, x, ticks };
}
