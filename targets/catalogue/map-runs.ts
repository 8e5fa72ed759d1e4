/** Visits the runs of a finding. */

import type { SearchedTrials } from '../../harness/core/model/finding.ts';
import type { Finding, RunResult, TestResult } from './results.ts';

/** Replaces each run of a finding that can have a stored history. */
export function mapRuns(finding: Finding, map: (run: RunResult) => RunResult): Finding {
  const tests = finding.tests.map((result): TestResult => {
    const { shown, shrunk, sweep, search, buggy } = result;
    return {
      ...result,
      ...(shown && { shown: map(shown) }),
      ...(shrunk && { shrunk: { ...shrunk, run: map(shrunk.run) } }),
      ...(sweep && { sweep: { ...sweep, runs: sweep.runs.map((run) => map(run)) } }),
      ...(search && { search: mapSearch(search, map) }),
      ...(buggy && {
        buggy: {
          ...buggy,
          ...(buggy.shown && { shown: map(buggy.shown) }),
          ...(buggy.resolved && { resolved: { ...buggy.resolved, run: map(buggy.resolved.run) } }),
        },
      }),
    };
  });
  return { ...finding, tests };
}

const mapSearch = (
  { undecided, worst, unanswered, ...search }: SearchedTrials,
  map: (run: RunResult) => RunResult,
): SearchedTrials => ({
  ...search,
  failures: search.failures.map(({ run, shrunk, others, ...failure }) => ({
    ...failure,
    run: map(run),
    ...(shrunk && { shrunk: { ...shrunk, run: map(shrunk.run) } }),
    ...(others && { others: others.map((other) => map(other)) }),
  })),
  ...(undecided && { undecided: undecided.map((run) => map(run)) }),
  ...(worst && { worst: worst.map((run) => map(run)) }),
  ...(unanswered && { unanswered: map(unanswered) }),
});
