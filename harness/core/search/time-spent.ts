/** Where the CPU time of simulated trials went. */

import { mapValues, sum, union } from 'es-toolkit';
import { percent } from '../measure/format.ts';
import type { NodeId } from '../model/types.ts';

type ByName = Readonly<Record<string, number>>;

/** All in milliseconds. */
export interface TimeSpent {
  /** Everything before the first round of each trial. */
  readonly starts: number;
  /** With the simulation of its system calls. */
  readonly nodes: Readonly<Record<NodeId, number>>;
  /** The drivers, the hooks and the steps. */
  readonly clients: number;
  /** The checks, and the end of each trial. */
  readonly pitchpole: number;
  /** How much of all that was for a poll or for the timers of a driver, by a phrase such as "the poll `assemble`". */
  readonly causes: ByName;
}

/** A cause with a smaller share is not worth a change of the config. */
const largeShare = 0.1;

const addByName = (a: ByName, b: ByName): ByName =>
  Object.fromEntries(union(Object.keys(a), Object.keys(b)).map((name) => [name, (a[name] ?? 0) + (b[name] ?? 0)]));

export function addTimeSpent(a: TimeSpent | undefined, b: TimeSpent | undefined): TimeSpent | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return {
    starts: a.starts + b.starts,
    nodes: addByName(a.nodes, b.nodes),
    clients: a.clients + b.clients,
    pitchpole: a.pitchpole + b.pitchpole,
    causes: addByName(a.causes, b.causes),
  };
}

export const partsOf = ({ starts, nodes, clients, pitchpole }: TimeSpent): [name: string, ms: number][] => [
  ['starts', starts],
  ...Object.entries(nodes).sort(([a], [b]) => a.localeCompare(b)),
  ['clients', clients],
  ['pitchpole', pitchpole],
];

export const totalOf = (time: TimeSpent): number => sum(partsOf(time).map(([, ms]) => ms));

/** One clause for each poll or driver that took a large share. */
export function describeCauses(time: TimeSpent): string[] {
  const shares = Object.entries(mapValues(time.causes, (ms) => ms / totalOf(time)));
  return shares
    .filter(([, share]) => share >= largeShare)
    .sort(([, a], [, b]) => b - a)
    .map(([cause, share]) => `${cause} took about ${percent(share)} of the CPU time`);
}

export function describeTimeSpent(time: TimeSpent): string[] {
  const parts = partsOf(time).map(([name, ms]) => `${name} ${percent(ms / totalOf(time))}`);
  return [`CPU time: ${parts.join(', ')}`, ...describeCauses(time)];
}
