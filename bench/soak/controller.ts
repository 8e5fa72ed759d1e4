/**
 * One random schedule on containers, for `bench/soak.ts`, which may kill it at any moment. Its argument is the seed; its
 * last line on stdout says how the run went.
 */

import { every, fault, mix } from '../../harness/core/faults/fault-plan.ts';
import { milliseconds, seconds } from '../../harness/core/model/define.ts';
import type { FaultPlan } from '../../harness/core/model/target.ts';
import { runOnce } from '../../harness/run/run.ts';
import { presets } from '../../nemeses/presets.ts';
import { nemeses } from '../../targets/catalogue.ts';
import { common } from '../../targets/mechanisms/consensus/patterns/scenario.ts';
import { consensus } from '../../targets/mechanisms/consensus/patterns.ts';
import { workloads } from '../../workloads/index.ts';
import type { SoakedRun } from './schedule.ts';

/** Every nemesis there is, as often as any other, several at a time. */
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
const skies: readonly (readonly [string, readonly FaultPlan[]])[] = [
  ['everything', everything],
  ['hurricane', presets.hurricane],
  ['everything', everything],
  ['gale', presets.gale],
];
const [weather, faults] = skies[seed % skies.length] as (typeof skies)[number];

const { history, doubts, valid, anomalies } = await runOnce({
  ...{ target: consensus, variant: consensus.reference, seed, world: 'docker', registries: { nemeses, workloads } },
  scenario: {
    ...common,
    // Short, since what is looked at is what it leaves; the fault plan is given in shares, and so there is no less of it.
    ...{ nodes: 3, workload: 'register', duration: seconds(3), settle: milliseconds(200), faults },
  },
});
const crashed = history.events.filter(({ kind }) => kind === 'crashed').length;
const result: SoakedRun = {
  ...{ weather, valid: String(valid), anomalies, crashed },
  struck: history.faults.flatMap(({ nemesis, skipped }) => (skipped === undefined ? [nemesis] : [])),
  skipped: history.faults.flatMap(({ nemesis, skipped }) => (skipped === undefined ? [] : [`${nemesis}: ${skipped}`])),
  // Nodes that the fault plan crashed are told apart: their crash is an effect of a fault, and no doubt of one.
  doubts: doubts.filter((doubt) => !/^\S+ crashed after /.test(doubt)),
};
process.stdout.write(`${JSON.stringify(result)}\n`);
process.exit(0);
