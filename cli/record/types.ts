/** Writes the type of a response. It describes only what later steps use. */
import { isIndex, keyOf } from './code.ts';
import type { Origin } from './origins.ts';

type Leaf = readonly [path: readonly string[], type: string];

/** Undefined if no origin is in the body. */
export function bodyTypeOf(origins: readonly Origin[]): string | undefined {
  const leaves = origins.flatMap(({ place, value }): Leaf[] => {
    if (place.kind !== 'body') return [];
    const { path, item } = place;
    const name: Leaf[] = item === undefined ? [] : [[[...path.slice(0, item.depth + 1), item.field], 'string']];
    return [[path, typeof value], ...name];
  });
  return leaves.length === 0 ? undefined : typeOf(leaves);
}

function typeOf(leaves: readonly Leaf[]): string {
  const leaf = leaves.find(([path]) => path.length === 0);
  if (leaf !== undefined) return leaf[1];
  const below = (some: readonly Leaf[]): string => typeOf(some.map(([path, type]) => [path.slice(1), type]));
  const keys = [...new Set(leaves.map(([[key = '']]) => key))];
  if (keys.every(isIndex)) return `${below(leaves)}[]`;
  const fields = keys.map((key) => `${keyOf(key)}: ${below(leaves.filter(([[first]]) => first === key))}`);
  return `{ ${fields.join('; ')} }`;
}
