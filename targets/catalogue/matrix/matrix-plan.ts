/**
 * Generates the fault plans of the fault matrix from a cluster's roles. Each run injects a series of faults into one role.
 * Meanwhile another role is slow, and old messages may be delivered again.
 */

import type { MatrixFault } from '#harness/core/faults/fault-model';
import { fault } from '#harness/core/faults/fault-plan';
import type { FaultPlan, Range, Span } from '#harness/core/model/target';
import type { JsonObject } from '#harness/core/model/types';

export interface MatrixCluster {
  readonly roles: readonly string[];
  /** Whether the nodes report a leader. */
  readonly hasLeader: boolean;
  /** Durations around the target's timeouts and leases. */
  readonly windows: readonly Range[];
  /** Whether the target must tolerate the fault at this role. */
  tolerates(role: string, fault: MatrixFault): boolean;
}

type Choice = readonly [weight: number, of: FaultPlan];

const share = (min: number, max = min): Span => ({ share: [min, max] });

/** Shorter than most timeouts, so that the peers do not notice. */
const brief: Range = [2_000_000, 60_000_000];
const medium = share(0.02, 0.1);
const long = share(0.1, 0.35);

/** Each run picks a role and a random series of faults. Empty if the target tolerates none. */
export function randomPlan(cluster: MatrixCluster): readonly FaultPlan[] {
  const perRole = cluster.roles.flatMap((role): FaultPlan[] => {
    const restarts = restartsOf(cluster, role);
    // Recovery is where most state gets lost, so half of the runs do nothing but restart the role.
    const series = [restarts, [...restarts, ...otherFaultsOf(cluster, role)]].filter((choices) => choices.length > 0);
    return series.length === 0 ? [] : [{ parallel: [oneOf(series.map(repeated)), slownessBeside(cluster, role)] }];
  });
  return perRole.length === 0 ? [] : [oneOf(perRole), { swarm: [redelivery(cluster)] }];
}

/** Each run injects every kind of fault into the role once. Empty if the role tolerates none. */
export function sweepPlan(cluster: MatrixCluster, role: string): readonly FaultPlan[] {
  const steps: readonly (readonly [MatrixFault, JsonObject])[] = [
    ['kill', { role }],
    ['pause', { role }],
    ['partition', isolating(role)],
    ['slow', { role }],
    ['disk-slow', { role }],
    ['power', { role }],
    ['loss', { role, share: 0.5 }],
    ['clock', { role }],
    ['disk-error', { role }],
  ];
  const sequence = steps
    .filter(([kind]) => cluster.tolerates(role, kind))
    .map(([kind, options]) => ({ ...fault(kind, share(0.005, 0.05), options), first: share(0.02, 0.04) }));
  return sequence.length === 0 ? [] : [{ sequence }, slownessBeside(cluster, role), redelivery(cluster)];
}

/**
 * Faults that a correct target does not notice, for most of the run: wall clocks are set back, or every message arrives twice.
 * Nothing else disturbs the run, so that the checkers have no reason to tolerate anything. Empty if the target tolerates neither.
 */
export function unnoticedPlan({ roles, tolerates }: MatrixCluster): readonly FaultPlan[] {
  const atEachRole = (kind: MatrixFault, nemesis: string, options: JsonObject): FaultPlan[] =>
    roles
      .filter((role) => tolerates(role, kind))
      .map((role) => ({ ...fault(nemesis, share(0.7), { ...options, role, target: 'all' }), first: share(0.1, 0.2) }));
  const choices = [
    atEachRole('clock', 'clock', { direction: 'backwards' }),
    atEachRole('redeliver', 'duplicate', { share: 1 }),
  ].filter((faults) => faults.length > 0);
  return choices.length === 0 ? [] : [oneOf(choices.map((parallel) => ({ parallel })))];
}

const oneOf = (plans: readonly FaultPlan[]): FaultPlan => ({ mix: plans.map((of) => [1, of]) });

const isolating = (role: string): JsonObject => ({ shape: 'isolate-random', node: role });

/** The end of the run is left alone, because damage shows only when operations succeed again. */
const repeated = (choices: readonly Choice[]): FaultPlan => ({
  during: [share(0.03, 0.15), share(0.8)],
  of: { every: share(0.03, 0.13), of: { mix: choices } },
});

/** The leader's role is not known in advance, so every role must tolerate a fault that aims at it. */
const mayAimAtLeader = ({ hasLeader, roles, tolerates }: MatrixCluster, kind: MatrixFault): boolean =>
  hasLeader && roles.every((role) => tolerates(role, kind));

const leader = { target: 'primary', patienceMs: 0 } as const;

function restartsOf(cluster: MatrixCluster, role: string): Choice[] {
  return (['kill', 'power'] as const)
    .filter((by) => cluster.tolerates(role, by))
    .flatMap((by): Choice[] => [
      [2, fault(by, brief, { role })],
      [1, fault(by, brief, { role, target: 'all' })],
      [1, fault(by, medium, { role })],
      [1, fault('crash-loop', medium, { role, by, everyMs: 80 })],
      ...(mayAimAtLeader(cluster, by) ? [[1, fault(by, brief, leader)] as const] : []),
    ]);
}

function otherFaultsOf(cluster: MatrixCluster, role: string): Choice[] {
  const { tolerates, windows } = cluster;
  const outage = (nemesis: string, options: JsonObject): FaultPlan =>
    oneOf([medium, long, ...windows].map((lasts) => fault(nemesis, lasts, options)));
  const choices: readonly (readonly [MatrixFault, ...Choice])[] = [
    ['kill', 2, outage('kill', { role })],
    ['pause', 5, outage('pause', { role })],
    ['partition', 5, outage('partition', isolating(role))],
    ['slow', 2, fault('clog', medium, { role })],
    ['slow', 2, fault('reorder', medium, { role, target: 'all', byMs: 300 })],
    ['loss', 3, fault('loss', medium, { role, target: 'all', share: 0.4 })],
    ['loss', 2, fault('loss', medium, { role, share: 1 })],
    ['disk-slow', 2, fault('disk-slow', medium, { role, target: 'all' })],
    ['disk-error', 2, fault('disk-error', medium, { role })],
    ['disk-error', 1, fault('disk-full', medium, { role })],
    ['clock', 3, fault('clock', medium, { role })],
  ];
  const atLeader: typeof choices = [
    ['pause', 5, fault('pause', long, leader)],
    ['partition', 4, fault('partition', long, { shape: 'isolate-primary', patienceMs: 0 })],
  ];
  return [
    ...choices.filter(([kind]) => tolerates(role, kind)),
    ...atLeader.filter(([kind]) => mayAimAtLeader(cluster, kind)),
  ].map(([, weight, of]) => [weight, of]);
}

/** A slow network or disk for the whole run: at all nodes of another role, or at one node of the same role. */
function slownessBeside({ roles, tolerates }: MatrixCluster, faulted: string): FaultPlan {
  return oneOf(
    roles.flatMap((role) => {
      const aim = { role, target: role === faulted ? 'random' : 'all' };
      const network = [15, 60].map((ms) => fault('slow', share(1), { ...aim, meanMs: ms, jitterMs: ms }));
      const disk = [10, 50].map((byMs) => fault('disk-slow', share(1), { ...aim, byMs }));
      return [...(tolerates(role, 'slow') ? network : []), ...(tolerates(role, 'disk-slow') ? disk : [])];
    }),
  );
}

/** Copies of messages that arrive within about the time between two restarts, or several restarts later. */
function redelivery({ roles, tolerates }: MatrixCluster): FaultPlan {
  const senders = roles.filter((role) => tolerates(role, 'redeliver'));
  const aims: JsonObject[] = senders.length === roles.length ? [{}] : senders.map((role) => ({ role }));
  return oneOf(
    [400, 1500].map((withinMs) => ({
      parallel: aims.map((aim) => fault('redeliver', share(0.85), { ...aim, withinMs })),
    })),
  );
}
