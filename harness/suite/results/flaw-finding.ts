/** Turns the runs of one flaw into its finding, for a suite, a merged suite and a single run alike. */

import type { FlawEvidence, FlawFinding, RunResult } from '../../core/model/finding.ts';
import type { Flaw } from '../../core/model/target.ts';
import type { WorldKind } from '../../core/model/types.ts';
import { defined } from '../../core/util/defined.ts';
import { isPlanned, type Overrides } from '../../run/run-config.ts';
import { conclude, type Evidence } from './conclude.ts';
import { addFixedRuns, bestOf, fixedRunsOf } from './runs.ts';

/** How the runs were configured. */
export interface FlawContext extends Pick<Evidence, 'repeated' | 'single' | 'missing'> {
  readonly flaw: Flaw;
  readonly world: WorldKind;
  readonly overrides: Overrides;
  readonly guided: boolean;
  readonly baseSeed: number;
  readonly seeds: number;
}

/** The totals of a flaw's runs, and the runs that the report shows. */
export interface FlawRuns
  extends FlawEvidence,
    Pick<FlawFinding, 'flawed' | 'shrunk' | 'fixed' | 'resolved' | 'claims'> {}

export function findingOfFlaw(runs: FlawRuns, context: FlawContext): FlawFinding {
  const { flaw, overrides, repeated, single, missing } = context;
  const { searched, acquitted, crashed, crashedIn, interrupted, flawed, shrunk, fixed, resolved, claims } = runs;
  const extra = extraRun(runs, context);
  const all = extra === undefined ? acquitted : addFixedRuns(acquitted, fixedRunsOf(extra));
  const { status, because, run } = conclude(flaw, {
    ...all,
    flawedTried: searched.tried,
    fixedTried: all.tried,
    asPlanned: isPlanned(overrides),
    interrupted,
    ...defined({ flawed: bestOf(searched), crashed, crashedIn, repeated, single, missing }),
  });
  // A guided run can only be replayed from its stored history.
  const canReplay = run !== undefined && (run.bred === undefined || runs[run.variant]?.seed === run.seed);
  return {
    flaw,
    status,
    because,
    ...(canReplay ? { decisiveRun: { variant: run.variant, seed: run.seed } } : {}),
    ...defined({ flawed, shrunk, fixed, resolved, claims }),
    flawedTried: searched.tried,
    fixedTried: all.tried,
    fixedConvicted: all.convicted.map(({ seed }) => seed),
    fixedUnknown: all.unknown.length,
    ...defined({ leastServed: acquitted.leastServed, faultPairs: acquitted.faultPairs }),
    operations: searched.operations + all.operations,
    faults: searched.faults + all.faults,
    ...(Object.keys(acquitted.marks).length === 0 ? {} : { marks: acquitted.marks }),
  };
}

/**
 * In the simulator, the fixed variant is also run on the seed on which the buggy one failed. That counts as an extra run if the
 * seed is outside the fixed variant's range, or if the search was guided.
 */
function extraRun(runs: FlawRuns, { world, guided, baseSeed, seeds }: FlawContext): RunResult | undefined {
  const { searched, acquitted, fixed, paired = fixed } = runs;
  const best = bestOf(searched);
  if (world !== 'sim' || acquitted.convicted.length > 0 || best === undefined) return undefined;
  return paired?.seed === best.seed && (guided || (best.seed - baseSeed) >>> 0 >= seeds) ? paired : undefined;
}
