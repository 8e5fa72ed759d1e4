/**
 * What was promised of large histories, held against what was measured: one line each.
 *
 * Growth is fitted against n log n and not against n, as a power of it, and is granted a little more than the
 * first power, since a million operations are no longer in any cache of the processor.
 */
import { availableParallelism, loadavg } from 'node:os';
import type { MeasuredPlan } from './fresh-process.ts';
import { type GeneratedKind, type Plan, SEARCHED } from './generate.ts';
import { shown } from './table.ts';

export interface Grown {
  readonly plan: Plan;
  readonly its: MeasuredPlan;
}

/** Of time as a power of n log n. A quadratic step would come out as 1.8. */
const MOST_POWER = 1.2;
const FITTED_FROM = 10_000;
const MOST_FOR_INVALID = 2;

/** Prints a line for each promise; false if one is broken. */
export function keepsPromises(all: readonly Grown[]): boolean {
  const load = loadavg()[0]?.toFixed(1);
  console.log(`\n${load} of ${availableParallelism()} processors were busy in the last minute, one of them with this.`);
  return [verdicts, growthOfFastPaths, largeRegisters, largeCasRegisters].map((promise) => promise(all)).every(Boolean);
}

function verdicts(all: readonly Grown[]): boolean {
  const wrong = all.filter(({ plan, its }) => its.verdict !== (plan.mutated ? 'invalid' : 'valid'));
  return tell(wrong.length === 0, `${all.length} histories have the verdict they were made for`, wrong.map(nameOf));
}

/** Valid ones are fitted, for a contradiction may be found early or late; but none may take longer than to find that there is none. */
function growthOfFastPaths(all: readonly Grown[]): boolean {
  const large = all.filter(({ plan }) => plan.kind !== SEARCHED && plan.operations >= FITTED_FROM);
  const fits = [...grouped(large.filter(({ plan }) => !plan.mutated)).entries()].map(([name, series]) => ({
    name,
    power: fitted(series),
  }));
  const worst = fits.reduce((a, b) => (b.power > a.power ? b : a));
  const grows = tell(
    worst.power <= MOST_POWER,
    `fast paths take (n log n)^e of CPU time from ${FITTED_FROM} operations on, e at most ${MOST_POWER}: the largest of ` +
      `${fits.length} fits is ${worst.power.toFixed(2)} (${worst.name})`,
    fits.filter(({ power }) => power > MOST_POWER).map(({ name, power }) => `${name}: ${power.toFixed(2)}`),
  );
  const ratios = large
    .filter(({ plan }) => plan.mutated)
    .map((one) => ({ one, ratio: one.its.cpuMs / (mirrorOf(one, large)?.its.cpuMs ?? Number.POSITIVE_INFINITY) }));
  const slowest = ratios.reduce((a, b) => (b.ratio > a.ratio ? b : a));
  return (
    tell(
      slowest.ratio <= MOST_FOR_INVALID,
      `an invalid history takes at most ${MOST_FOR_INVALID} times what its valid variant takes: the largest of ` +
        `${ratios.length} ratios is ${slowest.ratio.toFixed(2)} (${nameOf(slowest.one)})`,
      ratios
        .filter(({ ratio }) => ratio > MOST_FOR_INVALID)
        .map(({ one, ratio }) => `${nameOf(one)}: ${ratio.toFixed(2)}`),
    ) && grows
  );
}

/** The valid history of the same size. */
function mirrorOf({ plan }: Grown, all: readonly Grown[]): Grown | undefined {
  return all.find(
    ({ plan: { kind, clients, operations, mutated } }) =>
      !mutated && kind === plan.kind && clients === plan.clients && operations === plan.operations,
  );
}

function largeRegisters(all: readonly Grown[]): boolean {
  return limited(all, 'register', 1_000_000, { milliseconds: 2_000, megabytes: 1_000 });
}

function largeCasRegisters(all: readonly Grown[]): boolean {
  const isQuick = limited(all, SEARCHED, 100_000, { milliseconds: 1_000 });
  return limited(all, SEARCHED, 1_000_000, { milliseconds: 12_000, megabytes: 1_000 }) && isQuick;
}

/** The first check of a process counts, and the peak of the whole of it. */
function limited(
  all: readonly Grown[],
  kind: GeneratedKind,
  operations: number,
  { milliseconds, megabytes = Number.POSITIVE_INFINITY }: { milliseconds: number; megabytes?: number },
): boolean {
  const asked = all.filter(({ plan }) => plan.kind === kind && plan.operations === operations);
  const broken = asked.filter(({ its }) => its.firstMs >= milliseconds || its.peakMb >= megabytes);
  const slowest = asked.reduce((a, b) => (b.its.firstMs > a.its.firstMs ? b : a)).its;
  const fattest = Math.max(...asked.map(({ its }) => its.peakMb));
  const memory = Number.isFinite(megabytes) ? ` and ${megabytes} MB` : '';
  return tell(
    broken.length === 0,
    `${operations} operations of a ${kind}, cold, under ${milliseconds} ms${memory}: of ${asked.length} histories ` +
      `the slowest took ${shown(slowest.firstMs)} ms (warm ${shown(slowest.cpuMs)} ms of CPU), the largest process ${Math.round(fattest)} MB`,
    broken.map(nameOf),
  );
}

function tell(isKept: boolean, promise: string, exceptions: readonly string[]): boolean {
  console.log(`${isKept ? 'KEPT  ' : 'BROKEN'} ${promise}${isKept ? '' : `; not by ${exceptions.join('; ')}`}`);
  return isKept;
}

/** By what they differ in besides their size. */
function grouped(all: readonly Grown[]): Map<string, Grown[]> {
  const groups = new Map<string, Grown[]>();
  for (const one of all) {
    const name = nameOf(one);
    groups.set(name, [...(groups.get(name) ?? []), one]);
  }
  return groups;
}

/** The slope of the logarithm of the least CPU time over that of n log n, by least squares. */
function fitted(series: readonly Grown[]): number {
  const points = series.map(({ plan: { operations }, its }) => ({
    x: Math.log(operations * Math.log(operations)),
    y: Math.log(its.cpuMs),
  }));
  const mean = (of: (point: { x: number; y: number }) => number): number =>
    points.reduce((sum, point) => sum + of(point), 0) / points.length;
  const [x, y] = [mean((point) => point.x), mean((point) => point.y)];
  return mean((point) => (point.x - x) * (point.y - y)) / mean((point) => (point.x - x) ** 2);
}

function nameOf({ plan: { kind, clients, mutated, seed } }: Grown): string {
  return `${kind} of ${clients} clients${mutated ? ', mutated' : ''}${seed === 1 ? '' : `, seed ${seed}`}`;
}
