/** The part of `result.ts` for one test and its runs. It also writes the fields that only the catalogue reads. */
import { mapValues } from 'es-toolkit';
import type { RunId, RunResult, SearchedTrials, TestEvidence, TestResult, Verified } from '../../core/model/finding.ts';
import type { Failure, Outcome } from '../../core/test/outcome.ts';
import { type Test, testOfControl } from '../../core/test/test.ts';
import { defined } from '../../core/util/defined.ts';
import { upgradeCoverage } from './coverage.ts';
import type * as format1 from './format-1.ts';
import { currentTestName } from './names.ts';

export const outcomeOfStatus: Readonly<Record<format1.Status, Outcome>> = {
  reproduced: 'PASS',
  'not-reproduced': 'FAIL',
  regressed: 'FAIL',
  unknown: 'INCONCLUSIVE',
  crashed: 'ERROR',
};

export function upgradeTest(pattern: string, stored: format1.FlawFinding): TestResult {
  const { flaw, status, decisiveRun, flawed, flawedTried, resolved, stability, evidence, ...rest } = stored;
  const { fixed, fixedTried, fixedConvicted, fixedUnknown, shrunk, sweep, search, ...same } = rest;
  const test = testOf({ ...flaw, name: currentTestName(pattern, flaw.name) });
  const ofBuggy = defined({ shown: flawed && upgradeRun(flawed), resolved: resolved && withRun(resolved) });
  return {
    ...same,
    test: sweep === undefined ? test : { ...test, kind: 'points' },
    outcome: outcomeOfStatus[status],
    tried: fixedTried,
    failedSeeds: fixedConvicted,
    inconclusive: fixedUnknown,
    ...(isPair(flaw) && { buggy: { tried: flawedTried, ...ofBuggy } }),
    ...(status === 'unknown' && flawed?.sabotaged === 0 && { isInapplicable: true }),
    ...defined({
      failure: failureOf(stored),
      decisiveRun: decisiveRun && upgradeRunId(decisiveRun, flaw),
      shown: fixed && upgradeRun(fixed),
      shrunk: shrunk && withRun(shrunk),
      sweep: sweep && upgradeSweep(sweep),
      search: search && upgradeSearch(search),
      stability: stability && {
        ...stability,
        fields: defined({ buggy: stability.fields.flawed, fixed: stability.fields.fixed }),
      },
      evidence: evidence && upgradeEvidence(evidence, flaw),
    }),
  };
}

const isPair = ({ expect = [] }: format1.Flaw): boolean => expect.length > 0;

/** Only the tests of a pair have labels. */
function labelOf(flaw: format1.Flaw, variant: format1.Variant): string | undefined {
  if (!isPair(flaw)) return undefined;
  if (flaw.sabotage !== undefined) return variant === 'flawed' ? 'sabotaged' : undefined;
  return variant === 'flawed' ? 'buggy' : 'fixed';
}

function testOf(flaw: format1.Flaw): Test {
  const { switches, expect, sabotage, documentation, ...control } = flaw;
  const isControl = !isPair(flaw) && documentation === undefined;
  return {
    ...testOfControl(control),
    ...defined({ label: labelOf(flaw, 'fixed') }),
    ...(!isControl && { flaw: defined({ switches, expect, sabotage, documentation }) }),
  };
}

/** The earliest releases do not record the decisive run. */
function failureOf({ status, decisiveRun, flawed }: format1.FlawFinding): Failure | undefined {
  if (status !== 'not-reproduced') return status === 'regressed' ? 'violation' : undefined;
  return (decisiveRun?.variant ?? (flawed === undefined ? 'fixed' : 'flawed')) === 'fixed' ? 'false-alarm' : 'missed';
}

const upgradeRunId = ({ variant, seed }: format1.RunId, flaw: format1.Flaw): RunId => ({
  seed,
  ...defined({ label: labelOf(flaw, variant) }),
});

const upgradeRun = ({ bred, toldBy, ...run }: format1.Run): RunResult => ({
  ...run,
  ...defined({ schedule: bred, replayFile: toldBy }),
});

const withRun = <Holder extends { readonly run: format1.Run }>(holder: Holder): Holder => ({
  ...holder,
  run: upgradeRun(holder.run),
});

const upgradeSweep = (sweep: NonNullable<format1.FlawFinding['sweep']>): NonNullable<TestResult['sweep']> => ({
  ...sweep,
  runs: sweep.runs.map(upgradeRun),
  ...(sweep.notes.some((note) => note.startsWith('The time budget of ')) && { isOutOfTime: true }),
});

const upgradeSearch = ({ coverage, failures, undecided, unanswered, ...search }: SearchedTrials): SearchedTrials => ({
  ...search,
  coverage: upgradeCoverage(coverage),
  failures: failures.map(({ shrunk, others, ...failure }) => ({
    ...withRun(failure),
    ...defined({ shrunk: shrunk && withRun(shrunk), others: others?.map(upgradeRun) }),
  })),
  ...defined({ undecided: undecided?.map(upgradeRun), unanswered: unanswered && upgradeRun(unanswered) }),
});

function upgradeEvidence(evidence: format1.Evidence, flaw: format1.Flaw): TestEvidence {
  const { acquitted, paired, crashed, crashedIn, interrupted } = evidence;
  const { tried, operations, faults, found, silent, other, last } = evidence.searched;
  const runs = mapValues({ found, silent, other, last }, (one) => one && upgradeRun(one));
  const searched = { tried, operations, faults, ...defined(runs) };
  const run = crashedIn && upgradeRunId(crashedIn, flaw);
  return {
    ...upgradeFixedRuns(acquitted),
    interrupted,
    ...defined({ searched, paired: paired && upgradeRun(paired) }),
    ...(crashed !== undefined && { error: { message: crashed, ...defined({ run }) } }),
  };
}

export function upgradeFixedRuns(runs: format1.FixedRuns): { readonly verified: Verified; readonly observed: object } {
  const { convicted, unknown, alarmed, marks = {}, faultPairs, ...totals } = runs;
  return {
    verified: { ...totals, failed: convicted.map(upgradeRun), inconclusive: unknown.map(upgradeRun) },
    observed: { alarmed: alarmed.map(upgradeRun), marks, ...defined({ faultPairs }) },
  };
}
