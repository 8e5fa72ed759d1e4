/**
 * What a replica must not forget: term, vote and log, in segments that are only ever written at the end.
 *
 * Nothing is overwritten, but by the same when a process starts. An entry with an index that is already there supersedes it and all behind
 * it, so a torn write can only hurt what nobody was promised. A segment begins with a record that carries the hard
 * state, which is why whole segments can be deleted once a snapshot covers them.
 */
import type { Disk } from '../../../harness/core/model/node.ts';
import type { Json, NodeId } from '../../../harness/core/model/types.ts';
import { type Body, encodeJson, headerBytes, link, put, unframe } from '../parts/records.ts';
import type { Command, Entry } from './messages.ts';

export interface Storage {
  /** Of all segments together. */
  readonly bytes: number;
  /** The log up to here survives a power failure. */
  readonly durableIndex: number;
  saveHardState(term: number, vote: NodeId | null): void;
  /** Adds entries with consecutive indices; the first one may supersede older ones. */
  append(entries: readonly Entry[]): void;
  /** Runs `action` when all that was written so far is on the disk: at once where it already is. */
  whenDurable(action: () => void): void;
  /** Begins a new segment. `restart`: the log begins anew behind `base`, and no earlier segment counts. */
  roll(base: number, baseTerm: number, restart: boolean): void;
  /** Deletes the segments before the current one that hold nothing beyond `index`, once the current one is durable. */
  discard(index: number): void;
}

export interface StorageOptions {
  readonly disk: Disk;
  /** What the snapshot on the disk covers. */
  readonly snapshotIndex: number;
  /** False: entries are acknowledged as they are written, and reach the disk whenever the next vote does. */
  readonly syncEntries: boolean;
  /** False: term and vote are not written. */
  readonly keepHardState: boolean;
  /** Runs after each sync. */
  readonly onDurable: () => void;
}

/** What the segments held. */
export interface Recovered {
  readonly term: number;
  readonly vote: NodeId | null;
  readonly base: number;
  readonly baseTerm: number;
  readonly entries: Entry[];
  /** Where a torn tail was cut off. */
  readonly torn?: { readonly file: string; readonly at: number; readonly bytes: number };
}

interface Segment {
  readonly file: string;
  /** Highest index ever written in it. */
  max: number;
  bytes: number;
  /** It was written to since it was last synced. */
  dirty: boolean;
}

export function openStorage(options: StorageOptions): { readonly storage: Storage; readonly recovered: Recovered } {
  const { disk, snapshotIndex, syncEntries, keepHardState, onDurable } = options;
  const { segments, chain: recoveredChain, recovered } = recover(disk, snapshotIndex);
  let { term, vote } = recovered;
  let chain = recoveredChain;
  let last = recovered.base + recovered.entries.length;
  let written = 0;
  let durable = 0;
  /** A sync is under way, and what it will have made durable. */
  let underway = false;
  let underwayWrite = 0;
  let underwayIndex = 0;
  let directoryDirty = false;
  /** In the order of their writes. */
  let waiting: Waiter[] = [];
  /** How many parts of the sync under way are not done. */
  let left = 0;

  /** Fields and not getters: they are read at every message. */
  const storage = {
    bytes: segments.reduce((sum, segment) => sum + segment.bytes, 0),
    durableIndex: 0,
    saveHardState,
    append,
    whenDurable,
    roll,
    discard,
  };

  const current = (): Segment => segments[segments.length - 1] as Segment;
  const write = (body: Body): void => {
    chain = link(chain, body.checksum);
    const bytes = draftOf(headerBytes + body.bytes.length);
    put(bytes, 0, body, chain);
    disk.append(current().file, bytes);
    current().bytes += bytes.length;
    storage.bytes += bytes.length;
  };
  const promise = (): void => {
    written++;
    current().dirty = true;
    flush();
  };
  const begin = (base: number, baseTerm: number, restart: boolean): void => {
    const number = segments.length === 0 ? 1 : numberOf(current().file) + 1;
    segments.push({ file: `${prefix}${String(number).padStart(8, '0')}`, max: 0, bytes: 0, dirty: true });
    chain = 0;
    write(encodeJson(['start', base, baseTerm, term, vote, restart]));
    directoryDirty = true;
  };

  // What a killed process wrote is here although perhaps never synced: it counts for nothing until it is.
  if (segments.length === 0) begin(recovered.base, recovered.baseTerm, true);
  directoryDirty = true;
  promise();
  return { storage, recovered };

  function saveHardState(newTerm: number, newVote: NodeId | null): void {
    if (!keepHardState) return;
    term = newTerm;
    vote = newVote;
    write(encodeJson(['hard', term, vote]));
    promise();
  }

  function append(entries: readonly Entry[]): void {
    const first = entries[0];
    if (first === undefined) return;
    storage.durableIndex = Math.min(storage.durableIndex, first.index - 1);
    underwayIndex = Math.min(underwayIndex, first.index - 1);
    for (const entry of entries) write(bodyOf(entry));
    last = first.index + entries.length - 1;
    current().max = Math.max(current().max, last);
    if (syncEntries) promise();
    else storage.durableIndex = last;
  }

  function whenDurable(action: () => void): void {
    if (durable === written) action();
    else waiting.push({ write: written, action });
  }

  function roll(base: number, baseTerm: number, restart: boolean): void {
    if (restart) {
      for (const segment of segments) segment.max = 0;
      last = base;
      storage.durableIndex = base;
      underwayIndex = base;
    }
    current().dirty = true;
    begin(base, baseTerm, restart);
    promise();
  }

  function discard(index: number): void {
    // Only what lies before the segment that begins the log from now on, and only when that one is safe on the disk.
    const keep = current();
    whenDurable(() => {
      while (segments[0] !== keep && (segments[0] as Segment).max <= index) {
        const { file, bytes } = segments.shift() as Segment;
        disk.remove(file);
        directoryDirty = true;
        storage.bytes -= bytes;
      }
    });
  }

  /** Group commit: what is written while one sync is under way shares the next one. */
  function flush(): void {
    if (underway || durable === written) return;
    underway = true;
    underwayWrite = written;
    underwayIndex = last;
    left = directoryDirty ? 1 : 0;
    for (const segment of segments) {
      if (!segment.dirty) continue;
      segment.dirty = false;
      left++;
      disk.sync(segment.file, synced);
    }
    if (directoryDirty) disk.syncDirectory(synced);
    directoryDirty = false;
  }

  function synced(error?: Error): void {
    // After a failed sync nobody knows what is on the disk: dying is the only honest answer.
    if (error !== undefined) throw error;
    if (--left === 0) finish();
  }

  function finish(): void {
    durable = underwayWrite;
    storage.durableIndex = Math.max(storage.durableIndex, underwayIndex);
    underway = false;
    if (waiting.length > 0) tellWaiting();
    onDurable();
    flush();
  }

  function tellWaiting(): void {
    const due = waiting;
    const all = (due[due.length - 1] as Waiter).write <= durable;
    waiting = all ? [] : due.splice(due.findIndex(({ write }) => write > durable));
    for (const { action } of due) action();
  }
}

const prefix = 'log-';

interface Waiter {
  readonly write: number;
  readonly action: () => void;
}

/** An entry is written by every replica, and in the simulator all of them hold the same object, at about the same time. */
const lately: { readonly entry: Entry; readonly body: Body }[] = [];
const latelyKept = 256;

function bodyOf(entry: Entry): Body {
  const known = lately[entry.index % latelyKept];
  if (known?.entry === entry) return known.body;
  const body = encodeJson(['entry', entry.index, entry.term, entry.command]);
  lately[entry.index % latelyKept] = { entry, body };
  return body;
}

/** Disks copy what they are given, so one draft serves all writes; a view of it is made once for each length. */
const draft = new Uint8Array(4096);
const drafts: Uint8Array[] = [];

function draftOf(length: number): Uint8Array {
  if (length > draft.length) return new Uint8Array(length);
  const known = drafts[length];
  if (known !== undefined) return known;
  const view = draft.subarray(0, length);
  drafts[length] = view;
  return view;
}

type StartRecord = readonly [
  'start',
  base: number,
  baseTerm: number,
  term: number,
  vote: NodeId | null,
  restart: boolean,
];

const numberOf = (file: string): number => Number(file.slice(prefix.length));

function recover(disk: Disk, snapshotIndex: number): { segments: Segment[]; chain: number; recovered: Recovered } {
  const segments: Segment[] = [];
  let term = 0;
  let vote: NodeId | null = null;
  let base = 0;
  let baseTerm = 0;
  let entries: Entry[] = [];
  let chain = 0;
  let torn: Recovered['torn'];
  for (const file of disk.list()) {
    if (!file.startsWith(prefix)) continue;
    const bytes = disk.read(file) ?? new Uint8Array();
    const valid = unframe(bytes, 0);
    const start = valid.records[0] as StartRecord | undefined;
    const joins = start !== undefined && segments.length > 0 && follows(start);
    const anew = start !== undefined && (segments.length === 0 || start[5] || (!joins && start[1] <= snapshotIndex));
    if (start === undefined || torn !== undefined || !(joins || anew)) {
      // It was begun, but what lies before it was never safe: so nobody was promised anything that is in it.
      disk.remove(file);
      torn ??= { file, at: 0, bytes: bytes.length };
      continue;
    }
    if (anew) {
      // Earlier ones are left-overs that a snapshot covers. They stay until the next one: this one may not be safe yet.
      for (const segment of segments) segment.max = 0;
      [, base, baseTerm] = start;
      entries = [];
    }
    [, , , term, vote] = start;
    const segment = { file, max: 0, bytes: valid.length, dirty: true };
    for (const record of valid.records.slice(1)) replay(record as readonly Json[], segment);
    if (valid.length < bytes.length) {
      disk.truncate(file, valid.length);
      torn = { file, at: valid.length, bytes: bytes.length - valid.length };
    }
    // After a failed sync of the process before, what it wrote is read and yet never reaches the disk: only what is written again
    // does.
    disk.write(file, 0, bytes.subarray(0, valid.length));
    chain = valid.chain;
    segments.push(segment);
  }
  return {
    segments,
    chain,
    recovered: { term, vote, base, baseTerm, entries, ...(torn === undefined ? {} : { torn }) },
  };

  /** A torn tail may end between two records and look whole: the next segment knows where the log ended. */
  function follows([, startBase, startTerm]: StartRecord): boolean {
    return base + entries.length === startBase && (entries[entries.length - 1]?.term ?? baseTerm) === startTerm;
  }

  function replay(record: readonly Json[], segment: Segment): void {
    if (record[0] === 'hard') {
      [, term, vote] = record as readonly [string, number, NodeId | null];
      return;
    }
    const [, index, entryTerm, command] = record as readonly [string, number, number, Command | null];
    const position = index - base - 1;
    if (position > entries.length)
      throw new Error(`${segment.file} is damaged: entry ${index} follows entry ${base + entries.length}`);
    if (position < 0) {
      // Only a replica that was made to forget committed entries (a flawed variant) writes below its base.
      base = index - 1;
    }
    entries.length = Math.max(0, position);
    entries.push({ index, term: entryTerm, command });
    segment.max = Math.max(segment.max, index);
  }
}
