/** Divides a history into the requests that count towards one limit. */

import { sumBy } from 'es-toolkit';
import { isRejected } from '#checkers/traffic/admission';
import { hasErrorKind } from '#harness/core/measure/outcomes';
import type { Interval } from '#harness/core/measure/phases';
import type { History, Nanos, NodeId, Operation } from '#harness/core/model/types';
import { groupBy } from '#harness/core/util/groups';
import { countWhile, largestSoFar } from '#harness/core/util/sorted';
import type { Given } from '../../parts/definition.ts';
import { endOf, injected, isOk } from '../../parts/history.ts';
import { mayBeCanceled } from '../../parts/sequences/cancellation.ts';
import type { Promises } from '../options.ts';

/** The limiter decided it at some time in this interval. */
export interface Request extends Interval {
  readonly index: number;
  readonly node: NodeId;
  readonly cost: number;
  readonly outcome: 'admitted' | 'rejected' | 'unknown';
  /** The answer of `remaining`, which costs nothing. */
  readonly remaining?: number;
}

export interface Counter {
  /** Follows "a request" in a sentence. */
  readonly owner: string;
  /** In the order of their calls. */
  readonly requests: readonly Request[];
}

export const isAdmitted = (operation: Operation): boolean =>
  isOk(operation) && (operation.action === 'request' || operation.action === 'consume');

export const ownerOf = ({ key, node }: Operation, { scope, shared }: Promises): string =>
  `${scope === 'user' ? ` of ${key}` : ''}${shared === false ? ` at ${node}` : ''}`;

export const decidedBy = ({ completion, returnedAt }: Operation): Nanos =>
  completion.type === 'info' || returnedAt === undefined ? Number.POSITIVE_INFINITY : returnedAt;

export function countersOf(history: History, given: Given<Promises>): Counter[] {
  const { promises, timeout } = given;
  const pauses = mayFailOpen(history, given) ? injected(history, 'pause') : [];
  // After a pause, a limiter may take its store to have timed out, and fail open.
  const wasPaused = ({ node, from, to }: Request): boolean =>
    pauses.some((pause) => pause.nodes.includes(node) && from <= pause.until && pause.from <= to);
  return [...groupBy(history.operations, (operation) => ownerOf(operation, promises))].flatMap(([owner, own]) =>
    betweenResets(own, timeout).map((requests) => ({
      owner,
      requests: requests.map((one) => (wasPaused(one) ? undecided(one) : one)),
    })),
  );
}

/** That takes a store. A simulated node is one process, but a container may have its store inside. */
function mayFailOpen({ header }: History, { promises, service }: Given<Promises>): boolean {
  if (promises.failsClosed) return false;
  return (
    header.world !== 'sim' || header.nodes.length > 1 || service.stubs.length > 0 || service.hasHelpers?.() === true
  );
}

const undecided = ({ remaining: _, ...request }: Request): Request => ({ ...request, outcome: 'unknown' });

/** Each `reset` starts a new counter. A request that overlaps with it may belong to either. */
function betweenResets(operations: readonly Operation[], timeout: Nanos): Request[][] {
  const counters: Request[][] = [];
  let current: Request[] = [];
  let resetUntil = Number.NEGATIVE_INFINITY;
  for (const operation of operations) {
    if (operation.action !== 'reset') {
      const request = requestOf(operation, timeout);
      current.push(request.from <= resetUntil ? undecided(request) : request);
    } else if (operation.completion.type !== 'fail') {
      const isOpen = ({ to }: Request): boolean => to >= operation.calledAt;
      counters.push(current.map((request) => (isOpen(request) ? undecided(request) : request)));
      current = current.filter(isOpen).map(undecided);
      resetUntil = Math.max(resetUntil, decidedBy(operation));
    }
  }
  return [...counters, current].filter(({ length }) => length > 0);
}

function requestOf(operation: Operation, timeout: Nanos): Request {
  const { index, node, action, input, calledAt: from, completion } = operation;
  const cost = action === 'consume' ? Number(input) : 1;
  const request: Request = { index, node, from, to: decidedBy(operation), cost, outcome: 'unknown' };
  if (action === 'remaining') {
    return { ...request, cost: 0, ...(completion.type === 'ok' && { remaining: Number(completion.output) }) };
  }
  if (isAdmitted(operation)) return { ...request, outcome: 'admitted' };
  // The limiter may go on with a canceled request, for as long as it may take for any other.
  if (mayBeCanceled(operation) && !hasErrorKind(completion, 'timeout'))
    return { ...request, to: endOf(operation) + timeout };
  return isRejected(operation) ? { ...request, outcome: 'rejected' } : request;
}

export const costOf = (requests: readonly Request[]): number => sumBy(requests, ({ cost }) => cost);

/** Returns a function that gives the cost of the requests that had begun, or ended, before a time. */
export function costBefore(requests: readonly Request[], edge: keyof Interval): (time: Nanos) => number {
  const sorted = requests.filter((request) => Number.isFinite(request[edge])).sort((a, b) => a[edge] - b[edge]);
  const sums = [0];
  for (const { cost } of sorted) sums.push((sums.at(-1) as number) + cost);
  return (time) => sums[countWhile(sorted, (request) => request[edge] < time)] as number;
}

/** Returns a function that gives, among the times up to a limit, the one with the highest score. */
export function bestTime(times: readonly Nanos[], score: (time: Nanos) => number): (upTo: Nanos) => Nanos | undefined {
  const sorted = times.filter(Number.isFinite).sort((a, b) => a - b);
  const bestSoFar = largestSoFar(sorted, score);
  return (upTo) => bestSoFar[countWhile(sorted, (time) => time <= upTo) - 1];
}
