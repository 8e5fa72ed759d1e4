/** Splits a history into periods with the same faults, and says which nodes could form a majority in each. */

import { isOk } from '#harness/core/measure/outcomes';
import type { Interval } from '#harness/core/measure/phases';
import { milliseconds } from '#harness/core/model/define';
import type { Fault, History, Nanos, NodeId, Operation } from '#harness/core/model/types';
import { calledIn, leaderAt } from '#workloads/lib/timeline';
import { isImpairment } from '#workloads/search/play/disruptions';
import type { Injected } from '../../parts/history.ts';
import { endOf, injected } from '../../parts/history.ts';
import { callsOf, hasSucceeded } from '../../parts/hooks.ts';
import { faultsAndHooksOf, isActive, isHook } from '../../parts/rows/timeline.ts';

export interface Period extends Interval {
  readonly faults: readonly Injected[];
  /** The running members that reach each other, if they are more than half. Otherwise empty. */
  readonly majority: readonly NodeId[];
}

/** After a fault, the nodes get this many election timeouts to reconnect. */
export const settlingTimeouts = 1.5;

export const isUpdate = ({ action }: Operation): boolean => action === 'write' || action === 'append';

/** The faults and hooks that can take a node or the lead away. */
export const disruptionsOf = (history: History): Injected[] =>
  faultsAndHooksOf(history).filter((fault) =>
    isHook(fault)
      ? ['leave', 'addLearner', 'join', 'transfer'].includes(String(fault.options.action))
      : !['lull', 'slow'].includes(fault.nemesis),
  );

/** The delays of links that `toleratedDelay` does not cover. */
export function unpromisedDelays(history: History, toleratedDelay: Nanos = 0): Injected[] {
  return injected(history, 'slow').filter((fault) => delayOf(fault) > toleratedDelay);
}

export const delayOf = ({ options }: Fault): Nanos => milliseconds(Number(options.meanMs) + Number(options.jitterMs));

/** @param delays no majority is connected during these */
export function periodsOf(history: History, members: readonly NodeId[], delays: readonly Injected[] = []): Period[] {
  const all = [...disruptionsOf(history).filter((fault) => !isHook(fault)), ...delays];
  const changes = new Set([0, ...all.flatMap(({ from, until }) => [from, until])]);
  const starts = [...changes].filter(Number.isFinite).sort((a, b) => a - b);
  const absences = absencesOf(history);
  return starts.map((from, position) => {
    const to = starts[position + 1] ?? Number.POSITIVE_INFINITY;
    const faults = all.filter((fault) => isActive(fault, from));
    const absent = absences.filter((one) => one.from < to && from < one.to).map(({ node }) => node);
    const lost = [...absent, ...faults.flatMap((fault) => nodesLostTo(fault, members))];
    const left = members.filter((node) => !lost.includes(node));
    // A leader on a failing machine keeps the others from electing a new one, and may not say that it leads.
    const mayBeBlocked =
      faults.some(({ nemesis, options }) =>
        nemesis === 'disk-slow' ? options.hangs === 'yes' : isImpairment(nemesis),
      ) && !keepsLead(history, left, { from, to });
    return { from, to, faults, majority: left.length > members.length / 2 && !mayBeBlocked ? left : [] };
  });
}

/** Whether one of the nodes claimed to lead each time that it was inspected. */
function keepsLead({ observations }: History, nodes: readonly NodeId[], { from, to }: Interval): boolean {
  const samples = observations.filter(({ at }) => from <= at && at < to);
  return nodes.some((node) => {
    const own = samples.filter((sample) => sample.node === node);
    return own.length > 0 && own.every(({ leads }) => leads !== undefined);
  });
}

/** The members that need not serve during the fault. */
export function nodesLostTo({ nemesis, nodes, options }: Fault, members: readonly NodeId[]): readonly NodeId[] {
  // The members may depend on another node, such as a database.
  if (nodes.some((node) => !members.includes(node))) return members;
  // A leader that can still send keeps the others from electing a new one, until it is paused.
  if (nemesis === 'drip' || nemesis === 'stall') return members;
  // A leader that looks up a name may block meanwhile.
  if (nemesis === 'slow' || nemesis === 'dns') return members;
  if (nemesis !== 'partition') return nodes;
  // Raft need not make progress while links are cut only in one direction, or only between some nodes.
  if (options.side === undefined) return members;
  return nodes.length > members.length / 2 ? members.filter((node) => !nodes.includes(node)) : nodes;
}

/** Whether the group had got over all other disruptions when the fault began. */
export function meetsHealthyGroup(fault: Fault, disruptions: readonly Injected[], electionTimeout: Nanos): boolean {
  const since = fault.from - settlingTimeouts * electionTimeout;
  return !disruptions.some(({ id, from, until }) => id !== fault.id && from <= fault.from && until > since);
}

/** When a node had exited, or may have been removed. */
function absencesOf(history: History): (Interval & { readonly node: NodeId })[] {
  const never = Number.POSITIVE_INFINITY;
  const joins = callsOf(history, 'join');
  const removals = callsOf(history, 'leave').map((call) => {
    const node = String(call.options.input);
    const later = joins.filter(({ options, from }) => options.input === node && from > call.from);
    // A node that leads before anybody has asked to add it again had not been removed by then.
    const ledAt = hasSucceeded(call)
      ? undefined
      : lastLeadOf(history, node, { from: call.until, to: later[0]?.from ?? never });
    return { node, from: ledAt ?? call.from, to: later.find(hasSucceeded)?.until ?? never };
  });
  const starts = history.events.filter(({ kind }) => kind === 'started');
  const exits = history.events
    .filter(({ kind }) => kind === 'crashed')
    .map(({ node, at }) => ({
      node,
      from: at,
      to: starts.find((one) => one.node === node && one.at > at)?.at ?? never,
    }));
  return [...removals, ...exits];
}

/** When the node last acknowledged a write as the leader. One that has not learned of its removal may claim to lead, but cannot commit. */
function lastLeadOf(history: History, node: NodeId, interval: Interval): Nanos | undefined {
  const isProof = (one: Operation): boolean =>
    one.node === node &&
    isUpdate(one) &&
    isOk(one) &&
    endOf(one) < interval.to &&
    leaderAt(history, one.calledAt) === node;
  return calledIn(history.operations, interval).findLast(isProof)?.calledAt;
}
