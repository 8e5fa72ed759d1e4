/**
 * Finds the cause of each exit of a node: a bug, or a fault that allows it. `docs/reference/exemptions.md` has the rules.
 *
 * A programming error, such as a failed assertion, is always a bug. A panic or a fatal signal is one too, unless the node's
 * last output names the error that a fault has injected. If such a fault is active and the output names no cause, the cause is unclear.
 */

import { disturbanceOf, isRecent, recentFaults } from '../exemptions/disturbances.ts';
import type { Exemption } from '../exemptions/exemptions.ts';
import { detailsOf, fatalSignalOf, isFatal, isProgrammingError } from '../exemptions/fatal-exits.ts';
import type { Capability } from '../faults/cluster.ts';
import { hookFault, hookOutcomeNote } from '../model/steps.ts';
import type { Fault, History, Nanos, NodeEvent, NodeId } from '../model/types.ts';
import { injectedFaults } from './phases.ts';

export interface Death {
  /** One of `crashesIn`. */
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
  /** Programs have too many words for it, so it explains any exit that the program has chosen. */
  readonly explainsOrderlyExits?: true;
  /** It also explains an exit with this signal, which a shell passes on from its command. */
  readonly signal?: string;
  /** How long after the heal it can still end a process. Default: `exitGracePeriod`. */
  readonly outlasts?: Nanos;
}

/** A JVM remembers a failed lookup for 10 s (`networkaddress.cache.negative.ttl`), and then takes a moment to exit. */
export const dnsGracePeriod: Nanos = 11_000_000_000;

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
  dns: {
    output: /\bEAI_AGAIN\b|\bESERVFAIL\b|UnknownHost|name resolution|\blookup \S+ on\b/i,
    explainsOrderlyExits: true,
    outlasts: dnsGracePeriod,
  },
  'kill-process': { output: /\bSIGKILL\b|signal: killed|signal 9\b/, explainsOrderlyExits: true, signal: 'SIGKILL' },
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

/** The note that a process has died of a signal while its node lives on. Data: `exitCode`, `process` and the last `output`. */
export const processCrashNote = 'process-crashed';

/** Whether the container's restart policy starts it again after this exit. */
export const isRestarted = (exit: NodeEvent): boolean => detailsOf(exit).restartedAfterCode !== undefined;

/** The node's last start, exit, pause or resumption before `time`. */
export const lastChangeOf = ({ events }: Pick<History, 'events'>, id: NodeId, time = Number.POSITIVE_INFINITY) =>
  events.findLast(({ node, kind, at }) => node === id && kind !== 'note' && at < time);

/** An exit with code 0 that is followed by a restart, and that no uncaught error has caused. */
export const isCleanExit = (event: NodeEvent): boolean =>
  event.kind === 'crashed' && detailsOf(event).restartedAfterCode === 0 && !detailsOf(event).isUncaught;

type Course = Pick<History, 'events' | 'faults'>;

/** All crashes of the history, in order. A clean exit is not a crash. */
export const deathsOf = (history: Course): readonly Death[] =>
  crashesIn(history)
    .filter((event) => !isCleanExit(event))
    .map((event) => deathOf(event, history));

/** The `crashed` events, and one like them for each other process of a node that has crashed. */
export function crashesIn({ events }: Pick<History, 'events'>): NodeEvent[] {
  const exits = events.filter(({ kind }) => kind === 'crashed');
  return events.flatMap((event): NodeEvent[] => {
    if (event.kind === 'crashed') return [event];
    if (event.kind !== 'note' || event.name !== processCrashNote) return [];
    const { output, ...data } = Object(event.data);
    const crash: NodeEvent = { ...event, kind: 'crashed', name: output, data };
    return exits.some((exit) => passesOn(exit, crash)) ? [] : [crash];
  });
}

/** A shell exits with the signal of its command, which is one crash. */
const passesOn = (exit: NodeEvent, crash: NodeEvent): boolean =>
  exit.node === crash.node &&
  Math.abs(exit.at - crash.at) <= exitGracePeriod &&
  fatalSignalOf(exit) === fatalSignalOf(crash);

function deathOf(event: NodeEvent, history: Course): Death {
  if (isProgrammingError(event)) return { event, of: 'bug' };
  const exempt = (exemption: Exemption, fault: Fault): Death => ({ event, of: 'fault', fault, exemption });
  const { cause, suspect } = injectedErrorAt(event, history);
  if (cause !== undefined) return exempt('injected-error', cause);
  if (!isFatal(event)) {
    const removal = removalAt(event, history);
    if (removal !== undefined) return exempt('removed-member', removal);
    const disturbance = isRestarted(event) ? disturbanceOf(event, history) : undefined;
    if (disturbance !== undefined) return exempt('restart-policy', disturbance);
  }
  return suspect === undefined ? { event, of: 'bug' } : { event, of: 'unclear', fault: suspect };
}

/** Finds the fault whose error the node's last output names, or else one that was active and can be fatal. */
function injectedErrorAt(event: NodeEvent, history: Course): { readonly cause?: Fault; readonly suspect?: Fault } {
  const { at, node } = event;
  let suspect: Fault | undefined;
  for (const fault of injectedFaults(history)) {
    if (!fault.nodes.includes(node) || at < fault.from) continue;
    for (const cause of (fault.mayKill ?? []).flatMap((need) => causeOf(need) ?? [])) {
      const active = cause.permanent === true || fault.until === undefined || at < fault.until;
      const affected =
        active ||
        at - lastAffectedAt(fault.until as Nanos, event, history.events) <= (cause.outlasts ?? exitGracePeriod);
      if (affected && explains(cause, event)) return { cause: fault };
      if (active && !cause.explainsOrderlyExits) suspect ??= fault;
    }
  }
  return suspect === undefined ? {} : { suspect };
}

function explains({ output, explainsOrderlyExits, signal }: Cause, exit: NodeEvent): boolean {
  if (output.test(exit.name ?? '') || (explainsOrderlyExits && !isFatal(exit))) return true;
  return signal !== undefined && fatalSignalOf(exit) === signal;
}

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
  const isCatchingUp = isRecent(join, at) || recentFaults(at, history).length > 0;
  return !isBack || isCatchingUp ? leave : undefined;
}

/** The last time the node could see an error from the fault. A node that is paused at the heal sees it when it resumes. */
function lastAffectedAt(healedAt: Nanos, { node }: NodeEvent, events: readonly NodeEvent[]): Nanos {
  const lifecycle = events.filter((event) => event.node === node && event.kind !== 'note');
  const next = lifecycle.findIndex(({ at }) => at > healedAt);
  return lifecycle[next - 1]?.kind === 'paused' ? (lifecycle[next] as NodeEvent).at : healedAt;
}
