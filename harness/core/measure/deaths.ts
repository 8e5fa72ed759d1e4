/**
 * Finds the cause of each node crash: a bug, or a resource that a fault took away.
 *
 * A correct process may exit when fsync fails or its disk is read-only. Such an exit is expected if the fault targets
 * that node, is of a kind that can be fatal, is still active, and is named in the node's last output. A programming
 * error, such as a TypeError, is a bug even during a fault. If the output names no cause, the cause is unclear.
 *
 * A container with a restart policy may be designed to exit on any error, such as the loss of its database. Its exits are
 * expected once any fault has been injected, unless it keeps crashing after the last heal, or an assertion fails.
 */

import type { Capability } from '../faults/cluster.ts';
import type { Fault, History, JsonObject, Nanos, NodeEvent, NodeId } from '../model/types.ts';

export interface Death {
  /** The `crashed` event. */
  readonly event: NodeEvent;
  /** `fault`: an expected exit. `bug`: no fault explains it. `unclear`: it could be either. */
  readonly of: 'fault' | 'unclear' | 'bug';
  /** The fault that caused it, or may have. */
  readonly fault?: Fault;
}

interface Cause {
  /** Matches the last output of a process that exits for this reason. */
  readonly output: RegExp;
  /** The damage remains after the fault is healed. */
  readonly permanent?: true;
}

const damage: Cause = {
  output: /damage|corrupt|checksum|\bcrc\b|truncated|unexpected end|bad file format|short read|SyntaxError/i,
  permanent: true,
};

/** The faults that can be fatal to a correct process, by the capability that the nemesis needs. */
const causes: Partial<Readonly<Record<Capability, Cause>>> = {
  'disk-full': { output: /\bENOSPC\b|no space left/i },
  'disk-read-only': { output: /\bEROFS\b|read-only file ?system/i },
  'disk-error': { output: /\bEIO\b|input\/output error/i },
  'disk-rot': damage,
  memory: { output: /\bENOMEM\b|out of memory|cannot allocate memory/i },
  files: { output: /\bE[MN]FILE\b|too many open files/i },
};

/** The needs of a nemesis that can be fatal to its target nodes. They are recorded as `Fault.mayKill`. */
export const fatalNeeds = (needs: readonly string[]): readonly string[] => needs.filter((need) => causeOf(need));

/** Whether healing the fault removes the cause, so that a node that exited can run again. */
export const isReversible = (mayKill: readonly string[]): boolean =>
  mayKill.some((need) => causeOf(need)?.permanent === undefined);

/** The nodes whose files a fault has damaged for good. */
export const damagedNodes = ({ faults }: Pick<History, 'faults'>): readonly NodeId[] => [
  ...new Set(
    faults
      .filter(({ skipped, mayKill = [] }) => skipped === undefined && mayKill.some((need) => causeOf(need)?.permanent))
      .flatMap(({ nodes }) => nodes),
  ),
];

/** Whether the message is that of a disk error which only a fault causes. */
export const isDiskError = (message: string): boolean =>
  ['disk-full', 'disk-read-only', 'disk-error'].some((need) => causeOf(need)?.output.test(message));

const causeOf = (need: string): Cause | undefined =>
  Object.hasOwn(causes, need) ? causes[need as Capability] : undefined;

/** Programming errors, which no missing resource explains. */
export const programmingError = /^(Type|Reference|Range)Error\b|^panic: runtime error\b|segmentation fault/i;

/** The program itself says that this must never happen, whatever the faults. */
const failedAssertion = /^AssertionError\b/;

/** How long after a heal a process may still exit because of an earlier error, including the time to notice the exit. */
export const exitGracePeriod: Nanos = 1_000_000_000;

/** How long after the last heal a node may still exit because its dependencies are recovering. */
const recoveryTime: Nanos = 10_000_000_000;

/** The exit code of a container that its restart policy then restarted. */
const restartCodeOf = ({ data }: NodeEvent) => (data as JsonObject | undefined)?.restartedAfterCode;

/** Whether the container's restart policy starts it again after this exit. */
export const isRestarted = (exit: NodeEvent): boolean => restartCodeOf(exit) !== undefined;

/** The node's last start, exit, pause or resumption before `time`. */
export const lastChangeOf = ({ events }: Pick<History, 'events'>, id: NodeId, time = Number.POSITIVE_INFINITY) =>
  events.findLast(({ node, kind, at }) => node === id && kind !== 'note' && at < time);

/** All crashes of the history, in order. A clean exit that is followed by a restart is not a crash. */
export function deathsOf({ events, faults }: Pick<History, 'events' | 'faults'>): readonly Death[] {
  const crashes = events.filter((event) => event.kind === 'crashed' && restartCodeOf(event) !== 0);
  const injected = faults.filter(({ skipped }) => skipped === undefined);
  const healedAt = injected.reduce((last, { until = Number.POSITIVE_INFINITY }) => Math.max(last, until), 0);
  const lateCrashes = crashes.filter(({ at }) => at > healedAt + recoveryTime);
  return crashes.map((event) => {
    const { at, node, name: lastOutput = '' } = event;
    if (failedAssertion.test(lastOutput)) return { event, of: 'bug' };
    if (isRestarted(event) && !lateCrashes.some((late) => late.node === node)) {
      const fault = injected.findLast(({ from }) => from <= at);
      // A call that is held is only slow.
      if (fault !== undefined && fault.options.isHold !== true) return { event, of: 'fault', fault };
    }
    if (programmingError.test(lastOutput)) return { event, of: 'bug' };
    let suspect: Fault | undefined;
    for (const fault of faults) {
      if (fault.skipped !== undefined || !fault.nodes.includes(node) || at < fault.from) continue;
      for (const { output, permanent } of (fault.mayKill ?? []).flatMap((need) => causeOf(need) ?? [])) {
        const active = permanent === true || fault.until === undefined || at < fault.until;
        const affected = active || at - lastAffectedAt(fault.until as Nanos, event, events) <= exitGracePeriod;
        if (affected && output.test(lastOutput)) return { event, of: 'fault', fault };
        if (active) suspect ??= fault;
      }
    }
    return suspect === undefined ? { event, of: 'bug' } : { event, of: 'unclear', fault: suspect };
  });
}

/** The last time the node could see an error from the fault. A node that is paused at the heal sees it when it resumes. */
function lastAffectedAt(healedAt: Nanos, { node }: NodeEvent, events: readonly NodeEvent[]): Nanos {
  const lifecycle = events.filter((event) => event.node === node && event.kind !== 'note');
  const next = lifecycle.findIndex(({ at }) => at > healedAt);
  return lifecycle[next - 1]?.kind === 'paused' ? (lifecycle[next] as NodeEvent).at : healedAt;
}
