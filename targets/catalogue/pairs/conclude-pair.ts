/** Says whether the buggy variant of a pair has failed as it must. */

import { runName, whyInconclusive } from '#harness/core/model/finding';
import type { Sabotage } from '#harness/core/model/pattern';
import type { Concern } from '#harness/core/test/outcome';
import { type Circumstances, idOf, seedsText } from '#harness/loop/results/conclude';
import { sabotageText } from '#harness/run/clients/sabotage';
import type { RunResult, Searched } from '../results.ts';
import type { Test } from '../tests.ts';
import { bestOf, classify } from './searched.ts';

export interface SearchCircumstances extends Pick<Circumstances, 'interrupted' | 'single'> {
  /** The runs used the pattern's own faults and load. Others are not guaranteed to trigger the flaw. */
  readonly asPlanned: boolean;
}

/** @param stored the run of the buggy variant that has a stored history */
export function concernsOfBuggy(
  buggy: Test,
  searched: Searched,
  stored: RunResult | undefined,
  circumstances: SearchCircumstances,
): Concern[] {
  const run = bestOf(searched);
  // After an interruption, the seeds that were not tried might have triggered the flaw.
  if (run === undefined || circumstances.interrupted) return [];
  const miss = whyMissed(buggy, run, searched.tried, circumstances);
  // A guided run can only be replayed from its stored history.
  const canReplay = run.schedule === undefined || stored?.seed === run.seed;
  return miss === undefined ? [] : [{ ...miss, ...(canReplay && { run: idOf(buggy, { seed: run.seed }) }) }];
}

const missed = (because: string): Concern => ({ kind: 'missed', because });
const inconclusive = (because: string): Concern => ({ kind: 'no-evidence', because });

function whyMissed(
  test: Test,
  run: RunResult,
  count: number,
  { asPlanned, single = false }: SearchCircumstances,
): Concern | undefined {
  if (test.sabotage !== undefined) return whyNotDetected(test.sabotage, run, count);
  const kind = classify(run, test);
  if (kind === 'found' || (kind === 'silent' && single)) return undefined;
  const expected = test.expectation === 'pass' ? '' : test.expectation.anomalies.join(' or ');
  const [found, tried] = [run.anomalies.join(', '), seedsText(count)];
  if (kind === 'silent')
    return missed(
      `the buggy variant failed with ${found}, but the signal "${test.signal?.name}" did not fire (${tried} tried)`,
    );
  const conclusion = asPlanned && !(single && run.valid === 'unknown') ? missed : inconclusive;
  const custom = asPlanned ? '' : '; custom faults or load may not trigger the bug';
  if (kind === 'other')
    return conclusion(`the buggy variant failed with ${found} instead of ${expected} (${tried} tried)${custom}`);
  const last = run.valid === 'unknown' ? `; the last run was inconclusive: ${whyInconclusive(run)}` : '';
  return conclusion(`the buggy variant did not fail with ${expected} on ${tried}${custom}${last}`);
}

function whyNotDetected(sabotage: Sabotage, run: RunResult, tried: number): Concern | undefined {
  if (run.valid === 'invalid') return undefined;
  const { sabotaged: count = 0 } = run;
  if (count === 0) return inconclusive(`not tried: ${requirements[sabotage]}`);
  const what = sabotageText(sabotage, count);
  return run.valid === 'unknown'
    ? inconclusive(`the last run, with ${what}, was inconclusive: ${whyInconclusive(run)}`)
    : missed(`no checker detected ${what} (the last of ${seedsText(tried)} tried)`);
}

/** What a workload lacks if no operation could be sabotaged. */
const requirements: Readonly<Record<Sabotage, string>> = {
  'stale-read': 'this needs a `read` effect that is repeated with the same key and input and returns changing results',
  'lost-write':
    'this needs a `write` in the `effects` of the workload, or one whose result is null, true or its own input',
  'double-write': 'this needs a `write` effect that succeeds when it is sent again',
};

/** @param fixed describes the pass of the fixed variant */
export function describePassOfPair({ sabotage }: Test, searched: Searched, fixed: string): string {
  const run = bestOf(searched);
  if (run === undefined) return sabotage === undefined ? `${fixed}; the buggy variant was not run` : fixed;
  const failure = `${run.anomalies.join(', ')} on seed ${runName(run)}`;
  if (sabotage === undefined) return `the buggy variant failed with ${failure}; ${fixed}`;
  const checkers = run.verdicts.filter(({ valid }) => valid === 'invalid').map(({ checker }) => checker);
  return `${checkers.join(' and ')} detected ${sabotageText(sabotage, run.sabotaged ?? 0)}: ${failure}`;
}
