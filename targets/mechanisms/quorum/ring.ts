/** Which nodes keep a key: the first so many on a ring that begins somewhere else for each key. */
import type { NodeId } from '../../../harness/core/model/types.ts';
import { encodeJson } from '../parts/records.ts';

export interface Ring {
  homes(key: string): readonly NodeId[];
  /** Who keeps a write for a home that does not answer: one of those behind the homes, each for another; or the node itself. */
  standIn(key: string, home: NodeId): NodeId;
}

export function createRing(self: NodeId, nodes: readonly NodeId[], copies: number): Ring {
  const rings = nodes.map((_, start) => [...nodes.slice(start), ...nodes.slice(0, start)]);
  const ringOf = (key: string) => rings[encodeJson(key).checksum % nodes.length] as readonly NodeId[];
  const homes = (key: string): readonly NodeId[] => ringOf(key).slice(0, copies);
  return {
    homes,
    standIn(key, home) {
      const others = ringOf(key).slice(copies);
      return others[homes(key).indexOf(home) % others.length] ?? self;
    },
  };
}
