/** Which slot a key is in, and which shard a slot belongs to. */
import type { NodeId } from '../../../harness/core/model/types.ts';
import type { Settings } from './settings.ts';

/** FNV-1a, with its bits mixed once more: names that differ in their last digit must not lie side by side. */
export function hash(text: string): number {
  let value = 0x811c9dc5;
  for (let at = 0; at < text.length; at++) value = Math.imul(value ^ text.charCodeAt(at), 0x01000193);
  value = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  value = Math.imul(value ^ (value >>> 13), 0xc2b2ae35);
  return (value ^ (value >>> 16)) >>> 0;
}

type Place = { readonly at: number; readonly shard: NodeId };

export const slotOf = (key: string, slots: number): number => hash(key) % slots;

/**
 * The owner of every slot. Consistent hashing (Karger et al. 1997): each shard has many places on a ring, and a slot belongs to the next one
 * from its own place on; so a shard that joins takes its share from all others, and nothing else moves.
 */
export function ownersOf(
  shards: readonly NodeId[],
  { slots, virtualNodes, mapping }: Pick<Settings, 'slots' | 'virtualNodes' | 'mapping'>,
): readonly NodeId[] {
  const all = Array.from({ length: slots }, (_, slot) => slot);
  if (mapping === 'modulo') return all.map((slot) => shards[slot % shards.length] as NodeId);
  if (mapping === 'range') return inRanges(shards, slots);
  const places = shards
    .flatMap((shard) => Array.from({ length: virtualNodes }, (_, index) => ({ at: hash(`${shard} ${index}`), shard })))
    .sort((a, b) => a.at - b.at);
  return all.map((slot) => {
    const at = hash(`slot ${slot}`);
    let [low, high] = [0, places.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((places[middle] as Place).at < at) low = middle + 1;
      else high = middle;
    }
    return (places[low % places.length] as Place).shard;
  });
}

/**
 * Ranges, as the document's `SplitShard` makes `-40` and `40-80` of `-80`: a shard that joins takes the upper half of the widest one, and
 * when it leaves the halves are merged again.
 */
function inRanges(shards: readonly NodeId[], slots: number): readonly NodeId[] {
  const ranges = shards.slice(0, 1).map((shard) => ({ shard, width: slots }));
  for (const shard of shards.slice(1)) {
    const widest = ranges.reduce((wider, range) => (range.width > wider.width ? range : wider));
    const width = widest.width >> 1;
    widest.width -= width;
    ranges.splice(ranges.indexOf(widest) + 1, 0, { shard, width });
  }
  return ranges.flatMap(({ shard, width }) => Array.from({ length: width }, () => shard));
}
