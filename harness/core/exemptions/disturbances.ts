/** Finds the fault that can have taken away something that a node needs, so that a correct program may have exited. */

import { injectedFaults } from '../measure/phases.ts';
import { hookFault } from '../model/steps.ts';
import type { Fault, History, Nanos, NodeEvent } from '../model/types.ts';
import { detailsOf } from './fatal-exits.ts';

type Course = Pick<History, 'events' | 'faults'>;

/** How long after a heal a node may still be catching up, or waiting for its dependencies. */
const recoveryTime: Nanos = 10_000_000_000;

/** These end the process of their target. Its peers lose it, but its next process loses nothing, unless `leftBehind`. */
const takingDown = [
  ...['kill', 'stop', 'power', 'wipe', 'disk-rot', 'torn-write', 'crash-point'],
  ...['crash-loop', 'churn', 'rolling-restart', 'slow-takeover', 'upgrade'],
];

/** A peer may still hold the lock or the session of a process that a fault has ended or stalled, so that others are refused or time out. */
const leftBehind = /\block|lease|session|regist|already|exists|in use|another|time(d )?out/i;

export const isRecent = ({ from, until = Number.POSITIVE_INFINITY }: Fault, at: Nanos): boolean =>
  from <= at && at <= until + recoveryTime;

/** The faults that can have given some node an error at that time. A hook cannot, and a call that is held is only slow. */
export const recentFaults = (at: Nanos, history: Course): Fault[] =>
  injectedFaults(history).filter(
    (fault) => fault.nemesis !== hookFault && fault.options.isHold !== true && isRecent(fault, at),
  );

/** The latest recent fault that has disturbed something that the node of this exit talks to. */
export const disturbanceOf = (exit: NodeEvent, history: Course): Fault | undefined =>
  recentFaults(exit.at, history).findLast((fault) => disturbs(fault, exit, history));

function disturbs({ nemesis, nodes, options, from }: Fault, exit: NodeEvent, { events }: Course): boolean {
  const { talksTo } = detailsOf(exit);
  // The history of an earlier release does not say.
  if (talksTo === undefined) return true;
  if (talksTo.length === 0) return false;
  // A fault of a stub names no node, and one at a call names only the caller.
  if (nodes.length === 0 || options.point !== undefined) return true;
  if (nodes.some((node) => talksTo.includes(node))) return true;
  if (nodes.includes(exit.node) && !takingDown.includes(nemesis)) return true;
  if (leftBehind.test(exit.name ?? '')) return true;
  // The fault may have made a peer exit in its turn.
  return events.some(
    ({ kind, node, at }) => kind === 'crashed' && talksTo.includes(node) && from <= at && at <= exit.at,
  );
}
