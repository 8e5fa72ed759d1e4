/** A round of the search as plain data, which a history stores. `workloads/search` draws and plays it. */
import type { SiteCall } from '../faults/crash-sites.ts';
import type { JsonObject } from '../model/types.ts';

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
  /** The group in which the role is looked for. Default: the first. */
  readonly group?: string;
  /** Takes the place of the role. Only a steps file has it. */
  readonly node?: string;
  readonly move: StoredMove;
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

/** The name of a move, and the fields that its file in `workloads/search/moves` declares. */
export type StoredMove = { readonly do: string } & JsonObject;

/** What shrinking may try in place of a move: one with fewer operations, and one that is easier to read. */
export interface SmallerMoves {
  cheaper(move: StoredMove): CheaperMove | undefined;
  plainer(move: StoredMove): StoredMove | undefined;
}

export interface CheaperMove {
  readonly move: StoredMove;
  /** How much simpler it makes a failure. Dropping one step counts as 1. */
  readonly gain: number;
}

/** The note that says what a step has done. Data: a `StepNote`. */
export const stepNote = 'step';

export type StepNote = {
  /** When the step began, if it is told only at its end. */
  readonly at?: number;
  /** A sentence for a person. */
  readonly text: string;
  /** The hook that it calls at once. */
  readonly hook?: string;
};

/** The note that begins an episode, which lasts until the next. Data: an `EpisodeStart`. */
export const episodeNote = 'episode';

/** The note that a node has started from another release. Data: a `ReleaseNote`. */
export const releaseNote = 'release';

export type ReleaseNote = { readonly node: string; readonly isNew: boolean };

/** The note that a node has got a new container. Data: `{ node, getsNewAddress }`. */
export const recreationNote = 'recreated';
