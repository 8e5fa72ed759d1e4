/** A naive model of version vectors as sets of dots. It is slow, but shares no code with the nodes. */

import { isFullList } from '../../parts/fields.ts';
import type { Settings } from '../settings.ts';
import type { Cell, Context, Dot } from '../versions.ts';

/** A faulty node can send a malformed entry, which counts as no dots. */
const dotsOf = (context: Context): Dot[] =>
  Object.entries(context).flatMap(([name, counts]) => {
    const [upTo = 0, ...beyond] = isFullList(counts) ? counts : [];
    return [...Array.from({ length: upTo }, (_, index) => index + 1), ...beyond].map((count): Dot => [name, count]);
  });

const compare = ([name, count]: Dot, [otherName, otherCount]: Dot): number =>
  Number(name > otherName) - Number(name < otherName) || count - otherCount;
const isAmong = (dots: readonly Dot[], dot: Dot): boolean =>
  dots.some((other) => other[1] === dot[1] && other[0] === dot[0]);

/** Returns the canonical, shortest context for a set of dots. */
function contextOf(dots: readonly Dot[]): Context {
  const context: Record<string, number[]> = {};
  for (const [name, count] of dots.toSorted(compare)) {
    context[name] ??= [0];
    const counts = context[name];
    if (counts[0] === count - 1) counts[0] = count;
    else if (counts.at(-1) !== count) counts.push(count);
  }
  return context;
}

/** Merges cells: the union of their contexts, and the versions that none of them has superseded. */
export function mergeCells(cells: readonly Cell[], { conflicts }: Pick<Settings, 'conflicts'>): Cell {
  const known = cells.map(({ context, versions }) => ({ seen: dotsOf(context), kept: versions.map(({ dot }) => dot) }));
  const alive = cells
    .flatMap(({ versions }) => versions)
    .filter(({ dot }, index, all) => all.findIndex((other) => compare(other.dot, dot) === 0) === index)
    .filter(({ dot }) => known.every(({ seen, kept }) => isAmong(kept, dot) || !isAmong(seen, dot)))
    .sort((a, b) => compare(a.dot, b.dot));
  const newest = Math.max(...alive.map(({ number }) => number));
  return {
    context: contextOf(known.flatMap(({ seen }) => seen)),
    versions: conflicts === 'latest' ? alive.filter(({ number }) => number === newest).slice(-1) : alive,
  };
}
