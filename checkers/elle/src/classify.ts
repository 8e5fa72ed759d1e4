// Names cycles. The dependency edges determine the kind, and process or real-time edges add a suffix. `-item` means
// that no predicate is involved, which is always true of lists and registers.
import { process, realtime, rw, wr } from './graph.ts';
import { hasAdjacentRw } from './paths.ts';

/** From most to least severe. */
export const kinds = ['G0', 'G1c', 'G-single-item', 'G-nonadjacent-item', 'G2-item'] as const;
/** A cycle in one layer is also a cycle in every later layer. */
export const layers = ['', '-process', '-realtime'] as const;

export const G0 = 0;
export const G1c = 1;
export const GSingle = 2;
export const GNonadjacent = 3;
export const G2 = 4;

/** The id of a cycle's type, whose name is `kinds[id % 5] + layers[floor(id / 5)]`. */
export function cycleType(types: readonly number[]): number {
  const anti = types.filter((type) => type === rw).length;
  const kind =
    anti === 0 ? (types.includes(wr) ? G1c : G0) : anti === 1 ? GSingle : hasAdjacentRw(types) ? G2 : GNonadjacent;
  const layer = types.includes(realtime) ? 2 : types.includes(process) ? 1 : 0;
  return layer * kinds.length + kind;
}

export function cycleName(id: number): string {
  return `${kinds[id % kinds.length]}${layers[Math.floor(id / kinds.length)]}`;
}

/** A bit set of the types that this type implies. It mirrors `impliedAnomalies` in consistency/lattice.ts. */
export function impliedTypes(id: number): number {
  const kind = id % kinds.length;
  const implied = kind <= G1c ? range(kind, G1c) : range(kind, G2);
  let bits = 0;
  for (let layer = Math.floor(id / kinds.length); layer < layers.length; layer++)
    bits |= implied << (layer * kinds.length);
  return bits;
}

function range(first: number, last: number): number {
  return (1 << (last + 1)) - (1 << first);
}
