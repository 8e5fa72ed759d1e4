/** What routers, shards and the placement say to each other. */
import type { Json, NodeId } from '../../../harness/core/model/types.ts';

/** Who owns each slot, and since when: of two that say they do, the one with the higher epoch is right. */
export interface Owner {
  readonly shard: NodeId;
  readonly epoch: number;
}

export interface Request {
  readonly key: string;
  readonly slot: number;
  readonly action: string;
  readonly input: Json;
}

export type Rows = readonly (readonly [key: string, value: Json])[];

export type Message =
  | { readonly kind: 'request'; readonly id: number; readonly request: Request }
  /** `elsewhere`: the slot is not here, and nothing was done. */
  | {
      readonly kind: 'answer';
      readonly id: number;
      readonly body: { readonly elsewhere: true } | { readonly value: Json };
    }
  /** To a router that asks, and to all when something has moved. */
  | { readonly kind: 'table'; readonly owners: readonly Owner[] }
  | { readonly kind: 'where' }
  /** A router asks the placement for a moment after all others; the answer is a number. */
  | { readonly kind: 'moment'; readonly id: number }
  /** How busy a shard was since it last said so, and its most wanted slot. */
  | { readonly kind: 'load'; readonly busy: number; readonly hottest: number; readonly share: number }
  /** A slow query of a router has gone to several shards for these slots. */
  | { readonly kind: 'scattered'; readonly slots: readonly number[] }
  /** The placement has a shard give a slot to another one, which says when it has it. */
  | { readonly kind: 'give'; readonly slot: number; readonly to: NodeId; readonly epoch: number }
  | { readonly kind: 'take'; readonly slot: number; readonly epoch: number; readonly rows: Rows; readonly from: NodeId }
  | { readonly kind: 'taken'; readonly slot: number; readonly epoch: number }
  | { readonly kind: 'forget'; readonly slot: number; readonly epoch: number };
