/**
 * Derives from the injected faults when a node certainly could not answer. It uses nothing that a node says about itself,
 * so checkers can test a node's reports against it.
 *
 * Only the simulator records the start and end of a fault exactly. Elsewhere no outage is certain.
 */
import { formatDuration } from '../../harness/core/measure/format.ts';
import { type Interval, injectedFaults } from '../../harness/core/measure/phases.ts';
import type { Fault, History, Nanos, NodeEvent, NodeId } from '../../harness/core/model/types.ts';

/**
 * `down`: there is no process. `cut-off`: a partition separates the node from some peers. `failing` and `slow`: the
 * `dependency` nemesis fails or delays every request. `disk-slow`: every sync is delayed.
 */
export type OutageKind = 'down' | 'paused' | 'cut-off' | 'failing' | 'slow' | 'disk-slow';

export interface Outage extends Interval {
  readonly node: NodeId;
  readonly kind: OutageKind;
  /** The nodes that it could not answer. Default: all. */
  readonly peers?: readonly NodeId[];
  /** The node did answer, but no sooner than this. */
  readonly delay?: Nanos;
}

const cache = new WeakMap<History, readonly Outage[]>();

export function outagesOf(history: History): readonly Outage[] {
  if (history.header.world !== 'sim') return [];
  const outages = cache.get(history) ?? [
    ...processOutages(history),
    ...injectedFaults(history).flatMap((fault) => faultOutages(history, fault)),
  ];
  cache.set(history, outages);
  return outages;
}

/** Whether the outage rules out that `asker` sent a request within the interval and got a successful answer within it. */
export const prevents = ({ from, to, peers, delay }: Outage, asker: NodeId, interval: Interval): boolean =>
  from < interval.from &&
  interval.to < to &&
  (peers?.includes(asker) ?? true) &&
  (delay === undefined || interval.to - interval.from < clockTolerance * delay);

/** A node measures a delay on its own clock, which may run fast. */
const clockTolerance = 0.9;

/** For example: `b1 was failing every request from 1.2 s`. */
export function describeOutage({ node, kind, from, delay = 0 }: Outage): string {
  const states: Readonly<Record<OutageKind, string>> = {
    down: 'down',
    paused: 'paused',
    'cut-off': 'cut off',
    failing: 'failing every request',
    slow: `delaying every answer by ${formatDuration(delay)}`,
    'disk-slow': `delaying every sync by ${formatDuration(delay)}`,
  };
  return `${node} was ${states[kind]} from ${formatDuration(from)}`;
}

const exits: readonly NodeEvent['kind'][] = ['killed', 'stopped', 'power-cut', 'crashed'];

function processOutages({ events, endedAt }: History): Outage[] {
  const lifecycle = events.filter(({ kind }) => kind !== 'note');
  return lifecycle.flatMap(({ node, kind, at }, index): Outage[] => {
    if (kind !== 'paused' && !exits.includes(kind)) return [];
    const endsIt = (next: NodeEvent): boolean => kind === 'paused' || next.kind === 'started';
    const to = lifecycle.slice(index + 1).find((next) => next.node === node && endsIt(next))?.at ?? endedAt;
    return [{ node, kind: kind === 'paused' ? 'paused' : 'down', from: at, to }];
  });
}

function faultOutages(history: History, fault: Fault): Outage[] {
  const { nemesis, nodes, options, from, until: to = history.endedAt, struck } = fault;
  // The evidence does not say at which node an injection failed.
  if (!struck.every(({ took }) => took)) return [];
  if (nemesis === 'partition') return partitionOutages(fault, to);
  if (nemesis === 'disk-slow' && typeof options.byMs === 'number') {
    const delay = options.byMs * 1e6;
    return nodes.map((node) => ({ node, kind: 'disk-slow', from, to, delay }));
  }
  if (nemesis !== 'dependency') return [];
  return nodes.flatMap((node): Outage[] => {
    const interval = { node, from, to: Math.min(to, degradationEnd(history, fault, node)) };
    if (Number(options.failureRate) >= 1) return [{ ...interval, kind: 'failing' }];
    const delay = Number(options.latencyMs ?? 0) * 1e6;
    return delay > 0 ? [{ ...interval, kind: 'slow', delay }] : [];
  });
}

/** Only a partition into groups, such as `{n1 n2} | {n3}`, blocks both directions of every link that it affects. */
function partitionOutages({ sides: groups = [], from }: Fault, to: Nanos): Outage[] {
  return groups.flatMap((group) => {
    const peers = groups.filter((other) => other !== group).flat();
    return group.map((node): Outage => ({ node, kind: 'cut-off', from, to, peers }));
  });
}

/** A node forgets that it is degraded when it restarts or gets another command. A drifting clock distorts its delays. */
function degradationEnd(history: History, fault: Fault, node: NodeId): Nanos {
  const restart = history.events.find(
    (event) => event.node === node && event.kind === 'started' && event.at >= fault.from,
  );
  const interferences = injectedFaults(history)
    .filter((other) => other !== fault && other.nodes.includes(node) && interfering.includes(other.nemesis))
    .filter(({ until = history.endedAt }) => until >= fault.from);
  return Math.min(restart?.at ?? history.endedAt, ...interferences.map(({ from }) => from));
}

const interfering = ['dependency', 'operator', 'drift'];
