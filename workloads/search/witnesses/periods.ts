/** The parts of a history in which an aim must be seen. */

import { type Interval, injectedFaults } from '#harness/core/measure/phases';
import type { History, Nanos } from '#harness/core/model/types';
import { hitsAllNodes } from './aims.ts';

const never = Number.POSITIVE_INFINITY;

/** When the nodes ran which release. In between, the releases were mixed. */
export class Releases {
  /** When the first node was stopped for an upgrade. */
  oldUntil: Nanos = never;
  /** The last time in which all nodes had the new release. */
  upgraded: Interval | undefined;

  /** Call it before a node is stopped to change its release. */
  change(at: Nanos): void {
    this.oldUntil = Math.min(this.oldUntil, at);
    if (this.upgraded?.to === never) this.upgraded = { ...this.upgraded, to: at };
  }

  complete(at: Nanos): void {
    this.upgraded = { from: at, to: never };
  }
}

/** When all nodes were first up again after a crash. */
export function firstRestartOfAll(history: History): Nanos {
  const crashes = injectedFaults(history).filter(({ nemesis }) => ['kill', 'power', 'torn-write'].includes(nemesis));
  return crashes.find((fault) => hitsAllNodes(fault, history))?.until ?? never;
}

/** What began in that time. */
export function partOf(history: History, { from, to }: Interval): History {
  if (from === 0 && to === never) return history;
  const isInside = (at: Nanos): boolean => from <= at && at < to;
  return {
    ...history,
    operations: history.operations
      .filter(({ calledAt }) => isInside(calledAt))
      .map((operation, index) => ({ ...operation, index })),
    faults: history.faults.filter((fault) => isInside(fault.from)),
    observations: history.observations.filter(({ at }) => isInside(at)),
    events: history.events.filter(({ at }) => isInside(at)),
  };
}
