/**
 * The replicated log and what a node has promised of it, in one journal: entries are added, a part that no other node has is cut off,
 * and the epoch is never forgotten. Positions count from 1.
 */
import type { Disk } from '../../../harness/core/model/node.ts';
import type { Json } from '../../../harness/core/model/types.ts';
import { type Journal, openJournal } from '../parts/journal.ts';
import type { Entry } from './messages.ts';

export interface Pledge {
  readonly epoch: number;
  /** It belongs to the cluster: without it its disk was empty, and what it promised before is not known yet. */
  readonly belongs: boolean;
}

/** The how many-th write of a client, and where it stands. */
export type Written = { readonly number: number; readonly position: number };
export type Start = readonly [position: number, epoch: number];

type Record = { readonly entries: readonly Entry[] } | { readonly cut: number } | { readonly pledge: Pledge };

export interface Log {
  readonly length: number;
  /** Up to here it survives a power failure. */
  readonly durable: number;
  readonly pledge: Pledge;
  /** Where the entries of each epoch begin. */
  readonly starts: readonly Start[];
  /** Of the entry at this position; 0 before the first one. */
  epochAt(position: number): number;
  behind(position: number, count: number): readonly Entry[];
  /** The newest write of a client. */
  lastOf(session: string): Written | undefined;
  append(entries: readonly Entry[], durable: () => void): void;
  cut(length: number): void;
  promise(pledge: Pledge, durable: () => void): void;
}

export function openLog(disk: Disk, ready: () => void): Log {
  let entries: Entry[] = [];
  let starts: readonly Start[] = [];
  let pledge: Pledge = { epoch: 0, belongs: false };
  let durable = 0;
  /** Positions are given again behind a cut: what was said of the former entries says nothing of these. */
  let cuts = 0;
  let sessions = new Map<string, Written>();

  const add = (entry: Entry): void => {
    entries.push(entry);
    if (starts.at(-1)?.[1] !== entry.epoch) starts = [...starts, [entries.length, entry.epoch]];
    const { command } = entry;
    if (command !== null) sessions.set(command.session, { number: command.number, position: entries.length });
  };
  const cut = (length: number): void => {
    const kept = entries.slice(0, length);
    entries = [];
    starts = [];
    sessions = new Map();
    for (const entry of kept) add(entry);
    durable = Math.min(durable, length);
    cuts++;
  };

  const opened = openJournal(disk, 'log', () => {
    durable = entries.length;
    ready();
  });
  const journal: Journal = opened.journal;
  const write = (record: Record, done: () => void): void => journal.append(record as Json, done);
  for (const found of opened.records as readonly Json[]) {
    const record = found as unknown as Record;
    if ('entries' in record) for (const entry of record.entries) add(entry);
    else if ('cut' in record) cut(record.cut);
    else pledge = record.pledge;
  }

  return {
    get length() {
      return entries.length;
    },
    get durable() {
      return durable;
    },
    get pledge() {
      return pledge;
    },
    get starts() {
      return starts;
    },
    epochAt: (position) => entries[position - 1]?.epoch ?? 0,
    behind: (position, count) => entries.slice(position, position + count),
    lastOf: (session) => sessions.get(session),
    append(fresh, done) {
      for (const entry of fresh) add(entry);
      const [length, before] = [entries.length, cuts];
      write({ entries: fresh }, () => {
        if (before === cuts) durable = Math.max(durable, length);
        done();
      });
    },
    cut(length) {
      cut(length);
      write({ cut: length }, () => {});
    },
    promise(next, done) {
      pledge = next;
      write({ pledge: next }, done);
    },
  };
}
