/** Writes the type of a response. It describes only what later steps use. */
import { isIndex, keyOf } from './code.ts';
import type { Origin } from './origins.ts';

type Leaf = readonly [path: readonly string[], type: string];

/** In a path, the place of an item that is found by its name. */
const anyItem = '[]';

/** Undefined if no origin is in the body. */
export function bodyTypeOf(origins: readonly Origin[]): string | undefined {
  const leaves = origins.flatMap(({ place, value }): Leaf[] => {
    if (place.kind !== 'body') return [];
    const { path, item } = place;
    if (item === undefined) return [[path, typeof value]];
    const inList = path.with(item.depth, anyItem);
    return [
      [inList, typeof value],
      [[...inList.slice(0, item.depth + 1), item.field], 'string'],
    ];
  });
  return leaves.length === 0 ? undefined : typeOf(leaves);
}

function typeOf(leaves: readonly Leaf[]): string {
  const leaf = leaves.find(([path]) => path.length === 0);
  if (leaf !== undefined) return leaf[1];
  const below = (some: readonly Leaf[]): string => typeOf(some.map(([path, type]) => [path.slice(1), type]));
  const keys = [...new Set(leaves.map(([[key = '']]) => key))];
  // With `noUncheckedIndexedAccess`, only a tuple has a first item.
  if (keys.join() === '0') return `[${below(leaves)}]`;
  if (keys.every((key) => key === anyItem || isIndex(key))) return `${below(leaves)}[]`;
  const fields = keys.map((key) => `${keyOf(key)}: ${below(leaves.filter(([[first]]) => first === key))}`);
  return `{ ${fields.join('; ')} }`;
}
