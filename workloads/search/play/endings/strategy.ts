/** What the endings of a round have in common. */

import type { Nanos, NodeId } from '#harness/core/model/types';
import type { Random } from '#harness/core/util/random';
import type { Replicas } from '../../generation.ts';
import type { RoundState } from '../state.ts';

/** A round whose faults are healed, and whose serving nodes have been read once. */
export interface Aftermath {
  readonly round: RoundState;
  readonly replicas: Replicas;
  /** When the round began. */
  readonly start: Nanos;
  readonly random: Random;
  readonly firstRead: { readonly at: Nanos; readonly nodes: readonly NodeId[] };
  /** The node that led after that read. */
  readonly leader: NodeId | undefined;
}

/** Looks for damage that the first read cannot show, because only a leader answers from its own data. */
export type Strategy = (aftermath: Aftermath) => Promise<void>;
