/** A round of the search as plain data, which a history stores. `workloads/search` draws and plays it. */
import type { SiteCall } from '../faults/crash-sites.ts';

/** A short list of steps under one load. After the last step, all faults are healed and the data is read. */
export type Round = {
  /** The kind of round, as a plural such as `overlapping outages`. It is only a label. */
  readonly kind: string;
  /** Seeds the random stream of the load, which therefore draws the same values if earlier rounds are dropped. */
  readonly stream: number;
  /** Operations per second in the background. With 0, only the steps send requests. */
  readonly rate: number;
  /** The mean time between two calls of hooks in the background. Absent if there are none. */
  readonly hooksEveryMs?: number;
  readonly steps: readonly RoundStep[];
  readonly ending: Ending;
};

/**
 * How the data is read after a round.
 *
 * - `read`: At the nodes that serve reads at that time.
 * - `each-leads`: Each node that has recovered is also made to lead, and is read.
 * - `each-leaves`: Each node is also cut off in turn, and the others must serve.
 */
export type Ending = 'read' | 'each-leads' | 'each-leaves';

/** When the trigger fires, the move is made on the nodes that have the role. */
export type RoundStep = {
  /** Seeds the step's random stream, which therefore draws the same values if earlier steps are dropped. */
  readonly stream: number;
  readonly trigger: Trigger;
  /** The time between the trigger and the move. */
  readonly delayMs: number;
  readonly role: Role;
  readonly move: Move;
  /** Its place in a steps file. Absent if it was drawn. */
  readonly source?: { readonly file: string; readonly line: number };
};

/** What a step waits for. If it does not come soon, the move is made anyway. `nth` counts from 1. */
export type Trigger =
  /** Only the step's delay. */
  | { readonly on: 'time' }
  /** The nodes that are not away acknowledge a new write. */
  | { readonly on: 'acknowledgement' }
  /** One of the nodes that are not away leads. No request is sent to find that out. */
  | { readonly on: 'leader' }
  | { readonly on: 'file'; readonly calls: readonly SiteCall[]; readonly nth: number }
  /** A line of a node's log. The rarer a line has been, the likelier it fires. */
  | { readonly on: 'line' }
  /** A node receives data from another. Simulator only. */
  | { readonly on: 'message'; readonly nth: number };

export type Role =
  | 'leader'
  | 'follower'
  | 'any'
  | 'all'
  /** A majority that does not include the leader. */
  | 'followers'
  /** The node at which the trigger fired. */
  | 'cause'
  /** The node of the step before. */
  | 'same'
  | 'longest-away'
  | 'last-returned'
  /** A broker or database that the nodes depend on. */
  | 'backend';

/** `by` is always the name of a nemesis. */
export type Move =
  /** With `othersReturn`, link faults end, and the nodes away longest return if more than a minority would be away. */
  | { readonly do: 'leave'; readonly by: string; readonly othersReturn: boolean }
  | { readonly do: 'return' }
  | { readonly do: 'restart'; readonly by: string }
  /** All nodes crash, and all but this one start again. */
  | { readonly do: 'restart-without'; readonly by: string }
  /** `deaf` drops what the node receives, `mute` what it sends, and `link` what it exchanges with one other node. */
  | { readonly do: 'cut'; readonly what: 'deaf' | 'mute' | 'link' }
  /** What the node receives is queued. When it returns, it gets that in slices, between reads. */
  | { readonly do: 'hold' }
  /** Its open connections stall, and new ones work. When it returns, the old messages arrive. */
  | { readonly do: 'stall' }
  /** Until all return, this share of the answers to clients is lost, and their connections break. */
  | { readonly do: 'lose-answers'; readonly share: number }
  /** All links are slow for the rest of the round. */
  | { readonly do: 'slow'; readonly byMs: number }
  /** Sends operations without waiting for their answers: any of the load, or reads of the newest write. */
  | { readonly do: 'send'; readonly what: 'requests' | 'reads'; readonly count: number }
  /** The background load ends. */
  | { readonly do: 'silence' }
  | { readonly do: 'hook'; readonly name: string }
  /** The load ends, and each optional operation and each hook is called until it succeeds. */
  | { readonly do: 'call-each' }
  /**
   * The node is asked to remove a follower from the group, or to take the removed one a stage further on its way back. With
   * `leader` it removes that. With `another` it removes a second node, even while the first change is under way.
   */
  | { readonly do: 'change-members'; readonly whom?: 'leader' | 'another' }
  /** A node that has not had its turn in this round is stopped gracefully, and starts again. */
  | { readonly do: 'roll' }
  /** The node's syncs do not end until it returns. */
  | { readonly do: 'hang-disk' }
  /** The nodes that are present get this many writes, as fast as they take them. The next step waits for that. */
  | { readonly do: 'flood'; readonly count: number }
  /** The node is stopped, and starts from the next release. With `back`, it returns to the old one. */
  | { readonly do: 'upgrade'; readonly back: boolean }
  /** The node is stopped, its files are damaged or erased, and it gets time to catch up. */
  | { readonly do: 'damage'; readonly by: string }
  /** A node is held before the least-tried of its file operations, or of these `sites`, crashed, and started again. */
  | { readonly do: 'crash-at-site'; readonly sites?: readonly string[] }
  /** One of the contract's own faults of this kind, which chooses its nodes. `choice` counts from 0. */
  | { readonly do: 'fault'; readonly kind: string; readonly choice: number };

/** The note that says what a step has done. Data: a sentence. */
export const stepNote = 'step';
