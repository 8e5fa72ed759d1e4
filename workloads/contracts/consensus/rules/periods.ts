/** Splits a history into periods with the same faults, and says which nodes could form a majority in each. */
import type { Interval } from '../../../../harness/core/measure/phases.ts';
import type { Fault, History, Nanos, NodeId, Operation } from '../../../../harness/core/model/types.ts';
import type { Injected } from '../../parts/history.ts';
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
      ? ['leave', 'join', 'transfer'].includes(String(fault.options.action))
      : !['lull', 'slow'].includes(fault.nemesis),
  );

export function periodsOf(history: History, members: readonly NodeId[]): Period[] {
  const all = disruptionsOf(history).filter((fault) => !isHook(fault));
  const changes = new Set([0, ...all.flatMap(({ from, until }) => [from, until])]);
  const starts = [...changes].filter(Number.isFinite).sort((a, b) => a - b);
  const absences = absencesOf(history);
  return starts.map((from, position) => {
    const to = starts[position + 1] ?? Number.POSITIVE_INFINITY;
    const faults = all.filter((fault) => isActive(fault, from));
    const absent = absences.filter((one) => one.from < to && from < one.to).map(({ node }) => node);
    const lost = [...absent, ...faults.flatMap((fault) => nodesLostTo(fault, members))];
    const left = members.filter((node) => !lost.includes(node));
    return { from, to, faults, majority: left.length > members.length / 2 ? left : [] };
  });
}

/** The members that need not serve during the fault. */
export function nodesLostTo({ nemesis, nodes, options }: Fault, members: readonly NodeId[]): readonly NodeId[] {
  // The members may depend on another node, such as a database.
  if (nodes.some((node) => !members.includes(node))) return members;
  // A leader that can still send keeps the others from electing a new one, until it is paused.
  if (nemesis === 'drip') return members;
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
  const joins = callsOf(history, 'join').filter(hasSucceeded);
  const removals = callsOf(history, 'leave').map(({ options: { input }, from }) => {
    const join = joins.find((call) => call.options.input === input && call.from > from);
    return { node: String(input), from, to: join?.until ?? never };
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
