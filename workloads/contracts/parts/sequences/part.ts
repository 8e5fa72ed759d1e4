/** Separates the part of a history that belongs to one sequence. Operations keep their `index`. */
import type { StubArrival } from '#harness/core/measure/stub-traffic';
import { stubNotes } from '#harness/core/model/stack/stub';
import type { Fault, History, Nanos, NodeEvent, Operation } from '#harness/core/model/types';
import { countWhile } from '#harness/core/util/sorted';
import { namesIn } from '../dependency/keys.ts';
import { remembered } from '../remembered.ts';
import { busy, isHostStall, stallReach } from '../time/busy-host.ts';

export type Part = {
  readonly from: Nanos;
  readonly to: Nanos;
  /** Absent if no other sequence could run beside it, so that everything in that time is its own. */
  readonly keys?: readonly string[];
};

export function only(history: History, part: Part): History {
  const { operations, faults, traffic } = contentOf(history, part);
  const own = new Set(traffic);
  const isNear = ({ at }: NodeEvent): boolean => part.from - stallReach <= at && at <= part.to + stallReach;
  const around = between(history.events, ({ at }) => at, part.from - busy.reach, part.to + busy.reach);
  const events = around.filter((event) => (isTraffic(event) ? own.has(event) : isNear(event) || isHostStall(event)));
  return { ...history, operations, faults, events, endedAt: part.to };
}

/** The history up to a time at which no sequence was being played. */
const upTo = (history: History, time: Nanos): History => ({
  ...history,
  operations: history.operations.filter(({ calledAt }) => calledAt <= time),
  faults: history.faults.filter(({ from }) => from <= time),
  events: history.events.filter(({ at }) => at <= time),
  endedAt: time,
});

export function without(history: History, parts: readonly Part[]): History {
  if (parts.length === 0) return history;
  const removed = new Set<unknown>(parts.flatMap((part) => Object.values(contentOf(history, part)).flat()));
  const removedRequests = new Set(history.events.filter((event) => removed.has(event)).map(requestIdOf));
  return {
    ...history,
    operations: history.operations.filter((operation) => !removed.has(operation)),
    faults: history.faults.filter((fault) => !removed.has(fault)),
    events: history.events.filter((event) => !(isTraffic(event) && removedRequests.has(requestIdOf(event)))),
  };
}

interface Content {
  readonly operations: readonly Operation[];
  readonly faults: readonly Fault[];
  /** The starts and ends of the requests to stubs. */
  readonly traffic: readonly NodeEvent[];
}

function contentOf(history: History, { from, to, keys }: Part): Content {
  const ownKeys = new Set(keys);
  const isOwn = (text = ''): boolean => keys === undefined || namesIn('key', text).some((key) => ownKeys.has(key));
  const affects = ({ nemesis, options }: Fault): boolean => nemesis === 'pause' || isOwn(String(options.contains));
  const traffic = between(history.events, ({ at }) => at, from, to).filter(isTraffic);
  const arrivals = traffic.filter(({ name }) => name === stubNotes.start).map(({ data }) => data as StubArrival);
  const requests = new Set(arrivals.filter(({ path, text }) => isOwn(`${path} ${text}`)).map(({ id }) => id));
  return {
    operations: between(history.operations, ({ calledAt }) => calledAt, from, to).filter(({ key }) => isOwn(key)),
    faults: history.faults.filter((one) => from <= one.from && one.from <= to && affects(one)),
    traffic: traffic.filter((event) => requests.has(requestIdOf(event))),
  };
}

const isTraffic = ({ name }: NodeEvent): boolean => name === stubNotes.start || name === stubNotes.end;
const requestIdOf = ({ data }: NodeEvent): string => (data as StubArrival).id;

function between<Item>(sorted: readonly Item[], timeOf: (item: Item) => Nanos, from: Nanos, to: Nanos): Item[] {
  const first = countWhile(sorted, (item) => timeOf(item) < from);
  const end = countWhile(sorted, (item) => timeOf(item) <= to);
  return sorted.slice(first, end);
}

/** From here on, processes are paused. No promised time holds then. */
export const pausesNote = 'sequences-with-pauses';

/** Returns the part of a history before the pauses begin, or the history itself if it has none. */
export const partBeforePauses = remembered((history: History): History => {
  const start = history.events.find(({ name }) => name === pausesNote);
  return start === undefined ? history : upTo(history, start.at);
});
