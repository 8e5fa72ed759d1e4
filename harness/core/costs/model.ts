/** What each kind of fault has cost the clients of a service. `result.json` stores it as it is. */

import type { History, Nanos, NodeId, Operation } from '../model/types.ts';
import { addCounts } from '../search/coverage.ts';
import { defined } from '../util/defined.ts';
import { groupsOf } from '../util/groups.ts';
import { type Advice, addAdvice } from './advice.ts';
import type { Histogram } from './histogram.ts';

export interface Costs {
  /** What the service calls the node that orders its writes. */
  readonly leaderName: 'leader' | 'primary';
  readonly rows: readonly FaultCost[];
}

export interface FaultCost {
  readonly cause: Cause;
  /** How often it happened. */
  readonly times: number;
  readonly lostWrites: Tally;
  readonly staleReads: Tally;
  readonly writes: Service;
  readonly reads: Service;
  /** What governs its losses and long outages. Only for the databases of a Compose file. */
  readonly advice?: readonly Advice[];
}

export type Cause =
  /** The test has named the fault, because its nemeses do not tell it from others. */
  | { readonly kind: 'named'; readonly name: string; readonly title: string }
  /** `group` is set if the nodes are all in one that does not keep the data. */
  | { readonly kind: 'fault'; readonly nemesis: string; readonly role: HitRole; readonly group?: string }
  | { readonly kind: 'hook'; readonly action: string }
  /** A fault began before clients were seen to be served again after another. */
  | { readonly kind: 'overlap'; readonly classes: readonly FaultClass[]; readonly hitsLeader: boolean }
  /** Several faults came between a write and the read that missed it. */
  | { readonly kind: 'unknown' }
  /** The time without faults. */
  | { readonly kind: 'none' };

export type HitRole = 'leader' | 'leader-and-others' | 'follower' | 'followers' | 'node' | 'nodes' | 'all' | 'none';

export type FaultClass = 'crash' | 'network' | 'machine' | 'hook';

export interface Tally {
  readonly total: number;
  /** The most at one time. Absent if there were none. */
  readonly worst?: Worst;
}

/** How clients were served, in their writes or in their reads. */
export interface Service {
  /** The longest outage of each time that had enough requests to show one. */
  readonly outages: Histogram;
  readonly longest?: LongestOutage;
  /** Those of the successes while the fault was active. */
  readonly latencies: Histogram;
}

export interface Worst {
  readonly value: number;
  /** The run, and when the fault began in it. */
  readonly seed: number;
  readonly at: Nanos;
}

/** Its value is a time in which clients were seen not to be served. */
export interface LongestOutage extends Worst {
  /** It may have been this much longer, because no request was sent then. Absent if the run ended before it did. */
  readonly margin?: Nanos;
}

/** An operation, as clients see a service. Anything else only serves the test, such as a question about a node's role. */
export type Access = 'write' | 'read';

/** How to read the history of a test. */
export interface CostView {
  accessOf(operation: Operation): Access | undefined;
  /** Only for a primary: when which node became it. Default: the samples of the nodes say which leads. */
  primariesIn?(history: History): readonly { readonly at: Nanos; readonly node: NodeId }[];
  /** Each write goes to the one node that should serve it, so its failure shows an outage. Default: all nodes must fail. */
  readonly isRouted?: boolean;
  /** The action that reads one node's own copy. That may lag, so it says nothing about when a write was lost. */
  readonly copyRead?: string;
  /** The hooks that only end an outage, such as a promotion. They belong to the fault. Default: none. */
  readonly remedies?: readonly string[];
  /** Default: `primary` with `primariesIn`, or else `leader`. */
  readonly leaderName?: Costs['leaderName'];
  /** That of the incident which began at this time. Default: `general`, which its nemeses and nodes tell. */
  causeAt?(history: History, at: Nanos, general: Cause): Cause | undefined;
  adviceOn?(row: FaultCost): readonly Advice[];
}

/** Acknowledged writes that reads have missed, whether or not a promise allows that. */
export interface Misses {
  readonly lost?: readonly Miss[];
  readonly stale?: readonly Miss[];
}

export interface Miss {
  readonly write: Operation;
  readonly read: Operation;
}

export const longestOutageOf = ({ costs }: { readonly costs?: Costs }): Nanos =>
  Math.max(0, ...(costs?.rows ?? []).flatMap(({ writes, reads }) => (writes.longest ?? reads.longest)?.value ?? []));

const keyOfCause = (cause: Cause): string => JSON.stringify(cause);

/** The sum does not depend on the order of its parts. */
export function addCosts(all: readonly (Costs | undefined)[]): Costs | undefined {
  const parts = all.filter((costs) => costs !== undefined);
  const leaderName = parts.some((costs) => costs.leaderName === 'primary') ? 'primary' : 'leader';
  return parts.length === 0 ? undefined : { leaderName, rows: addRows(parts.flatMap(({ rows }) => rows)) };
}

export function addRows(rows: readonly FaultCost[]): FaultCost[] {
  const keyed = rows.map((row) => ({ key: keyOfCause(row.cause), row })).sort((a, b) => (a.key < b.key ? -1 : 1));
  return groupsOf(keyed, ({ key }) => key).map((same) => same.map(({ row }) => row).reduce(addRow));
}

const addRow = (a: FaultCost, b: FaultCost): FaultCost => ({
  cause: a.cause,
  times: a.times + b.times,
  lostWrites: addTallies(a.lostWrites, b.lostWrites),
  staleReads: addTallies(a.staleReads, b.staleReads),
  writes: addServices(a.writes, b.writes),
  reads: addServices(a.reads, b.reads),
  ...((a.advice ?? b.advice) && { advice: addAdvice(a.advice, b.advice) }),
});

const addTallies = (a: Tally, b: Tally): Tally => ({
  total: a.total + b.total,
  ...defined({ worst: worseOf(a.worst, b.worst) }),
});

const addServices = (a: Service, b: Service): Service => ({
  outages: addCounts(a.outages, b.outages),
  ...defined({ longest: worseOf(a.longest, b.longest) }),
  latencies: addCounts(a.latencies, b.latencies),
});

/** Of equal values, that of the lower seed, as in `worstValues`. If no outage was seen, the one that could have been longer. */
function worseOf<Value extends LongestOutage>(a: Value | undefined, b: Value | undefined): Value | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  const unseen = a.value === 0 ? (b.margin ?? 0) - (a.margin ?? 0) : 0;
  return (b.value - a.value || unseen || a.seed - b.seed || a.at - b.at) > 0 ? b : a;
}
