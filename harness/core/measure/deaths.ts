/**
 * Finds the cause of each exit of a node: a bug, or a fault that allows it. `docs/reference/exemptions.md` has the rules.
 *
 * A programming error, such as a failed assertion, is always a bug. A panic or a fatal signal is one too, unless the node's
 * last output names the error that a fault has injected. If such a fault is active and the output names no cause, the cause is unclear.
 */

import type { Exemption } from '../exemptions/exemptions.ts';
import { isFatal, isProgrammingError } from '../exemptions/fatal-exits.ts';
import type { Capability } from '../faults/cluster.ts';
import { hookFault, hookOutcomeNote } from '../model/steps.ts';
import type { Fault, History, JsonObject, Nanos, NodeEvent, NodeId } from '../model/types.ts';
import { injectedFaults } from './phases.ts';

export interface Death {
  /** The `crashed` event. */
  readonly event: NodeEvent;
  /** `fault`: an expected exit. `bug`: no fault explains it. `unclear`: it could be either. */
  readonly of: 'fault' | 'unclear' | 'bug';
  /** The fault that caused it, or may have. */
  readonly fault?: Fault;
  /** Why the exit is expected. */
  readonly exemption?: Exemption;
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

/** How long after a heal a process may still exit because of an earlier error, including the time to notice the exit. */
export const exitGracePeriod: Nanos = 1_000_000_000;

/** How long after a heal a node may still be catching up, or waiting for its dependencies. */
const recoveryTime: Nanos = 10_000_000_000;

/** The exit code of a container that its restart policy then restarted. */
const restartCodeOf = ({ data }: NodeEvent) => (data as JsonObject | undefined)?.restartedAfterCode;

/** Whether the container's restart policy starts it again after this exit. */
export const isRestarted = (exit: NodeEvent): boolean => restartCodeOf(exit) !== undefined;

/** The node's last start, exit, pause or resumption before `time`. */
export const lastChangeOf = ({ events }: Pick<History, 'events'>, id: NodeId, time = Number.POSITIVE_INFINITY) =>
  events.findLast(({ node, kind, at }) => node === id && kind !== 'note' && at < time);

/** An exit with code 0 that is followed by a restart. */
export const isCleanExit = (event: NodeEvent): boolean => event.kind === 'crashed' && restartCodeOf(event) === 0;

type Course = Pick<History, 'events' | 'faults'>;

/** All crashes of the history, in order. A clean exit is not a crash. */
export const deathsOf = (history: Course): readonly Death[] =>
  history.events
    .filter((event) => event.kind === 'crashed' && !isCleanExit(event))
    .map((event) => deathOf(event, history));

function deathOf(event: NodeEvent, history: Course): Death {
  if (isProgrammingError(event)) return { event, of: 'bug' };
  const exempt = (exemption: Exemption, fault: Fault): Death => ({ event, of: 'fault', fault, exemption });
  const { cause, suspect } = injectedErrorAt(event, history);
  if (cause !== undefined) return exempt('injected-error', cause);
  if (!isFatal(event)) {
    const removal = removalAt(event, history);
    if (removal !== undefined) return exempt('removed-member', removal);
    const disturbance = isRestarted(event) ? disturbanceAt(event.at, history) : undefined;
    if (disturbance !== undefined) return exempt('restart-policy', disturbance);
  }
  return suspect === undefined ? { event, of: 'bug' } : { event, of: 'unclear', fault: suspect };
}

/** Finds the fault whose error the node's last output names, or else one that was active and can be fatal. */
function injectedErrorAt(event: NodeEvent, history: Course): { readonly cause?: Fault; readonly suspect?: Fault } {
  const { at, node, name: lastOutput = '' } = event;
  let suspect: Fault | undefined;
  for (const fault of injectedFaults(history)) {
    if (!fault.nodes.includes(node) || at < fault.from) continue;
    for (const { output, permanent } of (fault.mayKill ?? []).flatMap((need) => causeOf(need) ?? [])) {
      const active = permanent === true || fault.until === undefined || at < fault.until;
      const affected = active || at - lastAffectedAt(fault.until as Nanos, event, history.events) <= exitGracePeriod;
      if (affected && output.test(lastOutput)) return { cause: fault };
      if (active) suspect ??= fault;
    }
  }
  return suspect === undefined ? {} : { suspect };
}

const isRecent = ({ from, until = Number.POSITIVE_INFINITY }: Fault, at: Nanos): boolean =>
  from <= at && at <= until + recoveryTime;

/** The latest fault that can have given a node an error at that time. A hook cannot, and a call that is held is only slow. */
const disturbanceAt = (at: Nanos, history: Course): Fault | undefined =>
  injectedFaults(history).findLast(
    (fault) => fault.nemesis !== hookFault && fault.options.isHold !== true && isRecent(fault, at),
  );

/** A workload's hooks have a prefix. */
const isHook = (action: unknown, name: string): boolean => action === name || action === `hooks.${name}`;

/**
 * Finds the call of `leave` because of which the node may exit. After it has been added again, it can still find its removal in
 * the log, but only while it catches up.
 */
function removalAt({ at, node }: NodeEvent, history: Course): Fault | undefined {
  const lastCallOf = (hook: string): Fault | undefined =>
    injectedFaults(history).findLast(
      ({ nemesis, options, from }) =>
        nemesis === hookFault && isHook(options.action, hook) && options.input === node && from <= at,
    );
  const [leave, join] = [lastCallOf('leave'), lastCallOf('join')];
  if (leave === undefined || join === undefined || join.from < leave.from) return leave;
  const outcome = history.events.find(
    (event) => event.name === hookOutcomeNote && isHook(Object(event.data).action, 'join') && event.at >= join.from,
  );
  const isBack = Object(outcome?.data).type === 'ok';
  const isCatchingUp = isRecent(join, at) || disturbanceAt(at, history) !== undefined;
  return !isBack || isCatchingUp ? leave : undefined;
}

/** The last time the node could see an error from the fault. A node that is paused at the heal sees it when it resumes. */
function lastAffectedAt(healedAt: Nanos, { node }: NodeEvent, events: readonly NodeEvent[]): Nanos {
  const lifecycle = events.filter((event) => event.node === node && event.kind !== 'note');
  const next = lifecycle.findIndex(({ at }) => at > healedAt);
  return lifecycle[next - 1]?.kind === 'paused' ? (lifecycle[next] as NodeEvent).at : healedAt;
}
