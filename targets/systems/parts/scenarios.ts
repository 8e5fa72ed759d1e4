/** What the patterns of several systems have in common. */
import { seconds } from '../../../harness/core/define.ts';
import type { FaultRule, Target } from '../../../harness/core/target.ts';
import type { Nanos } from '../../../harness/core/types.ts';

/** `Target.roles` where all nodes are alike. */
export const allOfRole =
  (role: string): Target['roles'] =>
  (count) =>
    Object.fromEntries(Array.from({ length: count }, (_, index) => [`n${index + 1}`, role]));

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
