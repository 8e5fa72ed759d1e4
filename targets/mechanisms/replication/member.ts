/** One node's state, all of it in one place, and what primaries and replicas both do with it. */
import type { Environment } from '../../../harness/core/model/node.ts';
import type { Nanos, NodeId } from '../../../harness/core/model/types.ts';
import type { Log } from './log.ts';
import type { Answer, Message, Moment } from './messages.ts';
import type { Settings } from './settings.ts';
import type { Table } from './table.ts';

export interface Member {
  readonly environment: Environment;
  /** An operator may change them. */
  settings: Settings;
  readonly log: Log;
  readonly table: Table;
  /** Moments of an earlier process go by another clock. */
  readonly life: number;
  readonly others: readonly NodeId[];
  /** How long the log was when the process started; 0 once the table was made anew. */
  startedAt: number;
  /** Whom it follows; itself where it leads. */
  primary: NodeId | null;
  /** Up to here the log may be shown. */
  visible: number;
  /** When a primary was last heard, or promised a vote. */
  heardAt: Nanos;
  /** Everything that could be read anywhere at this moment is here. */
  freshAsOf: Nanos;
  campaign: Campaign | undefined;
  reign: Reign | undefined;
  /** What the others have said since this node found its disk empty. */
  readonly welcomes: Map<NodeId, { readonly epoch: number; readonly length: number }>;
}

export interface Campaign {
  readonly trial: boolean;
  readonly epoch: number;
  readonly at: Nanos;
  readonly votes: Set<NodeId>;
}

export interface Reign {
  /** The position with which it begins. */
  readonly first: number;
  readonly progress: ReadonlyMap<NodeId, Progress>;
  /** Clients that wait until the log may be shown up to there. */
  waiting: { readonly position: number; readonly reply: (answer: Answer) => void }[];
}

export interface Progress {
  /** What the replica has on its disk, and what it was sent. */
  has: number;
  sent: number;
  /** When it heard this primary for the last time, as far as it has said so. */
  heardAt: Nanos;
  /** When it was last told that it may answer reads, and what tells it so. */
  readsSince: Nanos;
  said: Moment | null;
  /** Its process, as far as it has answered. */
  life: number | undefined;
}

export const send = ({ environment }: Member, to: NodeId, message: Message): void =>
  environment.network.send(to, message);

export const leaseOf = ({ settings }: Member): Nanos => settings.leaseMs * 1e6;

export const majorityOf = ({ others }: Member): number => Math.floor((others.length + 1) / 2) + 1;

/** So many entries are noted as performed before they are, where the position is not exact. */
const inFlight = 8;

/** Performs what may be shown and is not in the table yet. */
export function perform(member: Member, inOrder = member.settings.inOrder): void {
  const { log, table, settings, environment } = member;
  const entries = log.behind(table.position, member.visible - table.position);
  const isMixed = !inOrder && member.reign === undefined;
  for (const entry of isMixed ? environment.random.shuffle(entries) : entries) {
    const left = member.startedAt - table.position;
    const isSkipped = !settings.exactPosition && left > 0 && left <= inFlight;
    table.perform(isSkipped ? { epoch: entry.epoch, command: null } : entry);
  }
}

/** Makes the table anew from the log. */
export function rebuild(member: Member): void {
  member.startedAt = 0;
  member.table.clear();
  perform(member, true);
}
