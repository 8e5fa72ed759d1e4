/** Types and helpers that the protocol rules of partitioning share. */

import type { NodeId } from '#harness/core/model/types';
import type { ProtocolStep, RuleContext } from '../../parts/rules.ts';
import type { GossipMessage } from '../gossip.ts';
import type { Message } from '../messages.ts';
import { hash } from '../ring.ts';
import type { Settings } from '../settings.ts';

export type RuleStep<State = unknown> = ProtocolStep<Message | GossipMessage, State>;
export type Rule<State = unknown> = (step: RuleStep<State>) => void;

export interface Context extends RuleContext<Settings> {
  readonly shards: readonly NodeId[];
  readonly routers: readonly NodeId[];
  /** For each slot, the owner that the placement service has assigned in each epoch. */
  readonly owners: readonly NodeId[][];
  /** For each slot, the latest epoch whose owner has confirmed the handover. */
  readonly taken: number[];
  /** For each slot, the latest epoch for which the previous owner has sent the data. */
  readonly given: number[];
}

/** A naive implementation of consistent hashing: each slot belongs to the shard with the next point on the ring. */
export const onRing = (shards: readonly NodeId[], { slots, virtualNodes }: Settings): NodeId[] =>
  Array.from({ length: slots }, (_, slot) => {
    const distances = shards.map((shard) =>
      Math.min(
        ...Array.from(
          { length: virtualNodes },
          (__, point) => (hash(`${shard} ${point}`) - hash(`slot ${slot}`)) >>> 0,
        ),
      ),
    );
    return shards[distances.indexOf(Math.min(...distances))] as NodeId;
  });
