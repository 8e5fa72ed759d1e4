/** When a run came to the states of the document's diagram. Each has a sign of its own, and none is concluded from another. */

import { milliseconds } from '../../../../harness/core/model/define.ts';
import type { Fault, History, Nanos, Operation } from '../../../../harness/core/model/types.ts';
import { field } from '../../../mechanisms/parts/fields.ts';
import { notesOf } from '../../../mechanisms/parts/notes.ts';
import type { GatewayState } from '../gateway.ts';
import { settingsOf } from '../settings.ts';

export const failureStates = [
  'PartitionFailure',
  'ConsensusLoss',
  'ReplicationLag',
  'CacheInvalidation',
  'LoadImbalance',
  'CircuitOpen',
  'ServiceDegraded',
] as const;
export const recoveryStates = [
  'LoadRebalance',
  'CacheWarm',
  'ReplicationCatchup',
  'ConsensusReform',
  'PartitionHeal',
  'HealthySystem',
] as const;

export type FailureState = (typeof failureStates)[number];
export type StateName = FailureState | (typeof recoveryStates)[number];
export type Times = Readonly<Partial<Record<StateName, Nanos | undefined>>>;

type Look = GatewayState & { readonly at: Nanos };

/** Longer than elections take. */
const lostAfterMs = 2500;

export function timesOf(history: History): Times {
  const split = history.faults.find(({ nemesis, skipped }) => nemesis === 'split' && skipped === undefined);
  if (split === undefined) return {};
  const { mostLagMs } = settingsOf(history.header.variant);
  const looks = history.observations.flatMap(({ at, state }): Look[] =>
    field(state, 'lagMs') === null ? [] : [{ ...(state as GatewayState), at }],
  );
  const first = (since: Nanos | undefined, shows: (look: Look, place: number) => boolean): Look | undefined =>
    since === undefined ? undefined : looks.find((look, place) => look.at >= since && shows(look, place));
  const isUneven = (_: Look, place: number): boolean => hasHotspot(looks.slice(Math.max(0, place - 2), place + 1));
  const isWell = (look: Look): boolean =>
    look.undecidedMs <= lostAfterMs && look.lagMs <= mostLagMs && look.cached > 0 && look.openCircuits === 0;

  const failure = {
    PartitionFailure: split.from,
    ConsensusLoss: first(split.from, ({ undecidedMs }) => undecidedMs > lostAfterMs)?.at,
    ReplicationLag: first(split.from, ({ lagMs }) => lagMs > mostLagMs)?.at,
    // A cache that has not been filled yet was not invalidated.
    CacheInvalidation: first(first(0, ({ cached }) => cached > 0)?.at, ({ cached }) => cached === 0)?.at,
    LoadImbalance: first(split.from, isUneven)?.at,
    CircuitOpen: notesOf(history, 'circuit opened')[0]?.at,
    ServiceDegraded: history.operations.filter(isTurnedAway)[9]?.returnedAt,
  };
  const shifted = failure.LoadImbalance && history.faults.find(({ nemesis }) => nemesis === 'operator')?.from;
  const caughtUp = first(failure.ReplicationLag, ({ lagMs }) => lagMs <= mostLagMs);
  return {
    ...failure,
    LoadRebalance: first(shifted, (look, place) => look.openCircuits === 0 && !isUneven(look, place))?.at,
    CacheWarm: first(failure.CacheInvalidation, ({ cached }) => cached > 0)?.at,
    ReplicationCatchup: caughtUp?.at,
    ConsensusReform: reformedAt(first(failure.ConsensusLoss, ({ undecidedMs }) => undecidedMs <= lostAfterMs)),
    PartitionHeal: healBegunAt(history, split),
    HealthySystem: first(split.until, (look) => isWell(look) && look.up === look.reads.length)?.at,
  };
}

export const isTurnedAway = ({ completion }: Operation): boolean =>
  completion.type === 'fail' && completion.error === 'circuit open';

const reformedAt = (look: Look | undefined): Nanos | undefined => look && look.at - milliseconds(look.undecidedMs);

/** On containers a heal is recorded when it has been proven, and packets pass before that. */
function healBegunAt({ header }: History, { nemesis, until }: Fault): Nanos | undefined {
  const planned = header.schedule.find((fault) => fault.nemesis === nemesis);
  return until && planned && Math.min(until, planned.at + planned.lasts);
}

/** Reads queue at one replica, look after look, and no other has half as many. */
function hasHotspot(looks: readonly Look[]): boolean {
  const isHot = ({ reads }: Look, replica: number): boolean => {
    const own = reads[replica] ?? 0;
    return own >= 5 && reads.every((count, other) => other === replica || 2 * count <= own);
  };
  return looks[0]?.reads.some((_, replica) => looks.every((look) => isHot(look, replica))) === true;
}

/** Those of these states that were reached, as they came. */
export const inOrderOfTime = <Name extends StateName>(times: Times, names: readonly Name[]): readonly Name[] =>
  names.filter((name) => times[name] !== undefined).toSorted((a, b) => Number(times[a]) - Number(times[b]));

export const inSeconds = (time: Nanos | undefined): string => `${(Number(time) / 1e9).toFixed(1)} s`;
