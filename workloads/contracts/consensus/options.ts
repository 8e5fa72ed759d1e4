/** What a user says about a replicated store with a leader. */
import { z } from 'zod';
import type { NodeId } from '../../../harness/core/model/types.ts';
import type { DurationText } from '../../../harness/core/util/duration.ts';
import type { HttpClient } from '../../../harness/service/http-client.ts';
import type { ContractCall, WithHooks } from '../parts/client.ts';
import { diskPromises, duration, flag, type Survives, survives, type WithDisk } from '../parts/promises.ts';

/** The promises, operations and hooks of `consensus`. */
export interface ConsensusOptions extends WithHooks<ConsensusHooks>, WithDisk {
  /** The longest time for which a follower waits for its leader. If it is drawn from 1 s to 2 s, give `'2s'`. */
  readonly electionTimeout: DurationText;
  /** What an acknowledged write survives on all nodes at once: `'nothing'`, a `'kill'`, or also a `'power-loss'`. */
  readonly survives: Survives;
  /** A write succeeds again within this time after the leader is lost. */
  readonly failoverWithin?: DurationText;
  /** A leader that is cut off from the majority stops leading within this time. */
  readonly stepDownWithin?: DurationText;
  /** A healthy leader stays, even when a follower returns from a partition. Raft needs pre-vote for that. */
  readonly stableLeader?: boolean;
  /** The leader stays while each packet between the nodes is delayed by up to this time. */
  readonly toleratedDelay?: DurationText;
  /** Reads stay correct when a wall clock is set back. */
  readonly toleratesClockJumps?: boolean;
  /** A repeated `write` is applied once. Only a repeat has the same `key` and `input`, so build the request ID from them. */
  readonly deduplicates?: boolean;
  readonly client: ConsensusClient | HttpClient;
}

interface ConsensusClient {
  /** Returns the number under `key`, or null if there is none. */
  read(call: ContractCall): Promise<number | null | undefined>;
  /** Stores `input` under `key`. */
  write(call: ContractCall<number>): Promise<unknown>;
  /** Adds `input` to the list under `key`. With `list`, it shows an entry that is applied twice after a restart. */
  append?(call: ContractCall<number>): Promise<unknown>;
  /** Returns the list under `key`, or null if there is none. */
  list?(call: ContractCall): Promise<readonly number[] | null | undefined>;
}

interface ConsensusHooks {
  /** Asks the leader to remove the node `input`, and resolves when that is committed. */
  leave?(call: ContractCall<NodeId>): Promise<unknown>;
  /** Asks the leader to add the node `input` again. It still has its data. */
  join?(call: ContractCall<NodeId>): Promise<unknown>;
  /** Asks the leader to hand over to the node `input`, or to any other. */
  transfer?(call: ContractCall<NodeId>): Promise<unknown>;
  /** Makes `node` take a snapshot and discard the log before it, and resolves when that is done. It is also called at random, and may then fail. */
  snapshot?(call: ContractCall): Promise<unknown>;
}

export const promises = z.object({
  electionTimeout: duration,
  survives,
  ...diskPromises,
  failoverWithin: duration.optional(),
  stepDownWithin: duration.optional(),
  stableLeader: flag.optional(),
  toleratedDelay: duration.optional(),
  toleratesClockJumps: flag.optional(),
  deduplicates: flag.optional(),
});

export type Promises = z.output<typeof promises>;
