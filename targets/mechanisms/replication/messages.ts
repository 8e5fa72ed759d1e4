/** What the nodes say to each other, what clients ask, and what the log holds. */
import type { Json, Nanos, NodeId } from '../../../harness/core/model/types.ts';

/** A client's write. `session` and `number` make a repeated one recognisable. */
export type Command = {
  readonly action: 'write' | 'append';
  readonly key: string;
  readonly value: Json;
  readonly session: string;
  readonly number: number;
};

/** `command` is null in the entry with which a primary begins its epoch. */
export type Entry = { readonly epoch: number; readonly command: Command | null };

/** `seen`: the position of the newest write that this client knows of. */
export type Read = { readonly action: 'read'; readonly key: string; readonly seen: number };

export type Request = Read | Command;

export type Answer =
  | { readonly ok: true; readonly value: Json; readonly position: number }
  /** Nothing was done, and this node may know who does it. */
  | { readonly ok: false; readonly error: 'not-primary' | 'behind'; readonly primary: NodeId | null }
  /** Nothing was done yet. */
  | { readonly ok: false; readonly error: 'busy' }
  /** It is in the log of a primary that was deposed, or behind a later one of the same client. */
  | { readonly ok: false; readonly error: 'deposed' | 'outdated' };

/** A moment by the clock of one process: it means nothing to any other. */
export type Moment = { readonly life: number; readonly at: Nanos };

/** From the primary: entries behind position `after`, or none (a heartbeat). */
export type Ship = {
  readonly type: 'ship';
  readonly epoch: number;
  readonly after: number;
  readonly afterEpoch: number;
  readonly entries: readonly Entry[];
  /** How far the primary's log goes, and how much of it replicas may show. */
  readonly length: number;
  readonly visible: number;
  readonly sentAt: Nanos;
  /** When the replica had said what it has, the last time that this was enough. */
  readonly heard: Moment | null;
};

export type Shipped = {
  readonly type: 'shipped';
  readonly epoch: number;
  /** The logs agree up to `has`, which is on the disk; or they do not, and are to be compared from `has` on. */
  readonly matches: boolean;
  readonly has: number;
  readonly sentAt: Nanos;
  readonly said: Moment;
  readonly table: { readonly position: number; readonly checksum: number };
};

/** A `trial` changes nothing: whoever was cut off would else come back with an epoch that deposes a healthy primary. */
export type Stand = {
  readonly type: 'stand';
  readonly trial: boolean;
  readonly epoch: number;
  readonly length: number;
  readonly lastEpoch: number;
};

export type Vote = {
  readonly type: 'vote';
  readonly trial: boolean;
  readonly epoch: number;
  readonly granted: boolean;
};

/** From a node whose disk is empty: new, or robbed of all that it ever promised. */
export type Join = { readonly type: 'join'; readonly life: number };
export type Welcome = {
  readonly type: 'welcome';
  readonly life: number;
  readonly epoch: number;
  readonly length: number;
};

/** The replica's table is not what the log makes of it. */
export type Rebuild = { readonly type: 'rebuild' };

export type Message = Ship | Shipped | Stand | Vote | Join | Welcome | Rebuild;
