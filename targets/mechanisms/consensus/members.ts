/**
 * Who belongs to the cluster (Raft thesis, chapter 4): configurations are entries of the log, and one is in force from the
 * moment at which it stands there, committed or not.
 *
 * An uncommitted one can be overwritten like any other entry, and then the one before is in force again;
 * so all are kept back to the one that a snapshot covers. Quorums are reckoned once for each, not for each message.
 */
import type { NodeId } from '../../../harness/core/model/types.ts';
import type { Entry } from './messages.ts';

export interface Configuration {
  /** Of its entry; 0 for the one with which the cluster began. */
  readonly index: number;
  readonly members: readonly NodeId[];
}

export interface Members {
  /** In force. */
  current: Configuration;
  /** Its members without this node. */
  peers: readonly NodeId[];
  /** More than half of its members. */
  majority: number;
  /** This node is one of them, so its vote and its log count. */
  counts: boolean;
  includes(node: NodeId): boolean;
  /** Takes note of an entry that was put at the end of the log. */
  note(entry: Entry): void;
  /** The log was cut before `from`. */
  cut(from: number): void;
  /** What was in force behind entry `index`. */
  at(index: number): Configuration;
  /** A snapshot covers the log up to `index`: what was in force before is of no use any more. */
  compact(index: number): void;
  /** The log begins anew behind a snapshot that was taken under this one. */
  reset(configuration: Configuration): void;
}

/**
 * @param entries the log behind the snapshot that was taken under `first`
 * @param short so many fewer than a majority are taken for one
 */
export function createMembers(self: NodeId, first: Configuration, entries: readonly Entry[], short = 0): Members {
  let all: Configuration[] = [];
  const members: Members = {
    current: first,
    peers: [],
    majority: 0,
    counts: false,
    includes: (node) => members.current.members.includes(node),
    note({ index, command }) {
      if (command?.op !== 'members') return;
      all.push({ index, members: command.members });
      reckon();
    },
    cut(from) {
      while (all.length > 1 && (all.at(-1) as Configuration).index >= from) all.pop();
      reckon();
    },
    at: (index) => all.findLast((configuration) => configuration.index <= index) ?? (all[0] as Configuration),
    compact(index) {
      all = all.slice(all.indexOf(members.at(index)));
    },
    reset(configuration) {
      all = [configuration];
      reckon();
    },
  };
  members.reset(first);
  for (const entry of entries) members.note(entry);
  return members;

  function reckon(): void {
    const current = all.at(-1) as Configuration;
    members.current = current;
    members.peers = current.members.filter((node) => node !== self);
    members.majority = Math.floor(current.members.length / 2) + 1 - short;
    members.counts = current.members.includes(self);
  }
}
