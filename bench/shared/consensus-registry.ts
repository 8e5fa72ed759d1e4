/**
 * The registry for the workers of `consensus.ts` and `guided.ts`: consensus with an extra pattern that runs the
 * reference under the `severe` preset. The pattern is too slow for the default suite, so it is not part of the target.
 */
import { progress } from '../../checkers/availability/progress.ts';
import { seconds } from '../../harness/core/model/define.ts';
import type { Control } from '../../harness/core/model/target.ts';
import { presets } from '../../nemeses/presets.ts';
import { definePattern } from '../../targets/catalogue/define.ts';
import type { Target } from '../../targets/catalogue/flaws.ts';
import { common } from '../../targets/mechanisms/consensus/patterns/scenario.ts';
import { consensus } from '../../targets/mechanisms/consensus/patterns.ts';

export { nemeses } from '../../targets/catalogue.ts';
export { workloads } from '../../workloads/index.ts';

/** @param members the number of initial members among the five nodes, or 0 for all; the others are spares */
const controlOf = (workload: string, members: number): Control => ({
  name: members === 0 ? workload : `${workload}-with-spares`,
  about: `10 s of severe faults under the ${workload} workload, then a majority must recover within 3 s`,
  scenario: {
    ...common,
    workload,
    duration: seconds(10),
    settings: { members },
    // A cluster with spares needs all initial members to bootstrap, so faults start after 1 s.
    faults: members === 0 ? presets.severe : [{ at: seconds(1), of: { parallel: presets.severe } }],
    liveness: { within: seconds(3) },
    checkers: [...common.checkers, progress()],
  },
});

export const stressPattern = definePattern({
  id: 'consensus/stress',
  title: 'All faults at once',
  card: { section: 'Stress test', symptoms: 'None expected.' },
  worlds: ['sim'],
  controls: [controlOf('register', 0), controlOf('append', 0), controlOf('register', 3), controlOf('append', 3)],
});

const target: Target = { ...consensus, patterns: [...consensus.patterns, stressPattern] };

export const targets = { consensus: target };
