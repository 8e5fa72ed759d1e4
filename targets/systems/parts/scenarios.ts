/** Roles, loads and faults shared by the patterns of several systems. */
import { availability } from '#checkers/availability/availability';
import { seconds } from '#harness/core/model/define';
import type { Control, DocumentCard, FaultRule, Scenario } from '#harness/core/model/target';
import type { JsonObject, Nanos } from '#harness/core/model/types';
import type { FailurePattern, Target } from '../../catalogue/flaws.ts';

/** Implements `Target.roles` for a cluster in which all nodes have the same role. */
export const allOfRole =
  (role: string): Target['roles'] =>
  (count) =>
    Object.fromEntries(Array.from({ length: count }, (_, index) => [`n${index + 1}`, role]));

/** Implements `Target.roles` by assigning the roles in order. Any remaining nodes get the last role. */
export const rolesInOrder =
  (...roles: readonly string[]): Target['roles'] =>
  (count) =>
    Object.fromEntries(
      Array.from({ length: count }, (_, index) => [
        `n${index + 1}`,
        roles[Math.min(index, roles.length - 1)] as string,
      ]),
    );

/** A load light enough to run on the same small machine as the cluster. */
export const lightLoad = {
  concurrency: 6,
  rate: 40,
  duration: seconds(5),
  settle: seconds(1),
  observeEvery: seconds(1),
  faults: [],
  checkers: [availability()],
} as const;

/** One fault between two times, given in seconds. */
export const between = (from: number, until: number, nemesis: string, options: JsonObject = {}): FaultRule => ({
  nemesis,
  options,
  first: seconds(from),
  lasts: seconds(until - from),
});

/** The options that make `partition` isolate a target: `primary`, `random` or a node name. */
export const isolating = (target: string): JsonObject =>
  target === 'primary' || target === 'random'
    ? { shape: `isolate-${target}` }
    : { shape: 'isolate-random', node: target };

interface MixedFaults extends Partial<Scenario>, Required<Pick<DocumentCard, 'detection' | 'prevention'>> {
  readonly workload: string;
  /** The property that must hold, as a clause. */
  readonly invariant: string;
  /** `primary`, `random` or a node name. */
  readonly target: string;
  /** The duration of each fault and of the gap after it. It must be long enough for the system to detect the fault. */
  readonly faultSeconds: number;
  /** Further tests of the safe settings, such as `killAll`. */
  readonly controls?: readonly Control[];
}

/** The pattern `<system>/consistency`: the safe settings under a partition, a pause and a kill. */
export function underMixedFaults(
  system: string,
  { invariant, detection, prevention, target, faultSeconds, controls = [], ...rest }: MixedFaults,
): FailurePattern {
  const faults = ['partition', 'pause', 'kill'].map((nemesis, turn) =>
    between(2 + 2 * turn * faultSeconds, 2 + (2 * turn + 1) * faultSeconds, nemesis, {
      ...(nemesis === 'partition' ? isolating(target) : { target }),
      patienceMs: faultSeconds * 1000,
    }),
  );
  const scenario = { ...lightLoad, duration: seconds(2 + 6 * faultSeconds), settle: seconds(3), faults, ...rest };
  return {
    id: `${system}/consistency`,
    title: 'Safe settings under a partition, a pause and a kill',
    card: {
      section: 'pitchpole: Real systems, Safe settings under mixed faults',
      symptoms: `A failure would show as a violation of this property of ${system}: ${invariant}.`,
      causes:
        'No cause is known: these settings are expected to pass. A failure can come from the system, its client or the test setup, so start with the fault that preceded it.',
      detection,
      prevention,
    },
    worlds: ['docker'],
    controls: [{ name: scenario.workload, about: invariant, scenario }, ...controls],
  };
}

/** Cycles through a partition, a pause and a kill. Each fault, and the gap after it, has the given duration. */
export const faultsInTurn = (lasts: Nanos, target = 'primary'): readonly FaultRule[] =>
  [
    { nemesis: 'partition', options: { shape: 'random' } },
    { nemesis: 'pause', options: { target } },
    { nemesis: 'kill', options: { target } },
  ].map(({ nemesis, options }, turn) => ({
    nemesis,
    options: { ...options, patienceMs: lasts / 1e6 },
    first: [seconds(2) + 2 * turn * lasts, seconds(3) + 2 * turn * lasts],
    lasts,
    gap: 5 * lasts,
  }));

/** Skews the leader's clock by a few seconds and resets it, twice. */
export const clockJumps: readonly FaultRule[] = [
  {
    nemesis: 'clock',
    options: { target: 'primary' },
    first: [seconds(2), seconds(3)],
    lasts: seconds(2),
    gap: seconds(2),
    times: 2,
  },
];
