/** The simulator's options. The defaults model a healthy rack with realistic tail latency. */

import type { DiskOperation } from '../../core/faults/cluster.ts';
import { maxClockDriftPpm, maxClockOffset, maxMessageDelay, maxSyncTime } from '../../core/model/simulator-limits.ts';
import type { Nanos, NodeId } from '../../core/model/types.ts';
import type { Trace } from './fingerprint.ts';
import type { DelayOptions } from './network/delay.ts';

export interface NetworkOptions {
  /** The delay of every link, including client links. Default: a median of 250 to 700 µs per link and direction. */
  readonly delay: DelayOptions;
  /** Probability that a message between nodes is lost. Client connections are reliable. Default: 0. */
  readonly loss: number;
  /** Probability that a message is delivered twice, with independent delays. Default: 0. */
  readonly duplication: number;
  /** Whether messages can overtake each other. If false, each link preserves order, like TCP. Default: true. */
  readonly reordering: boolean;
  /** The delay of a node's messages to itself, in nanoseconds. Default: 20 µs. */
  readonly loopback: Nanos;
}

export interface DiskOptions {
  /** The duration of a sync. Default: a median of 300 to 900 µs per disk. */
  readonly sync: DelayOptions;
  /** Probability that an unsynced 512-byte sector survives a power loss intact. Default: 0.35. */
  readonly survive: number;
  /** Probability that it is torn. Otherwise it is lost. Default: 0.3. */
  readonly tear: number;
}

export interface ClockOptions {
  /** The maximum initial wall clock error in either direction, in nanoseconds. Default: 2 ms. */
  readonly offset: Nanos;
  /** The maximum rate error in either direction, in parts per million. Default: 50. */
  readonly driftPpm: number;
  /** The probability that the next millisecond begins right after a program has read the wall clock. Default: 0. */
  readonly tickChance?: number;
  /** The date that programs see when the simulation starts, in milliseconds since 1970. Default: 1 January 2025. */
  readonly epochMs?: number;
}

export interface SimOptions {
  readonly network?: Partial<NetworkOptions>;
  readonly disk?: Partial<DiskOptions>;
  readonly clock?: Partial<ClockOptions>;
  /** Nodes start at random times within this many nanoseconds. Default: 5 ms. */
  readonly startJitter?: Nanos;
  /** Abort the run after this many events, to catch nodes that loop without time advancing. Default: no limit. */
  readonly mostEvents?: number;
  /** Called for every event. */
  readonly trace?: Trace;
  /** Called before every disk operation. */
  diskOperation?(operation: SeenDiskOperation): void;
}

/** `file` is empty for the directory. */
export interface SeenDiskOperation extends DiskExtent {
  readonly at: Nanos;
  readonly node: NodeId;
  readonly operation: DiskOperation;
  readonly file: string;
}

export interface DiskExtent {
  /** The byte range of an append or write. */
  readonly offset?: number;
  readonly length?: number;
  /** The old name of a renamed file. */
  readonly from?: string;
}

export const networkDefaults: NetworkOptions = {
  delay: { median: [250_000, 700_000], spread: 0.25, tailChance: 0.004, tailShape: 1.1, max: maxMessageDelay },
  loss: 0,
  duplication: 0,
  reordering: true,
  loopback: 20_000,
};

export const diskDefaults: DiskOptions = {
  sync: { median: [300_000, 900_000], spread: 0.35, tailChance: 0.005, tailShape: 1.1, max: maxSyncTime },
  survive: 0.35,
  tear: 0.3,
};

export const clockDefaults: ClockOptions = { offset: maxClockOffset, driftPpm: maxClockDriftPpm };

export const startJitterDefault: Nanos = 5_000_000;
