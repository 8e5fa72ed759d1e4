/** The stacks of a node's threads at one moment of a simulated run. */
import type { Nanos, NodeId } from '../model/types.ts';

export interface NodeStacks {
  readonly node: NodeId;
  readonly at: Nanos;
  /** Empty if there are none, for the reason in `missing`. */
  readonly groups: readonly StackGroup[];
  /** A sentence, such as that the node was down. */
  readonly missing?: string;
}

/** Threads or goroutines with the same stack. */
export interface StackGroup {
  readonly count: number;
  /** What they are, and what they wait for: `goroutine [chan receive]`. */
  readonly title: string;
  /** The innermost call comes first. */
  readonly frames: readonly StackFrame[];
}

export interface StackFrame {
  readonly name: string;
  /** The file and line, or else the library. */
  readonly place?: string;
}
