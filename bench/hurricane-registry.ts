/**
 * What the workers of `bench/hurricane.ts` import: consensus with one more pattern, whose controls drive the reference
 * through a hurricane. It stands here and not with the target, because a suite of everything need not take this long.
 */
import { progress } from '../checkers/availability/progress.ts';
import { definePattern, seconds } from '../harness/core/model/define.ts';
import type { Control, Target } from '../harness/core/model/target.ts';
import { presets } from '../nemeses/presets.ts';
import { common } from '../targets/mechanisms/consensus/patterns/scenario.ts';
import { consensus } from '../targets/mechanisms/consensus/patterns.ts';

export { nemeses } from '../targets/catalogue.ts';
export { workloads } from '../workloads/index.ts';

/** @param members with so many of the five nodes the cluster begins, and the others are spares; 0: with all */
const through = (workload: string, members: number): Control => ({
  name: members === 0 ? workload : `${workload}-with-spares`,
  about: `ten seconds of hurricane under the workload ${workload}, then three in which a majority must serve`,
  scenario: {
    ...{ ...common, workload, duration: seconds(10), settings: { members } },
    // Where there are spares, a cluster is founded by all of its first members, and they need a moment of peace for it.
    faults: members === 0 ? presets.hurricane : [{ at: seconds(1), of: { parallel: presets.hurricane } }],
    ...{ liveness: { within: seconds(3) }, checkers: [...common.checkers, progress()] },
  },
});

export const hurricane = definePattern({
  id: 'consensus/hurricane',
  title: 'Everything at once',
  card: { section: 'not of the document', symptoms: 'None: nothing is wrong with it.' },
  worlds: ['sim'],
  flaws: [],
  controls: [through('register', 0), through('append', 0), through('register', 3), through('append', 3)],
});

const target: Target = { ...consensus, patterns: [...consensus.patterns, hurricane] };

export const targets = { consensus: target };
