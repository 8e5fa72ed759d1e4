/** What a simulated run shows of its nodes while it is stopped. */
import type { History, Nanos, NodeId } from '../model/types.ts';
import type { NodeStacks, StackFrame } from './stacks.ts';

/** Stops a run before anything else happens at a time. */
export interface Stop {
  readonly at: Nanos;
  /** The run goes on when this returns, and ends if it throws. */
  look(run: StoppedRun): void;
}

export interface StoppedRun {
  /** Not masked. */
  readonly soFar: History;
  readonly nodes: readonly StoppedNode[];
}

export interface StoppedNode extends Pick<Inside, 'files' | 'processes'> {
  readonly id: NodeId;
  /** Folded and masked. It never throws. The run must not go on afterwards, since a dump runs the program's code. */
  stacks(): NodeStacks;
}

/** What a program shows of itself. */
export interface Inside {
  threads(): readonly ThreadStack[];
  /** The data folder, each folder before its entries. Empty if there is none. */
  files(): Iterable<DataEntry>;
  /** The one that is most likely the server comes first. */
  processes(): readonly LiveProcess[];
}

export interface ThreadStack {
  readonly name: string;
  /** What it waits for. */
  readonly state?: string | undefined;
  readonly frames: readonly StackFrame[];
  /** A sentence that says why it has no frames. */
  readonly missing?: string;
}

export interface DataEntry {
  /** Relative to the data folder. */
  readonly path: string;
  /** Absent for a folder. A symbolic link is a file with its target as the content. */
  readonly content?: { readonly size: number; readonly extents: Iterable<readonly [offset: number, Uint8Array]> };
}

export interface LiveProcess {
  /** Its first argument, into which PostgreSQL writes the job of a process. */
  readonly name: string;
  /** That of the real process. */
  readonly pid: number;
  /** Writes scripts for gdb, which last as long as pitchpole does, and returns their paths. */
  prepareDebugger(): { readonly attach: string; readonly core?: string };
  /** Has `poll` called while the simulator waits for the process. Absent if the run cannot go on under a debugger. */
  whileWaiting?(poll: () => void): void;
}
