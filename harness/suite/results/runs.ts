/** Adds up the runs of a variant: within a batch, across batches and across shards. */

import { type FixedRuns, leastServed, type RunResult, type Searched } from '../../core/model/finding.ts';
import type { Flaw } from '../../core/model/target.ts';
import type { Anomaly } from '../../core/model/verdict.ts';
import { defined } from '../../core/util/defined.ts';
import { addMarks } from '../search/coverage.ts';
import { classify } from './conclude.ts';

export const noSearch: Searched = { tried: 0, operations: 0, faults: 0 };

export const noFixedRuns: FixedRuns = {
  tried: 0,
  operations: 0,
  faults: 0,
  convicted: [],
  unknown: [],
  alarmed: [],
  marks: {},
};

/** The most informative run of the buggy variant. */
export const bestOf = ({ found, silent, other, last }: Searched): RunResult | undefined =>
  found ?? silent ?? other ?? last;

/** Summarizes one run of the buggy variant. */
export function searchOf(run: RunResult, flaw: Flaw): Searched {
  const kind = classify(run, flaw);
  const { operations, faults } = run;
  return { tried: 1, operations, faults, last: run, ...(kind === undefined ? {} : { [kind]: run }) };
}

/** Keeps the first run of each kind, and the last run. */
export const addSearches = (a: Searched, b: Searched): Searched => ({
  ...addTotals(a, b),
  ...defined({ last: b.last ?? a.last, found: a.found ?? b.found }),
  ...defined({ silent: a.silent ?? b.silent, other: a.other ?? b.other }),
});

/** Summarizes one run of the fixed variant. */
export function fixedRunsOf(run: RunResult): FixedRuns {
  const { valid, signal, operations, faults, served, marks = [], faultPairs } = run;
  return {
    tried: 1,
    operations,
    faults,
    convicted: valid === 'invalid' ? [run] : [],
    unknown: valid === 'unknown' ? [run] : [],
    alarmed: valid === 'valid' && signal !== undefined ? [run] : [],
    ...(valid === 'valid' ? defined({ leastServed: served }) : {}),
    marks: Object.fromEntries(marks.map((mark) => [mark, 1])),
    ...defined({ faultPairs }),
  };
}

/** The summary of the first checker that failed. */
export const violationOf = ({ verdicts }: RunResult): string | undefined =>
  verdicts.find(({ valid }) => valid === 'invalid')?.summary;

/** The number of runs that failed, were inconclusive or raised a false alarm. */
export const problemsIn = ({ convicted, unknown, alarmed }: FixedRuns): number =>
  convicted.length + unknown.length + alarmed.length;

export const allPassed = (runs: FixedRuns): boolean => problemsIn(runs) === 0;

/** @param baseSeed sorts the runs by seed, counting from this one. Without it, the runs of `a` come first. */
export function addFixedRuns(a: FixedRuns, b: FixedRuns, baseSeed?: number): FixedRuns {
  const position = ({ seed }: RunResult): number => (baseSeed === undefined ? 0 : (seed - baseSeed) >>> 0);
  const join = (kind: 'convicted' | 'unknown' | 'alarmed'): RunResult[] =>
    [...a[kind], ...b[kind]].sort((x, y) => position(x) - position(y));
  const faultPairs = [...new Set([...(a.faultPairs ?? []), ...(b.faultPairs ?? [])])].sort();
  return {
    ...addTotals(a, b),
    convicted: join('convicted'),
    unknown: join('unknown'),
    alarmed: join('alarmed'),
    ...defined({ leastServed: leastServed([a.leastServed, b.leastServed]) }),
    marks: addMarks(a.marks, b.marks),
    ...(faultPairs.length === 0 ? {} : { faultPairs }),
  };
}

export const sumFixedRuns = (all: readonly FixedRuns[], baseSeed?: number): FixedRuns =>
  all.reduce((sum, runs) => addFixedRuns(sum, runs, baseSeed), noFixedRuns);

const addTotals = (a: Searched | FixedRuns, b: Searched | FixedRuns) => ({
  tried: a.tried + b.tried,
  operations: a.operations + b.operations,
  faults: a.faults + b.faults,
});

const maxAnomaliesPerName = 100;

/** Keeps the earliest anomalies of each name, in their order. A buggy variant can have tens of thousands, which take megabytes. */
export function withFewAnomalies<T extends RunResult>(run: T): T {
  const verdicts = run.verdicts.map((verdict) => {
    const counts = new Map<string, number>();
    const byTime = verdict.anomalies.toSorted((a, b) => (a.at ?? Number.MAX_VALUE) - (b.at ?? Number.MAX_VALUE));
    const kept = new Set<Anomaly>();
    for (const anomaly of byTime) {
      const count = counts.get(anomaly.name) ?? 0;
      counts.set(anomaly.name, count + 1);
      if (count < maxAnomaliesPerName) kept.add(anomaly);
    }
    return { ...verdict, anomalies: verdict.anomalies.filter((anomaly) => kept.has(anomaly)) };
  });
  return { ...run, verdicts };
}

/** The number of runs of each kind that keep all their details. */
const detailedRuns = 3;

/** Drops the details of all but the first runs of each kind, so that memory and `progress.json` stay small. */
export function compact<T extends FixedRuns>(runs: T): T {
  // The first inconclusive run that is not vacuous may come late, and is cited and replayed.
  const cited = runs.unknown.find(({ vacuous }) => vacuous === undefined);
  const shorten = (run: RunResult, index: number): RunResult => {
    if (index < detailedRuns || run === cited) return run;
    const { bred: _, ...rest } = run;
    const reason = run.verdicts.filter(({ valid }) => valid === 'unknown').slice(0, 1);
    return { ...rest, verdicts: run.valid === 'unknown' ? reason.map(({ details: __, ...verdict }) => verdict) : [] };
  };
  const { convicted, unknown, alarmed } = runs;
  return { ...runs, convicted: convicted.map(shorten), unknown: unknown.map(shorten), alarmed: alarmed.map(shorten) };
}
