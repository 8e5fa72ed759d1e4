/** What the scenarios of the quorum store have in common. */

import { crashes } from '../../../../checkers/availability/crashes.ts';
import { served } from '../../../../checkers/availability/served.ts';
import { agreement } from '../../../../checkers/consistency/agreement.ts';
import { milliseconds } from '../../../../harness/core/model/define.ts';
import type { FaultRule, Scenario } from '../../../../harness/core/model/target.ts';
import { often, usual, within } from '../../parts/scenario.ts';

/** Longer than requests wait for their quorum. */
const settle = milliseconds(1500);

/** One value a key, and every read the newest. */
export const registers: Scenario = {
  ...usual,
  settle,
  workload: 'register',
  workloadOptions: { casShare: 0 },
  settings: { conflicts: 'latest' },
  faults: [],
  checkers: [crashes(), served({ medianMs: 30 })],
};

/** Containers on busy cores: a node may take as long to answer as a whole quorum does in the simulator. */
export const patient = { settle: milliseconds(4000), settings: { patienceMs: 1600 } };

/** Members that clients add to sets, each after what it has read: none may be lost, and all nodes have them in the end. */
export const sets: Scenario = {
  ...usual,
  // Several clients at each node: what one coordinator writes can be concurrent too.
  concurrency: 15,
  settle,
  workload: 'set',
  workloadOptions: { keys: 2, operationsPerKey: 25 },
  faults: [],
  checkers: [agreement(), crashes(), served({ medianMs: 30 })],
};

/** What nodes may lose: their disks (few at a time), what was not on them yet (all at once), and each other. */
export const mishaps: readonly FaultRule[] = [
  often('wipe'),
  often('power', { target: 'all' }, within(50, 300)),
  often('disk-slow', { target: 'all', byMs: 30 }),
  often('partition'),
  often('partition', { shape: 'one-way' }),
  often('slow', { meanMs: 40, target: 'all' }),
];
