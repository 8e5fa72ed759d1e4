/** Version vectors by their definition, as plain sets of dots: slow, and without any code of the nodes. */

import type { Settings } from '../settings.ts';
import type { Cell, Context, Dot } from '../versions.ts';

const dotsOf = (context: Context): Dot[] =>
  Object.entries(context).flatMap(([name, [upTo = 0, ...beyond]]) =>
    [...Array.from({ length: upTo }, (_, place) => place + 1), ...beyond].map((count): Dot => [name, count]),
  );

const compare = ([name, count]: Dot, [other, its]: Dot): number =>
  Number(name > other) - Number(name < other) || count - its;
const isAmong = (dots: readonly Dot[], dot: Dot): boolean => dots.some((one) => one[1] === dot[1] && one[0] === dot[0]);

/** In its shortest form, of which there is one. */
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

/** All that any of them has seen, and the versions that none of them knows to be replaced. */
export function joined(cells: readonly Cell[], { conflicts }: Pick<Settings, 'conflicts'>): Cell {
  const known = cells.map(({ context, versions }) => ({ seen: dotsOf(context), kept: versions.map(({ dot }) => dot) }));
  const alive = cells
    .flatMap(({ versions }) => versions)
    .filter(({ dot }, place, all) => all.findIndex((one) => compare(one.dot, dot) === 0) === place)
    .filter(({ dot }) => known.every(({ seen, kept }) => isAmong(kept, dot) || !isAmong(seen, dot)))
    .sort((a, b) => compare(a.dot, b.dot));
  const newest = Math.max(...alive.map(({ number }) => number));
  return {
    context: contextOf(known.flatMap(({ seen }) => seen)),
    versions: conflicts === 'latest' ? alive.filter(({ number }) => number === newest).slice(-1) : alive,
  };
}
