/** What the patterns of several systems have in common. */
import { availability } from '../../../checkers/availability/availability.ts';
import { seconds } from '../../../harness/core/model/define.ts';
import type { FailurePattern, FaultRule, Scenario, Target } from '../../../harness/core/model/target.ts';
import type { JsonObject, Nanos } from '../../../harness/core/model/types.ts';

/** `Target.roles` where all nodes are alike. */
export const allOfRole =
  (role: string): Target['roles'] =>
  (count) =>
    Object.fromEntries(Array.from({ length: count }, (_, index) => [`n${index + 1}`, role]));

/** `Target.roles` where the first nodes have one of these roles each, and all others the last one. */
export const rolesInOrder =
  (...roles: readonly string[]): Target['roles'] =>
  (count) =>
    Object.fromEntries(
      Array.from({ length: count }, (_, index) => [
        `n${index + 1}`,
        roles[Math.min(index, roles.length - 1)] as string,
      ]),
    );

/** A load that a small machine carries beside the cluster. */
export const lightLoad = {
  concurrency: 6,
  rate: 40,
  duration: seconds(5),
  settle: seconds(1),
  observeEvery: seconds(1),
  faults: [],
  checkers: [availability()],
} as const;

/** One fault, between two moments that are given in seconds. */
export const between = (from: number, until: number, nemesis: string, options: JsonObject = {}): FaultRule => ({
  nemesis,
  options,
  first: seconds(from),
  lasts: seconds(until - from),
});

/** Options of `partition` that cut off whom others call their `target`: `primary`, `random` or a node. */
export const isolating = (target: string): JsonObject =>
  target === 'primary' || target === 'random'
    ? { shape: `isolate-${target}` }
    : { shape: 'isolate-random', node: target };

interface MixedFaults extends Partial<Scenario> {
  readonly workload: string;
  /** What must hold, as a clause. */
  readonly promise: string;
  /** `primary`, `random` or a node. */
  readonly target: string;
  /** Seconds that each fault lasts, and the calm after it: long enough for the system to notice. */
  readonly lasts: number;
}

/** The pattern `<system>/consistency`: the safe settings under a partition, a pause and a kill. */
export function underMixedFaults(system: string, { promise, target, lasts, ...rest }: MixedFaults): FailurePattern {
  const faults = ['partition', 'pause', 'kill'].map((nemesis, turn) =>
    between(2 + 2 * turn * lasts, 2 + (2 * turn + 1) * lasts, nemesis, {
      ...(nemesis === 'partition' ? isolating(target) : { target }),
      patienceMs: lasts * 1000,
    }),
  );
  const scenario = { ...lightLoad, duration: seconds(2 + 6 * lasts), settle: seconds(3), faults, ...rest };
  return {
    id: `${system}/consistency`,
    title: 'The safe settings under a partition, a pause and a kill',
    card: {
      section: 'pitchpole: Real systems, Safe settings under mixed faults',
      symptoms: `It no longer holds that ${promise}`,
    },
    worlds: ['docker'],
    flaws: [],
    controls: [{ name: scenario.workload, about: promise, scenario }],
  };
}

/** A partition, a pause and a kill in turn, without end. Each lasts so long, and so does the calm after it. */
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

/** The clock of whoever leads is wrong by some seconds, and right again. */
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
