import { formatCount, formatDuration } from '../../harness/core/measure/format.ts';
import { isDisturbed } from '../../harness/core/measure/phases.ts';
import { milliseconds } from '../../harness/core/model/define.ts';
import type { History, Nanos, Operation } from '../../harness/core/model/types.ts';
import { type Anomaly, abstained, type Checker, invalid, valid } from '../../harness/core/model/verdict.ts';
import { longestStall } from '../lib/stalls.ts';
import { numberIn } from './fields.ts';

export interface DeadlockOptions {
  /** How long a wait cycle may last, in milliseconds. Default: 250. */
  readonly withinMs?: number;
}

const name = 'deadlock';

/** Further anomalies are only counted. */
const maxReported = 5;

interface Interval {
  readonly from: Nanos;
  readonly until: Nanos;
}

/** An interval in which a client waits for a lock, or certainly holds it. */
interface Claim extends Interval {
  readonly operation: Operation;
}

/** A path in the wait-for graph, with the interval in which all of its edges existed. */
interface WaitPath extends Interval {
  readonly waits: readonly Claim[];
  /** The earliest request for any of the locks on the path. */
  readonly firstRequestAt: Nanos;
}

/**
 * Checks that clients do not wait for each other's locks in a cycle. Reports `deadlock`.
 *
 * Locks are taken with `acquire` and freed with `release`, and each client runs one operation at a time. Short cycles
 * are allowed, because deadlock detection and lease expiry need time to break them. A cycle is ignored if a fault
 * occurred after its first request, because the service may have lost track of holders and waiters.
 */
export const deadlock = ({ withinMs = 250 }: DeadlockOptions = {}): Checker => ({
  name,
  check(history) {
    const requests = history.operations.filter(({ action }) => action === 'acquire');
    const waits = requests.map((operation): Claim => {
      const { calledAt: from, returnedAt: until = history.endedAt } = operation;
      return { operation, from, until };
    });
    const holds = requests.flatMap((operation) => holdOf(operation, history));
    if (holds.length === 0) return abstained(name, 'no lock was granted', ['deadlock']);
    const limit = milliseconds(withinMs) + longestStall(history);
    const cycles = waits
      .flatMap((wait) => {
        const { from, until } = wait;
        return [...cyclesFrom({ waits: [wait], firstRequestAt: from, from, until }, { waits, holds, limit })];
      })
      .filter(({ firstRequestAt: from, until }) => !isDisturbed(history, { from, to: until }, { besides: ['lull'] }));
    const text = `${formatCount(requests.length)} lock requests, ${formatCount(cycles.length)} wait cycles`;
    if (cycles.length === 0) return valid(name, text);
    const anomalies = cycles.slice(0, maxReported).map((cycle) => anomalyOf(cycle, limit));
    return invalid(name, anomalies, `${text}. ${anomalies[0]?.because}`);
  },
});

function holdOf(operation: Operation, { operations, endedAt }: History): readonly Claim[] {
  const { input, completion, process, key, calledAt, returnedAt: from } = operation;
  if (completion.type !== 'ok' || from === undefined) return [];
  const release = operations.find(
    (other) => other.action === 'release' && other.process === process && other.key === key && other.calledAt >= from,
  );
  const ttlMs = numberIn(completion.output, 'ttlMs') ?? (typeof input === 'number' ? input : Number.POSITIVE_INFINITY);
  const leaseEnds = calledAt + milliseconds(ttlMs + (numberIn(completion.output, 'waitedMs') ?? 0));
  return [{ operation, from, until: Math.min(release?.calledAt ?? endedAt, leaseEnds) }];
}

interface WaitGraph {
  readonly waits: readonly Claim[];
  readonly holds: readonly Claim[];
  readonly limit: Nanos;
}

/** The intersection of two intervals, if it is longer than `limit`. */
function overlapOf(a: Interval, b: Interval, limit: Nanos): Interval | undefined {
  const overlap = { from: Math.max(a.from, b.from), until: Math.min(a.until, b.until) };
  return overlap.until - overlap.from > limit ? overlap : undefined;
}

/** Extends a path to the holder of the awaited lock and to that holder's own waits, while all edges overlap in time. */
function* cyclesFrom(path: WaitPath, graph: WaitGraph): Iterable<WaitPath> {
  const first = path.waits[0] as Claim;
  const last = path.waits.at(-1) as Claim;
  for (const hold of graph.holds) {
    const { process, key, calledAt } = hold.operation;
    const held = overlapOf(path, hold, graph.limit);
    if (key !== last.operation.key || process === last.operation.process || held === undefined) continue;
    const extended = { ...path, ...held, firstRequestAt: Math.min(path.firstRequestAt, calledAt) };
    if (process === first.operation.process) yield extended;
    if (path.waits.some(({ operation }) => operation.process === process)) continue;
    for (const wait of graph.waits) {
      const { operation } = wait;
      // Report each cycle once, starting at its earliest request.
      if (operation.process !== process || operation.index < first.operation.index) continue;
      const overlap = overlapOf(extended, wait, graph.limit);
      if (overlap !== undefined) yield* cyclesFrom({ ...extended, ...overlap, waits: [...path.waits, wait] }, graph);
    }
  }
}

function anomalyOf({ waits, from, until }: WaitPath, limit: Nanos): Anomaly {
  const edges = waits.map(({ operation: { process, key } }, position) => {
    const holder = waits[(position + 1) % waits.length]?.operation.process;
    return `client ${process} waited for ${key} (held by client ${holder})`;
  });
  return {
    name: 'deadlock',
    because: `Deadlock: ${edges.join(' and ')} for ${formatDuration(until - from)} (limit: ${formatDuration(limit)}).`,
    operations: waits.map(({ operation }) => operation.index),
    keys: waits.flatMap(({ operation }) => operation.key ?? []),
    at: from,
  };
}
