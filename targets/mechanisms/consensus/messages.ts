/**
 * What the replicas say to each other, what clients ask, and what the log holds.
 *
 * Entries and commands are shared, frozen objects. A replica in the simulator holds the very object
 * that its leader sent, so nothing in this folder ever changes one.
 */
import type { Json, NodeId } from '../../../harness/core/model/types.ts';

/**
 * A change of the state machine. `session` and `seq` make a retry recognisable (Raft thesis, section 6.3). `begun`, 0 where it is
 * absent: the session was first used behind this entry.
 */
export type Command = {
  readonly key: string;
  readonly session: string;
  readonly seq: number;
  readonly begun?: number;
} & (
  | { readonly op: 'write'; readonly value: Json }
  | { readonly op: 'cas'; readonly expected: Json; readonly value: Json }
  | { readonly op: 'append'; readonly value: Json }
);

/** From this entry on these belong to the cluster; no command of a client's. */
export type Configure = { readonly op: 'members'; readonly members: readonly NodeId[] };

/** `command` is null in the entry with which a leader begins its term. */
export type Entry = { readonly index: number; readonly term: number; readonly command: Command | Configure | null };

/** An operator's wish: answered when it is committed, with the members, or when it is refused. */
export type Change = { readonly op: 'join' | 'leave'; readonly node: NodeId };

export type Request = { readonly op: 'read'; readonly key: string } | Command | Change;

/** What a client hears. Only `not-leader`, `overloaded`, `expired-session` and `no-change` say that nothing was, or will be, performed. */
export type Answer =
  | { readonly ok: true; readonly value: Json }
  | { readonly ok: false; readonly error: 'not-leader'; readonly leader: NodeId | null }
  | { readonly ok: false; readonly error: 'no-change'; readonly because: string }
  | { readonly ok: false; readonly error: 'overloaded' | 'lost-leadership' | 'stale-session' }
  /** The session may have been forgotten, so this was not performed. One that is new may say that it begins behind `index`. */
  | { readonly ok: false; readonly error: 'expired-session'; readonly index: number };

/** `round` counts the leader's heartbeat rounds: a follower echoes it, and that confirms reads (ReadIndex). */
export type Append = {
  readonly type: 'append';
  readonly term: number;
  readonly prev: number;
  readonly prevTerm: number;
  readonly entries: readonly Entry[];
  readonly commit: number;
  readonly round: number;
};

/** In the answer to a message of an earlier term: its sender may lead again by now, and has counted its rounds anew. */
export const noRound = -1;

export type AppendReply = { readonly type: 'append-reply'; readonly term: number; readonly round: number } & (
  | { readonly ok: true; readonly match: number }
  /** `hint` is where to go on from: the first entry of `hintTerm`, the term in conflict, or the end of a short log. */
  | { readonly ok: false; readonly prev: number; readonly hint: number; readonly hintTerm: number }
);

export type Vote = {
  readonly type: 'pre-vote' | 'vote';
  readonly term: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** The leader itself has asked for this election, so whoever hears it may vote all the same. */
  readonly transfer?: true;
};

/** To a follower that has the leader's whole log: stand for election at once. */
export type TakeOver = { readonly type: 'take-over'; readonly term: number };

export type VoteReply = {
  readonly type: 'pre-vote-reply' | 'vote-reply';
  readonly term: number;
  readonly granted: boolean;
};

export type SnapshotImage = {
  readonly index: number;
  readonly term: number;
  readonly data: MachineImage;
  /** Who belonged to the cluster at `index`; absent where those did with whom it began. */
  readonly members?: { readonly index: number; readonly members: readonly NodeId[] };
};

/** Ordered pairs, not objects: integer-like keys of an object would change their order. */
export type MachineImage = {
  readonly values: readonly (readonly [string, Json])[];
  /** Id, number and answer of the last command, and the entry that held it; in the order of those. */
  readonly sessions: readonly (readonly [string, number, Json, number])[];
  /** The last entry of any session that was forgotten. */
  readonly forgotten?: number;
  readonly digest: number;
};

/** The whole image in one message: the state of a run is a few kilobytes. */
export type Install = {
  readonly type: 'install';
  readonly term: number;
  readonly image: SnapshotImage;
  readonly round: number;
};

export type InstallReply = {
  readonly type: 'install-reply';
  readonly term: number;
  readonly match: number;
  readonly round: number;
};

export type Message = Append | AppendReply | Vote | VoteReply | TakeOver | Install | InstallReply;
