/** From the runs of one flaw to its finding: the same for a suite on one machine and for the parts of one that ran on several. */

import type { Acquitted, FlawEvidence, FlawFinding, RunResult, Searched } from '../../core/model/finding.ts';
import type { Flaw } from '../../core/model/target.ts';
import type { WorldKind } from '../../core/model/types.ts';
import { defined } from '../../core/util/defined.ts';
import { isPlanned, type Overrides } from '../../run/run-config.ts';
import { conclude } from './conclude.ts';

/** Under which circumstances the runs took place. */
export interface FlawCircumstances {
  readonly flaw: Flaw;
  readonly world: WorldKind;
  readonly overrides: Overrides;
  readonly guided: boolean;
  readonly baseSeed: number;
  readonly seeds: number;
  /** Each seed was run several times. */
  readonly repeated?: boolean;
}

/** The runs with what the report shows of them. */
export interface FlawRuns
  extends FlawEvidence,
    Pick<FlawFinding, 'flawed' | 'shrunk' | 'fixed' | 'resolved' | 'claims'> {}

/** Which of the flawed runs says most. */
export const bestOf = ({ found, silent, other, last }: Searched): RunResult | undefined =>
  found ?? silent ?? other ?? last;

/** Which of the fixed runs is to be looked at; undefined where all went well. */
export const shownOf = ({ convicted, unknown, alarmed }: Acquitted): RunResult | undefined =>
  convicted[0] ?? unknown[0] ?? alarmed[0];

/** @param missing why not all runs are there, where a part of the suite is lost */
export function findingOfFlaw(runs: FlawRuns, circumstances: FlawCircumstances, missing?: string): FlawFinding {
  const { flaw, overrides, repeated = false } = circumstances;
  const { searched, acquitted, crashed, interrupted, flawed, shrunk, fixed, resolved, claims } = runs;
  const best = bestOf(searched);
  const extra = fixed !== undefined && isExtra(runs, circumstances) ? [fixed] : [];
  const convicted = [...acquitted.convicted, ...extra.filter(({ valid }) => valid === 'invalid')];
  const unknown = [...acquitted.unknown, ...extra.filter(({ valid }) => valid === 'unknown')];
  const alarmed = [
    ...acquitted.alarmed,
    ...extra.filter(({ valid, signal }) => valid === 'valid' && signal !== undefined),
  ];
  const fixedTried = acquitted.tried + extra.length;
  const { status, because } = conclude(flaw, {
    ...{ asPlanned: isPlanned(overrides), repeated },
    ...{ flawedTried: searched.tried, fixedTried, convicted, unknown, alarmed, interrupted },
    ...defined({ flawed: best, crashed, missing }),
  });
  const sum = (what: 'operations' | 'faults'): number =>
    extra.reduce((total, run) => total + run[what], searched[what] + acquitted[what]);
  return {
    flaw,
    status,
    because,
    ...defined({ flawed, shrunk, fixed, resolved, claims }),
    flawedTried: searched.tried,
    fixedTried,
    fixedConvicted: convicted.map(({ seed }) => seed),
    fixedUnknown: unknown.length,
    ...defined({ leastServed: acquitted.leastServed }),
    operations: sum('operations'),
    faults: sum('faults'),
    ...(Object.keys(acquitted.marks).length === 0 ? {} : { marks: acquitted.marks }),
  };
}

/**
 * In the simulator the fixed variant is shown on the seed that convicted the flawed one. That may lie beyond those that it was tried
 * on, or have been guided for the flawed one alone: then it was one run more.
 */
function isExtra({ searched, acquitted }: FlawRuns, { world, guided, baseSeed, seeds }: FlawCircumstances): boolean {
  if (world !== 'sim' || acquitted.convicted.length > 0) return false;
  const best = bestOf(searched);
  return best !== undefined && (guided || (best.seed - baseSeed) >>> 0 >= seeds);
}
