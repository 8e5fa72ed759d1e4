/** Accounts for every recorded call: it has points, or there is a reason why it has none. */

import { isCacheFill, isOpaque, isWrite } from '#harness/core/calls/effects';
import { formatCount } from '#harness/core/measure/format';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { Call, Nanos, Operation } from '#harness/core/model/types';
import { groupsOf } from '#harness/core/util/groups';
import { memoized } from '#harness/core/util/memoized';
import { linkOf, type OwnCall, signatureOf, startOf } from '../calls/traffic.ts';
import type { Executor } from '../execute/executor.ts';
import type { CrashPoint } from '../plan/crash-points.ts';

/** Why a call has no point, and what that does to a pass. */
const reasons = {
  irregular: ['inconclusive', 'too few requests caused it (choose inputs that do so more often)'],
  indistinct: ['inconclusive', "the action's calls look like the background traffic (turn that off, or TLS)"],
  ambiguous: ['partial', "it is background traffic, which may hide the action's calls"],
  repeat: ['partial', 'only repeated requests caused it'],
  unrelated: ['partial', 'no request is known to have caused it'],
  unexplored: ['partial', 'its action was not explored'],
  setup: ['none', 'only a first request caused it'],
  harmless: ['none', 'it is rare and writes nothing, or only to a cache'],
  recovery: ['none', 'it came only after faults'],
} as const;

type Reason = keyof typeof reasons;

export interface Omission {
  /** Such as `api → redis: LPUSH`. */
  readonly call: string;
  readonly reason: Reason;
  readonly count: number;
}

/** `recorded` is the sum of the four other counts. */
export interface Coverage {
  readonly recorded: number;
  readonly withPoints: number;
  readonly background: number;
  /** The calls that the invariants' reads caused. */
  readonly reads: number;
  readonly leftOut: number;
  readonly omissions: readonly Omission[];
}

/** A call that is not background traffic and has no point. */
export interface Leftover {
  readonly call: OwnCall;
  /** The last request before it. */
  readonly request: Operation;
  readonly reason: Reason;
}

export const effectOf = ({ reason }: Omission): (typeof reasons)[Reason][0] => reasons[reason][0];

/** One sentence for each reason. */
export const describeOmissions = (omissions: readonly Omission[]): readonly string[] =>
  Object.entries(reasons).flatMap(([name, [, because]]) => {
    const calls = [...new Set(omissions.filter(({ reason }) => reason === name).map(({ call }) => call))];
    const more = calls.length > maxListed ? `; and ${formatCount(calls.length - maxListed)} more` : '';
    return calls.length === 0 ? [] : `Not tried, because ${because}: ${calls.slice(0, maxListed).join('; ')}${more}`;
  });

const maxListed = 6;
/** After such a pause, connections and tokens may have expired, so the next request is a first one again. */
const longPause = seconds(10);

/** @param explored the actions whose calls were sampled */
export async function coverageOf(
  executor: Executor,
  points: readonly CrashPoint[],
  explored: readonly string[],
): Promise<Coverage & { readonly leftovers: readonly Leftover[] }> {
  const all = await executor.recorded();
  const calls = executor.withoutReads(all);
  const own = executor.ownAmong(calls);
  const ids = new Set(own.map(({ id }) => id));
  const background = calls.filter(({ id }) => !ids.has(id));
  const leftovers = leftoversOf(executor, own, points, explored);
  const hidden = hiddenIn(background, executor, own);
  const omitted = [...leftovers, ...hidden].map(({ call, reason }) => ({
    call: `${linkOf(call)}: ${call.label}`,
    reason,
  }));
  return {
    recorded: all.length,
    withPoints: own.length - leftovers.length,
    background: background.length - hidden.length,
    reads: all.length - calls.length,
    leftOut: omitted.length,
    omissions: groupsOf(omitted, ({ call, reason }) => reason + call).map((same) => ({
      ...same[0],
      count: same.length,
    })),
    leftovers,
  };
}

function leftoversOf(
  executor: Executor,
  own: readonly OwnCall[],
  points: readonly CrashPoint[],
  explored: readonly string[],
): readonly Leftover[] {
  const requests = executor.requests();
  const requestOf = memoized(
    (call: OwnCall) => requests.findLast(({ calledAt }) => calledAt <= startOf(call)) as Operation,
  );
  // A Redis client sends a script's text once, and its hash from then on.
  const commandOf = (call: Call): string => signatureOf(call.label === 'EVAL' ? { ...call, label: 'EVALSHA' } : call);
  const covered = points.flatMap(({ examples, isRedundant, isMerged }) => (isRedundant && !isMerged ? [] : examples));
  const [commands, links] = [new Set(covered.map(commandOf)), new Set(covered.map(linkOf))];
  const isFirst = (call: OwnCall, { calledAt, action }: Operation): boolean =>
    !own.some((other) => {
      const age = calledAt - startOf(other);
      return other.from === call.from && age > 0 && age < longPause && requestOf(other).action === action;
    });
  const reasonOf = (call: OwnCall, request: Operation): Reason => {
    const matters = !links.has(linkOf(call)) || (isWrite(call) && !isCacheFill(call, own));
    if (executor.isAmongFaults(startOf(call))) return matters ? 'recovery' : 'harmless';
    if (!explored.includes(request.action)) return 'unexplored';
    if (!matters) return 'harmless';
    const isAwaited = call.sentAt <= (request.returnedAt ?? 0) && isServing(call, executor, own);
    if (isAwaited && requests.find(({ key, action }) => key === request.key && action === request.action) !== request)
      return 'repeat';
    if (call.hasKey) return 'irregular';
    if (!isAwaited || executor.mayBeJob(call)) return 'unrelated';
    return call.answeredAt !== undefined && isFirst(call, request) ? 'setup' : 'irregular';
  };
  const found = own
    .filter((call) => !commands.has(commandOf(call)) || executor.unconfirmed.has(call.id))
    .map((call): Leftover => {
      const request = requestOf(call);
      return { call, request, reason: reasonOf(call, request) };
    });
  // Writes that follow several requests, and never occur in the idle system, are no coincidence.
  return groupsOf(found, ({ call, reason }) => reason + linkOf(call) + executor.mayBeJob(call)).flatMap((group) =>
    group[0].reason === 'unrelated' &&
    !executor.mayBeJob(group[0].call) &&
    new Set(group.map(({ request }) => request)).size >= 3
      ? group.map((leftover): Leftover => ({ ...leftover, reason: 'irregular' }))
      : group,
  );
}

/** Whether the caller takes requests, unlike a worker. */
const isServing = ({ from }: Call, { controls }: Executor, own: readonly OwnCall[]): boolean =>
  controls.clientNodes.includes(from) || own.some(({ to }) => to === from);

/** The background traffic that may hide an action's writes. */
function hiddenIn(background: readonly Call[], executor: Executor, own: readonly OwnCall[]) {
  const faultFree = executor.requests().filter(({ calledAt }) => !executor.isAmongFaults(calledAt));
  const byAction = groupsOf(faultFree, ({ action }) => action);
  const writes = background.filter((call) => {
    const kind = executor.background.get(signatureOf(call))?.kind;
    // A poll that finds work has points, and is here only if its reply was the same as an earlier one.
    return kind !== undefined && isWrite(call) && (kind !== 'poll' || call.isEmpty === true || isOpaque(call));
  });
  return groupsOf(writes, signatureOf).flatMap((calls): { call: Call; reason: Reason }[] => {
    const [first] = calls;
    const isWorker = !isServing(first, executor, own);
    const margin = isWorker || isOpaque(first) ? milliseconds(200) : 0;
    const isCaused = byAction.some((requests) => isMoreFrequent(calls, requests, margin, executor.idleRateOf(calls)));
    // A worker's loop runs faster when it has work, and so do the heartbeats in it.
    if (isCaused && (!isWorker || isOpaque(first))) return calls.map((call) => ({ call, reason: 'indistinct' }));
    const isUnseen = isOpaque(first) && !own.some((call) => linkOf(call) === linkOf(first));
    return isCaused || isUnseen ? calls.map((call) => ({ call, reason: 'ambiguous' })) : [];
  });
}

/** Whether clearly more calls come during the requests, or within `margin` after them, than the idle rate explains. */
function isMoreFrequent(calls: readonly Call[], requests: readonly Operation[], margin: Nanos, rate: number): boolean {
  let [surplus, busy] = [0, 0];
  for (const [index, { calledAt, returnedAt = calledAt }] of requests.entries()) {
    const end = Math.min(returnedAt + margin, requests[index + 1]?.calledAt ?? Number.POSITIVE_INFINITY);
    const count = calls.filter(({ sentAt }) => sentAt >= calledAt && sentAt < end).length;
    surplus += count - 1.5 * rate * (end - calledAt);
    if (count > 0) busy++;
  }
  return Math.min(surplus, busy) >= requests.length / 4;
}
