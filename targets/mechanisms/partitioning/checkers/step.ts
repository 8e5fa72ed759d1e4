/** One step of a node of partitioning, as its rules see it. */

import type { NodeId } from '../../../../harness/core/model/types.ts';
import type { RuleContext, Step } from '../../parts/rules.ts';
import type { GossipMessage } from '../gossip.ts';
import type { Message } from '../messages.ts';
import { hash } from '../ring.ts';
import type { Settings } from '../settings.ts';

export type Move<Shown = unknown> = Step<Message | GossipMessage, Shown>;
export type Rule<Shown = unknown> = (move: Move<Shown>) => void;

export interface Context extends RuleContext<Settings> {
  readonly shards: readonly NodeId[];
  readonly routers: readonly NodeId[];
  /** Of each slot its owners by epoch, as far as the placement has named them. */
  readonly owners: readonly NodeId[][];
  /** And the last epoch whose owner has said that it has the slot, or whose former owner has sent it off. */
  readonly taken: number[];
  readonly given: number[];
}

/** Consistent hashing by its definition: the shard with the nearest place from the slot's on. */
export const onRing = (shards: readonly NodeId[], { slots, virtualNodes }: Settings): NodeId[] =>
  Array.from({ length: slots }, (_, slot) => {
    const ways = shards.map((shard) =>
      Math.min(
        ...Array.from(
          { length: virtualNodes },
          (__, place) => (hash(`${shard} ${place}`) - hash(`slot ${slot}`)) >>> 0,
        ),
      ),
    );
    return shards[ways.indexOf(Math.min(...ways))] as NodeId;
  });
