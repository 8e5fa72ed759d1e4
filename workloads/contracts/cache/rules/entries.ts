/** Finds the times in which a cache certainly had a value of a key. */

import { wasServed } from '#harness/core/measure/stub-traffic';
import type { History, Nanos, NodeId, Operation } from '#harness/core/model/types';
import { groupBy } from '#harness/core/util/groups';
import { lastWhile } from '#harness/core/util/sorted';
import type { Given } from '../../parts/definition.ts';
import { endOf, isOk } from '../../parts/history.ts';
import { never, overlapCounter, spanOf } from '../../parts/intervals.ts';
import type { Promises } from '../options.ts';
import type { Load, Timeline } from './timeline.ts';
import { hasFailed, slackAt, timelinesOf } from './timeline.ts';

export interface Entry {
  readonly node: NodeId;
  /** The read or write that brought it. */
  readonly source: Operation | undefined;
  /** The earliest time from which its age can count. */
  readonly bornAt: Nanos;
  /** It was in the cache by then. */
  readonly filledAt: Nanos;
  /** From then on, a write, a removal or a full cache may have dropped it. */
  readonly safeUntil: Nanos;
}

/** Gives the newest entry that a node had at a time. */
export type EntryAt = (node: NodeId, time: Nanos) => Entry | undefined;

export function entriesOf(history: History, { promises, has }: Given<Promises>): (readonly [Timeline, EntryAt])[] {
  const fullAt = mayBeFullAt(history, promises);
  const { invalidatesWithin = 0, keepsFor = 0, keepsWrites, keepsNotFound, extendsOnRead } = promises;
  return timelinesOf(history, promises).map((timeline) => {
    // "Not found" is often not cached.
    const storedAt = has('write') ? (timeline.writes.find(isOk)?.returnedAt ?? never) : -never;
    const loaded = firstLoadsOf(timeline)
      .filter((load) => keepsNotFound || (wasServed(load) && load.startedAt >= storedAt))
      .filter((load) => !mayBeDiscarded(load, timeline, promises))
      .map(({ from, read, missedAt, settledAt }) => ({
        node: from,
        source: read,
        bornAt: missedAt,
        filledAt: settledAt,
        safeUntil: timeline.nextChange(missedAt - invalidatesWithin),
      }));
    const entries = [...loaded, ...(keepsWrites ? writtenEntries(history, timeline) : [])].map((entry) => ({
      ...entry,
      safeUntil: Math.min(entry.safeUntil, fullAt),
    }));
    return [timeline, finderOf(extendsOnRead ? withExtensions(history, timeline, entries, keepsFor) : entries)];
  });
}

function finderOf(entries: readonly Entry[]): EntryAt {
  const byNode = groupBy(
    entries.toSorted((a, b) => a.filledAt - b.filledAt),
    ({ node }) => node,
  );
  return (node, time) => lastWhile(byNode.get(node) ?? [], ({ filledAt }) => filledAt <= time);
}

export const isFresh = (entry: Entry | undefined, time: Nanos, keepsFor: Nanos): entry is Entry =>
  entry !== undefined && time < Math.min(entry.safeUntil, entry.bornAt + keepsFor);

/** Adds an entry for each read that had to be a hit. */
function withExtensions(history: History, { reads }: Timeline, entries: readonly Entry[], keepsFor: Nanos): Entry[] {
  const entryAt = finderOf(entries);
  const extended = new Map<NodeId, Entry>();
  const extensions = reads.filter(isOk).flatMap((read) => {
    const { node, calledAt } = read;
    const hit = [entryAt(node, calledAt), extended.get(node)].find((entry) => isFresh(entry, endOf(read), keepsFor));
    if (hit === undefined) return [];
    const entry = { ...hit, bornAt: calledAt - slackAt(history, calledAt), filledAt: endOf(read) };
    extended.set(node, entry);
    return entry;
  });
  return [...entries, ...extensions];
}

/** Of loads that overlap, only the first certainly starts a lifetime, and only if they all succeed: they may be parts of one value. */
function firstLoadsOf({ loads }: Timeline): Load[] {
  const groups: [Load, ...Load[]][] = [];
  let busyUntil = -never;
  for (const load of loads) {
    if (load.missedAt < busyUntil) groups.at(-1)?.push(load);
    else groups.push([load]);
    busyUntil = Math.max(busyUntil, load.settledAt);
  }
  const succeeded = (load: Load): boolean => !hasFailed(load) && (load.read === undefined || isOk(load.read));
  return groups.filter((group) => group.every(succeeded)).map(([first]) => first);
}

/** A refresh in the background may only replace the old value, as in Caffeine. It is then lost if that has expired meanwhile. */
function mayBeDiscarded(
  load: Load,
  { loads }: Timeline,
  { keepsFor = 0, staleWhileRevalidate = 0 }: Promises,
): boolean {
  if (load.read === undefined || endOf(load.read) >= load.endedAt) return false;
  const previous = lastWhile(loads, ({ startedAt }) => startedAt < load.startedAt);
  if (previous === undefined || hasFailed(previous)) return true;
  return load.settledAt > previous.missedAt + keepsFor + staleWhileRevalidate;
}

function writtenEntries(history: History, { writes, changes, nextChange, loadingUntil }: Timeline): Entry[] {
  const changesDuring = overlapCounter(changes.map(spanOf));
  const isAlone = (write: Operation): boolean =>
    changesDuring(spanOf(write)) === 1 && loadingUntil(endOf(write)) < write.calledAt;
  return writes
    .filter((write) => isOk(write) && isAlone(write))
    .map((write) => ({
      node: write.node,
      source: write,
      bornAt: write.calledAt - slackAt(history, write.calledAt),
      filledAt: endOf(write),
      safeUntil: nextChange(endOf(write)),
    }));
}

/** What is taken to fit if the config does not say. */
const defaultCapacity = 400;

/** A cache with shards or generations evicts before it is full, so half of its capacity is safe. */
export function mayBeFullAt({ operations }: History, { capacity = defaultCapacity }: Promises): Nanos {
  const keys = new Set<string | undefined>();
  for (const { key, calledAt } of operations) {
    keys.add(key);
    if (keys.size > capacity / 2) return calledAt;
  }
  return never;
}
