/** The specification's claims about slot mappings, measured with the parameters that it gives. */
import { percent } from '#harness/core/measure/format';
import type { Claim } from '../../catalogue/flaws.ts';
import { ownersOf } from './ring.ts';

const nodes = (count: number): readonly string[] => Array.from({ length: count }, (_, index) => `s${index + 1}`);
const movedShare = (before: readonly string[], after: readonly string[]): number =>
  after.filter((owner, slot) => owner !== before[slot]).length / after.length;

/** Measures a ring of ten nodes: the excess load of the fullest node, and the share of slots that an eleventh takes. */
function measureRing(virtualNodes: number): { readonly excess: number; readonly moved: number } {
  const options = { slots: 4096, virtualNodes, mapping: 'ring' } as const;
  const before = ownersOf(nodes(10), options);
  const counts = nodes(10).map((node) => before.filter((owner) => owner === node).length);
  return {
    excess: (10 * Math.max(...counts)) / before.length - 1,
    moved: movedShare(before, ownersOf(nodes(11), options)),
  };
}

const ringClaim = (id: string, quote: string, points: number): Claim => ({
  id,
  quote,
  measure() {
    const { excess, moved } = measureRing(points);
    const measured = `with ${points} points per node, the fullest of ten nodes holds ${percent(excess)} more than its share, and adding an eleventh moves ${percent(moved)} of the slots`;
    return { measured, holds: excess <= 0.35 && moved <= 0.15 };
  },
});

export const mappings: readonly Claim[] = [
  ringClaim('partitioning/ringpop-replica-points', '100 ring points per node spread keys evenly', 100),
  ringClaim('partitioning/pinterest-virtual-nodes', '512 ring points per node spread keys evenly', 512),
  {
    id: 'partitioning/pinterest-mapper-code',
    quote: 'The `ShardMapper` example implements consistent hashing',
    measure() {
      const options = { slots: 4096, virtualNodes: 512, mapping: 'modulo' } as const;
      const moved = movedShare(ownersOf(nodes(10), options), ownersOf(nodes(11), options));
      const measured = `\`physical_nodes\` is never set, so the class fails as printed; adding an eleventh node to ten moves ${percent(moved)} of the shards, and \`virtual_nodes\` has no effect`;
      return { measured, holds: moved <= 0.15 };
    },
  },
];
