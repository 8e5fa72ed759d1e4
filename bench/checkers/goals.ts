/**
 * Compares the measurements of large histories with the performance goals, one line per goal.
 *
 * Time is fitted as a power of n log n. The limit is slightly above 1, because a million operations no longer fit in the
 * CPU caches.
 */

import { availableParallelism, loadavg } from 'node:os';
import { sumBy } from 'es-toolkit';
import { formatMs } from '../shared/table.ts';
import type { MeasuredPlan } from './fresh-process.ts';
import { type GeneratedKind, type Plan, SEARCHED } from './generate.ts';

export interface PlanResult {
  readonly plan: Plan;
  readonly measurement: MeasuredPlan;
}

/** The largest allowed exponent of n log n. A quadratic algorithm would show about 1.8. */
const MAX_EXPONENT = 1.2;
const FITTED_FROM = 10_000;
const MAX_INVALID_RATIO = 2;

/** Prints one line per goal. Returns false if a verdict is wrong. */
export function printGoals(all: readonly PlanResult[]): boolean {
  const load = loadavg()[0]?.toFixed(1);
  console.log(`\nLoad average: ${load} on ${availableParallelism()} cores, including this benchmark.`);
  growthOfFastPaths(all);
  limited(all, 'register', 1_000_000, { milliseconds: 2_000, megabytes: 1_000 });
  limited(all, SEARCHED, 100_000, { milliseconds: 1_000 });
  limited(all, SEARCHED, 1_000_000, { milliseconds: 12_000, megabytes: 1_000 });
  const wrong = all.filter(({ plan, measurement }) => measurement.verdict !== (plan.mutated ? 'invalid' : 'valid'));
  report(wrong.length === 0, `all ${all.length} histories get the expected verdict`, wrong.map(nameOf));
  return wrong.length === 0;
}

/** Only valid histories are fitted, because a violation may be found early. Invalid ones are compared with their valid variant. */
function growthOfFastPaths(all: readonly PlanResult[]): void {
  const large = all.filter(({ plan }) => plan.kind !== SEARCHED && plan.operations >= FITTED_FROM);
  const fits = [...grouped(large.filter(({ plan }) => !plan.mutated)).entries()].map(([name, series]) => ({
    name,
    power: fitted(series),
  }));
  const worst = fits.reduce((a, b) => (b.power > a.power ? b : a));
  report(
    worst.power <= MAX_EXPONENT,
    `fast paths take (n log n)^e of CPU time from ${FITTED_FROM} operations on, e at most ${MAX_EXPONENT}: the largest of ` +
      `${fits.length} fits is ${worst.power.toFixed(2)} (${worst.name})`,
    fits.filter(({ power }) => power > MAX_EXPONENT).map(({ name, power }) => `${name}: ${power.toFixed(2)}`),
  );
  const ratios = large
    .filter(({ plan }) => plan.mutated)
    .map((entry) => ({
      entry,
      ratio: entry.measurement.cpuMs / (validVariantOf(entry, large)?.measurement.cpuMs ?? Number.POSITIVE_INFINITY),
    }));
  const slowest = ratios.reduce((a, b) => (b.ratio > a.ratio ? b : a));
  report(
    slowest.ratio <= MAX_INVALID_RATIO,
    `an invalid history takes at most ${MAX_INVALID_RATIO} times what its valid variant takes: the largest of ` +
      `${ratios.length} ratios is ${slowest.ratio.toFixed(2)} (${nameOf(slowest.entry)})`,
    ratios
      .filter(({ ratio }) => ratio > MAX_INVALID_RATIO)
      .map(({ entry, ratio }) => `${nameOf(entry)}: ${ratio.toFixed(2)}`),
  );
}

/** The valid history of the same size. */
function validVariantOf({ plan }: PlanResult, all: readonly PlanResult[]): PlanResult | undefined {
  return all.find(
    ({ plan: { kind, clients, operations, mutated } }) =>
      !mutated && kind === plan.kind && clients === plan.clients && operations === plan.operations,
  );
}

/** Applies the limits to the first check in a process and to the peak memory of the whole process. */
function limited(
  all: readonly PlanResult[],
  kind: GeneratedKind,
  operations: number,
  { milliseconds, megabytes = Number.POSITIVE_INFINITY }: { milliseconds: number; megabytes?: number },
): void {
  const selected = all.filter(({ plan }) => plan.kind === kind && plan.operations === operations);
  const broken = selected.filter(
    ({ measurement }) => measurement.firstMs >= milliseconds || measurement.peakMb >= megabytes,
  );
  const slowest = selected.reduce((a, b) => (b.measurement.firstMs > a.measurement.firstMs ? b : a)).measurement;
  const peakMb = Math.max(...selected.map(({ measurement }) => measurement.peakMb));
  const memory = Number.isFinite(megabytes) ? ` and ${megabytes} MB` : '';
  report(
    broken.length === 0,
    `${operations} operations of a ${kind}, cold, under ${milliseconds} ms${memory}: of ${selected.length} histories ` +
      `the slowest took ${formatMs(slowest.firstMs)} ms (warm ${formatMs(slowest.cpuMs)} ms of CPU), the largest process ${Math.round(peakMb)} MB`,
    broken.map(nameOf),
  );
}

function report(isMet: boolean, goal: string, exceptions: readonly string[]): void {
  console.log(`${isMet ? 'MET' : 'MISSED'} ${goal}${isMet ? '' : `; missed by ${exceptions.join('; ')}`}`);
}

/** Groups the measurements that differ only in size. */
function grouped(all: readonly PlanResult[]): Map<string, PlanResult[]> {
  const groups = new Map<string, PlanResult[]>();
  for (const entry of all) {
    const name = nameOf(entry);
    groups.set(name, [...(groups.get(name) ?? []), entry]);
  }
  return groups;
}

/** The least-squares slope of log(CPU time) against log(n log n). */
function fitted(series: readonly PlanResult[]): number {
  const points = series.map(({ plan: { operations }, measurement }) => ({
    x: Math.log(operations * Math.log(operations)),
    y: Math.log(measurement.cpuMs),
  }));
  const mean = (of: (point: { x: number; y: number }) => number): number =>
    sumBy(points, (point) => of(point)) / points.length;
  const [x, y] = [mean((point) => point.x), mean((point) => point.y)];
  return mean((point) => (point.x - x) * (point.y - y)) / mean((point) => (point.x - x) ** 2);
}

function nameOf({ plan: { kind, clients, mutated, seed } }: PlanResult): string {
  return `${kind} of ${clients} clients${mutated ? ', mutated' : ''}${seed === 1 ? '' : `, seed ${seed}`}`;
}
