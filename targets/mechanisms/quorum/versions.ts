/**
 * Dotted version vectors (Preguiça et al., 2012): which writes a value replaces, and which it was concurrent with. Each write is a dot,
 * the how many-th of its coordinator; what somebody has seen is a set of dots.
 */
import type { Json } from '../../../harness/core/model/types.ts';

export type Dot = readonly [coordinator: string, count: number];

/** Of each coordinator: all up to the first number, and those that follow it. */
export type Context = { readonly [coordinator: string]: readonly number[] };

export type Version = {
  readonly dot: Dot;
  /** Which of two concurrent writes is the later one, where only one is kept. */
  readonly number: number;
  readonly value: Json;
};

/** What is kept of a key. What its context has and its versions have not was replaced. */
export type Cell = { readonly context: Context; readonly versions: readonly Version[] };

export const nothing: Cell = { context: {}, versions: [] };

const has = (context: Context, [coordinator, count]: Dot): boolean => {
  const seen = context[coordinator];
  return seen !== undefined && (count <= (seen[0] as number) || seen.includes(count));
};

export function union(a: Context, b: Context): Context {
  const all = { ...a };
  for (const name in b) all[name] = both(a[name] ?? [0], b[name] as readonly number[]);
  const names = Object.keys(all);
  // Stryker disable next-line ConditionalExpression: only quicker, as `a` is sorted already
  if (names.length === Object.keys(a).length) return all;
  // Sorted, so that equal contexts have equal hashes.
  return Object.fromEntries(names.sort().map((name) => [name, all[name] as readonly number[]]));
}

function both(a: readonly number[], b: readonly number[]): readonly number[] {
  if (a.length === 1 && b.length === 1) return [Math.max(a[0] as number, b[0] as number)];
  const [[first = 0, ...some], [second = 0, ...others]] = [a, b];
  let upTo = Math.max(first, second);
  const beyond = [...new Set([...some, ...others])].sort((x, y) => x - y).filter((count) => count > upTo);
  while (beyond[0] === upTo + 1) upTo = beyond.shift() as number;
  return [upTo, ...beyond];
}

export const sameDot = (a: Version, b: Version): boolean => a.dot[0] === b.dot[0] && a.dot[1] === b.dot[1];

const byDot = (a: Version, b: Version): number =>
  a.dot[0] === b.dot[0] ? a.dot[1] - b.dot[1] : a.dot[0] < b.dot[0] ? -1 : 1;

/** What both know together: a version stays unless the other side has seen it and has it no more. */
export function merge(a: Cell, b: Cell): Cell {
  if (a === nothing) return b;
  const kept = a.versions.filter((one) => !has(b.context, one.dot) || b.versions.some((its) => sameDot(one, its)));
  const versions = [...kept, ...b.versions.filter(({ dot }) => !has(a.context, dot))];
  return { context: union(a.context, b.context), versions: versions.sort(byDot) };
}

/** Of concurrent versions only the latest, and of equals the last by its dot: the others count as replaced. */
export const latest = ({ context, versions }: Cell): Cell => ({
  context,
  versions: versions.toSorted((a, b) => a.number - b.number).slice(-1),
});

/** A write that replaces what `seen` has. */
export const replacing = (seen: Context, version: Version): Cell => ({
  context: union(seen, { [version.dot[0]]: [0, version.dot[1]] }),
  versions: [version],
});

/** Whether a cell has all that the other one has. */
export const covers = (cell: Cell, other: Cell): boolean =>
  cell.versions.length === other.versions.length &&
  other.versions.every((one) => cell.versions.some((its) => sameDot(one, its)));
