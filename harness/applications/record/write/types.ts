/** Writes the type of a response. It describes only what the flow uses. */
import type { Selector } from '../plan/model.ts';
import { keyOf } from './code.ts';

export interface Leaf {
  readonly path: readonly Selector[];
  readonly type: string;
}

export function typeFor(leaves: readonly Leaf[]): string {
  const leaf = leaves.find(({ path }) => path.length === 0);
  if (leaf !== undefined) return leaf.type;
  const below = (some: readonly Leaf[]): Leaf[] => some.map(({ path, type }) => ({ path: path.slice(1), type }));
  const selectors = [...new Set(leaves.map(({ path }) => path[0]))];
  if (selectors.some((one) => typeof one !== 'string')) {
    const compared = selectors.flatMap((one) =>
      typeof one === 'object' && one.field ? { path: [one.field], type: 'string' } : [],
    );
    return `${typeFor([...below(leaves), ...compared])}[]`;
  }
  const fields = selectors.map(
    (key) => `${keyOf(String(key))}: ${typeFor(below(leaves.filter(({ path }) => path[0] === key)))}`,
  );
  return `{ ${fields.join('; ')} }`;
}
