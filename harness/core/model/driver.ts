/** A driver decides a run's operations and faults step by step, in place of a generator and a fault schedule. */

import type { TracedStore } from '../disks/traced-store.ts';
import type { Cluster } from '../faults/cluster.ts';
import type { Recorder } from '../history/history.ts';
import type { Random } from '../util/random.ts';
import type { Connection } from './target.ts';
import type { Completion, Invocation, Nanos, NodeId } from './types.ts';

export interface Controls {
  readonly cluster: Cluster;
  readonly clientNodes: readonly NodeId[];
  readonly random: Random;
  readonly recorder: Recorder;
  readonly tracedStore?: TracedStore | undefined;
  /** Starts an operation on a free client, and returns its index in the history. */
  invoke(invocation: Invocation, node: NodeId): number;
  /** Performs an operation without a record in the history. */
  perform(invocation: Invocation, node: NodeId): Promise<Completion>;
  /** Reaches the stores and stubs directly. What is sent through it is no operation. */
  connect(): Connection;
  /** Masks secrets in a text that is shown before the run has ended. */
  mask(text: string): string;
  /** Waits on the world's clock. Rejects once the run is interrupted, which ends the driver. */
  sleep(duration: Nanos): Promise<void>;
}

/** Resolves at the end of the run, with the reasons why the run is inconclusive. */
export type Driver = (controls: Controls) => Promise<readonly string[]>;
