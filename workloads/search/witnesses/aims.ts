/**
 * What a search must put to the test before it may pass: each promise, operation and hook that the user has named. An aim says which
 * move does that, and how a history shows it.
 */

import { isOk } from '#harness/core/measure/outcomes';
import { injectedFaults } from '#harness/core/measure/phases';
import type { StepControls } from '#harness/core/model/steps';
import type { Fault, History, Nanos } from '#harness/core/model/types';
import { recreationNote } from '#harness/core/search/round';
import type { Tolerance } from '#harness/core/search/tolerances';
import { canInject, type FaultChoice } from '../faults.ts';
import type { Generation } from '../generation.ts';
import type { Damage } from '../moves/parts/damages.ts';
import { nodesToStop } from '../moves/parts/stops.ts';
import type { Move } from '../moves.ts';
import { callsOf, hookSucceeded } from './calls.ts';

export interface Aim {
  /** The promise, operation or hook, as the config names it. */
  readonly name: string;
  /** Undefined if this service or world allows no move that would test it. */
  readonly means: Means | undefined;
  /** Its faults may rule out others for the rest of the run, so it is tried last, and in either release. */
  readonly isLasting?: boolean;
  /** Its fault ends the run, so it is tried after all others, and only in a trial. A long run leaves it to the scripted scenarios. */
  readonly endsRun?: boolean;
  /** It counts only after a restart of all nodes, because a server may lose the ability in its recovery. */
  readonly needsRestart?: boolean;
  isSeenIn(history: History): boolean;
  /** Says what a history without it lacks, as a clause. */
  lackIn(history: History): string;
}

/** Restarts one node after another. A primary that was not upgraded thereby also gives way to one that was. */
export interface RestartOfEach extends Aim {
  completedIn(history: History): Nanos;
}

/** The round that brings an aim about. `after` lists the rounds that come first. */
export type Means = { readonly after?: readonly Means[] } & (
  | /** Default for `choice`: any. */
  { readonly do: 'fault'; readonly kind: string; readonly hitsAll?: boolean; readonly choice?: number }
  | { readonly do: 'damage'; readonly by: Damage }
  | { readonly do: 'move'; readonly move: Move }
  | { readonly do: 'call-each' | 'change-members' | 'roll-back' | 'lose-leader' }
);

type Span = Pick<Fault, 'from' | 'until'>;

/** In the order in which they are tried. */
export function aimsOf(controls: StepControls, generation: Generation): Aim[] {
  const crash = crashAim(controls, generation);
  const restart = restartOfEachIn(controls, generation);
  const needsRestart = restartsAll(crash) || restart !== undefined;
  return [
    ...[crash ?? [], restart ?? []].flat(),
    ...callsOf(controls, generation).map((call): Aim => ({ ...call, means: { do: 'call-each' }, needsRestart })),
    ...(generation.aims ?? []),
    ...aimsOfFaults(controls, generation),
    ...aimsOfTolerances(controls, generation),
    ...aimsOfDamage(generation),
    ...aimsOfMembers(generation).map((aim) => ({ ...aim, needsRestart })),
  ];
}

const restartsAll = (crash: Aim | undefined): boolean => crash?.means?.do === 'fault' && crash.means.hitsAll === true;

export const restartOfEachIn = (controls: StepControls, generation: Generation): RestartOfEach | undefined =>
  restartsAll(crashAim(controls, generation)) ? undefined : generation.restartOfEach;

/** An aim that a contract's rule measures under one kind of its faults. The rule has the name of the promise. */
export const measuredUnder = ({ rules }: StepControls, promise: string, kind: string, situation: string): Aim => ({
  name: promise,
  means: { do: 'fault', kind },
  isSeenIn: (history) => rules.some((rule) => rule.name === promise && !rule.check(history).abstained),
  lackIn: () => untested(promise, situation),
});

export const untested = (promise: string, because: string): string => `\`${promise}\` was not tested: ${because}`;

export const hitsAllNodes = ({ options, nodes }: Fault, { header }: History): boolean =>
  options.target === 'all' || header.nodes.every((node) => nodes.includes(node));

/** The worst crash that the service must survive. Other replicas would make up for one that has lost its data, so it hits all if it may. */
function crashAim(controls: StepControls, { faults }: Generation): Aim | undefined {
  const kind = ['power', 'kill'].find((crash) => faults.some((choice) => choice.kind === crash));
  if (kind === undefined) return undefined;
  const hitsAll = faults.some((choice) => choice.kind === kind && isOfAll(choice, controls));
  const crash = `${kind === 'power' ? 'power cut' : 'kill'}${hitsAll && controls.cluster.nodes.length > 1 ? ' of all nodes' : ''}`;
  const lack = `no ${crash} came between a write and a read`;
  return {
    name: 'survives',
    means: canInject(controls, kind) ? { do: 'fault', kind, hitsAll } : undefined,
    isSeenIn: (history) =>
      faultsIn(history, kind).some(
        (fault) => (!hitsAll || hitsAllNodes(fault, history)) && wasServedAround(fault, history),
      ),
    lackIn: (history) => `${hitsAll ? untested('survives', lack) : lack}${whyNot(controls, history, kind)}`,
  };
}

export const isOfAll = ({ hitsAll }: FaultChoice, { cluster }: StepControls): boolean =>
  hitsAll === true || cluster.nodes.length === 1;

/** The search has these faults only because of a promise. */
const promisedFaults = [
  { kind: 'torn-write', promise: 'repairsTornWrites', what: 'no power cut came in the middle of a write' },
  { kind: 'clock', promise: 'toleratesClockJumps', what: 'no clock was set' },
];

const aimsOfFaults = (controls: StepControls, { faults }: Generation): Aim[] =>
  promisedFaults
    .filter(({ kind }) => faults.some((choice) => choice.kind === kind))
    .map(({ kind, promise, what }) => ({
      name: promise,
      means: canInject(controls, kind) ? { do: 'fault', kind } : undefined,
      isSeenIn: (history) => faultsIn(history, kind).some((fault) => wasServedAround(fault, history)),
      lackIn: (history) => `${untested(promise, what)}${whyNot(controls, history, kind)}`,
    }));

/** The move that tests each, and when the history shows it. */
const toleratedFaults: Record<Tolerance, { move: Move; what: string; timesIn(history: History): readonly Span[] }> = {
  'full-disk': {
    move: { do: 'fill-disk' },
    what: 'no disk was full while clients wrote',
    timesIn: (history) => faultsIn(history, 'disk-full'),
  },
  'killed-process': {
    move: { do: 'kill-process' },
    what: 'no process of a node with several was killed',
    timesIn: (history) => faultsIn(history, 'kill-process'),
  },
  'late-dns': {
    move: { do: 'late-dns' },
    what: 'no node started while names did not resolve',
    timesIn: (history) => faultsIn(history, 'dns').filter(({ options }) => options.ownName === 'hidden'),
  },
  'new-address': {
    move: { do: 'roll', recreate: 'new-address' },
    what: 'no node with a volume got a new address',
    timesIn: ({ events }) =>
      events
        .filter(({ name, data }) => name === recreationNote && Object(data).getsNewAddress)
        .map(({ at }) => ({ from: at, until: at })),
  },
};

const aimsOfTolerances = (controls: StepControls, generation: Generation): Aim[] =>
  (generation.tolerates ?? []).map((name) => {
    const { move, what, timesIn } = toleratedFaults[name];
    const why = nodesToStop(controls, generation).length === 0 ? ' (it needs nodes that survive a kill)' : '';
    return {
      name,
      means: { do: 'move', move },
      isSeenIn: (history) => timesIn(history).some((span) => wasServedAround(span, history)),
      lackIn: () => `'${name}' of \`tolerates\` was not tested: ${what}${why}`,
    };
  });

const promisedDamages = [
  { by: 'bit-flip', promise: 'toleratesDamagedMinority', what: 'no file of a replica was damaged' },
  { by: 'wipe', promise: 'toleratesWipedMinority', what: 'no disk of a replica was erased' },
] as const;

/** A damaged node may stay down, which ends the run. */
const aimsOfDamage = ({ replicas }: Generation): Aim[] =>
  promisedDamages
    .filter(({ by }) => replicas?.damages?.includes(by))
    .map(({ by, promise, what }) => ({
      name: promise,
      means: { do: 'damage', by },
      isLasting: true,
      isSeenIn: (history) => faultsIn(history, by).length > 0,
      lackIn: (history) => `${untested(promise, what)}${whySkipped(history, by)}`,
    }));

function aimsOfMembers(generation: Generation): Aim[] {
  const { replicas, actionOfHook = (name: string): string => name } = generation;
  return ['leave', 'addLearner', 'join']
    .filter((name) => replicas?.hooks?.includes(name))
    .map((name) => ({ ...hookSucceeded(actionOfHook(name)), means: { do: 'change-members' } }));
}

const faultsIn = (history: History, nemesis: string): Fault[] =>
  injectedFaults(history).filter((fault) => fault.nemesis === nemesis);

/** Each round ends with reads of what was written before its faults. */
function wasServedAround({ from, until = Number.POSITIVE_INFINITY }: Span, { operations }: History): boolean {
  const successes = operations.filter(isOk);
  return successes.some(({ calledAt }) => calledAt < from) && successes.some(({ calledAt }) => calledAt >= until);
}

function whyNot({ cluster }: StepControls, history: History, nemesis: string): string {
  const [, obstacle] = [...cluster.cannot].find(([capability]) => capability === nemesis) ?? [];
  return obstacle === undefined ? whySkipped(history, nemesis) : ` (${obstacle})`;
}

function whySkipped({ faults }: History, nemesis: string): string {
  const reason = faults.find((fault) => fault.nemesis === nemesis && fault.skipped !== undefined)?.skipped;
  return reason === undefined ? '' : ` (${reason})`;
}
