/**
 * Runs one random fault schedule on containers for `bench/soak.ts`, which may kill it at any time. It takes the seed as its
 * argument and prints the result as the last line of stdout.
 */

import { every, fault, mix } from '../../harness/core/faults/fault-plan.ts';
import { milliseconds, seconds } from '../../harness/core/model/define.ts';
import type { FaultPlan } from '../../harness/core/model/target.ts';
import { crashesOf } from '../../harness/run/crashes.ts';
import { runOnce } from '../../harness/run/run.ts';
import { presets } from '../../nemeses/presets.ts';
import { nemeses } from '../../targets/catalogue.ts';
import { common } from '../../targets/mechanisms/consensus/patterns/scenario.ts';
import { consensus } from '../../targets/mechanisms/consensus/patterns.ts';
import { workloads } from '../../workloads/index.ts';
import type { SoakedRun } from './schedule.ts';

/** All nemeses with equal probability, up to three at a time. */
const everything: readonly FaultPlan[] = [0, 1, 2].map(() =>
  every(
    { share: [0.1, 0.25] },
    mix(
      ...Object.keys(nemeses)
        .filter((name) => name !== 'dependency')
        .map((name) => [1, fault(name, { share: [0.05, 0.3] })] as const),
    ),
  ),
);

const seed = Number(process.argv[2]);
const plans: readonly (readonly [string, readonly FaultPlan[]])[] = [
  ['everything', everything],
  ['severe', presets.severe],
  ['everything', everything],
  ['moderate', presets.moderate],
];
const [planName, faults] = plans[seed % plans.length] as (typeof plans)[number];

const { history, doubts, valid, anomalies } = await runOnce({
  target: consensus,
  settings: consensus.reference,
  seed,
  world: 'docker',
  registries: { nemeses, workloads },
  scenario: {
    ...common,
    // The run can be short, because only leftovers matter and the fault plan scales with the duration.
    nodes: 3,
    workload: 'register',
    duration: seconds(3),
    settle: milliseconds(200),
    faults,
  },
});
const crashed = history.events.filter(({ kind }) => kind === 'crashed').length;
const crashWarnings = crashesOf(history);
const result: SoakedRun = {
  faultPlan: planName,
  valid: String(valid),
  anomalies,
  crashed,
  struck: history.faults.flatMap(({ nemesis, skipped }) => (skipped === undefined ? [nemesis] : [])),
  skipped: history.faults.flatMap(({ nemesis, skipped }) => (skipped === undefined ? [] : [`${nemesis}: ${skipped}`])),
  // A crash that a fault caused is counted above, and is not a sign of an unverified fault.
  doubts: doubts.filter((doubt) => !crashWarnings.includes(doubt)),
};
process.stdout.write(`${JSON.stringify(result)}\n`);
process.exit(0);
