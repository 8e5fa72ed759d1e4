/** Adds up the runs of a test: within a batch, across batches and across shards. */

import { omit, sumBy } from 'es-toolkit';
import { addCosts } from '../../core/costs/model.ts';
import { addExemptions } from '../../core/exemptions/exemptions.ts';
import { caveatsOf, mergeCaveats } from '../../core/faults/caveats.ts';
import { storedRoundsOf } from '../../core/measure/episodes.ts';
import {
  leastServed,
  type RunResult,
  type RunTotals,
  type Verified,
  type ViolationCount,
} from '../../core/model/finding.ts';
import type { Anomaly } from '../../core/model/verdict.ts';
import { measurementsOf, worstValues } from '../../core/nights/measurements.ts';
import type { WorstValue } from '../../core/nights/model.ts';
import { addWitnesses, type Witness } from '../../core/test/witnesses.ts';
import { defined } from '../../core/util/defined.ts';
import { groupsOf } from '../../core/util/groups.ts';

export const noneVerified: Verified = {
  tried: 0,
  operations: 0,
  faults: 0,
  failed: [],
  inconclusive: [],
};

/** Summarizes one run of a test that must pass. */
export function verifiedOf(run: RunResult): Verified {
  const { valid, operations, faults, served, exemptions } = run;
  return {
    tried: 1,
    operations,
    faults,
    failed: valid === 'invalid' ? [run] : [],
    inconclusive: valid === 'unknown' ? [run] : [],
    ...(valid === 'valid' ? defined({ leastServed: served }) : {}),
    ...defined({ exemptions }),
    ...worstOf(measurementsOf(run)),
    ...defined({ costs: valid === 'unknown' ? undefined : run.costs }),
    ...addedUp(valid === 'invalid' ? violationsIn(run) : []),
    ...withAll(caveatsOf(run.verdicts)),
    ...witnessed(valid === 'unknown' ? [] : (run.witnesses ?? [])),
  };
}

const withAll = (caveats: readonly string[]): Pick<Verified, 'caveats'> =>
  caveats.length === 0 ? {} : { caveats: mergeCaveats(caveats) };

const witnessed = (witnesses: readonly Witness[]): Pick<Verified, 'witnesses'> =>
  witnesses.length === 0 ? {} : { witnesses: addWitnesses(witnesses) };

const violationKey = ({ checker, anomaly }: ViolationCount): string => `${anomaly} ${checker}`;

function violationsIn({ verdicts }: RunResult): ViolationCount[] {
  const all = verdicts.flatMap(({ checker, anomalies }) =>
    anomalies.map(({ name }) => ({ checker, anomaly: name, runs: 1 })),
  );
  return groupsOf(all, violationKey).map(([first]) => first);
}

/** Sorted, so that the order in which runs or shards finish does not matter. */
function addedUp(counts: readonly ViolationCount[]): Pick<Verified, 'violations'> {
  const violations = groupsOf(counts, violationKey)
    .map((same) => ({ ...same[0], runs: sumBy(same, ({ runs }) => runs) }))
    .sort((a, b) => (violationKey(a) < violationKey(b) ? -1 : 1));
  return violations.length === 0 ? {} : { violations };
}

const worstOf = (values: readonly WorstValue[]): Pick<Verified, 'measurements'> =>
  values.length === 0 ? {} : { measurements: worstValues(values) };

/** The summary of the first checker that failed. */
export const violationOf = ({ verdicts }: RunResult): string | undefined =>
  verdicts.find(({ valid }) => valid === 'invalid')?.summary;

/** The number of runs that failed or were inconclusive. */
export const problemsIn = ({ failed, inconclusive }: Verified): number => failed.length + inconclusive.length;

export const allPassed = (runs: Verified): boolean => problemsIn(runs) === 0;

/** @param baseSeed sorts the runs by seed, counting from this one. Without it, the runs of `a` come first. */
export function addVerified(a: Verified, b: Verified, baseSeed?: number): Verified {
  const position = ({ seed }: RunResult): number => (baseSeed === undefined ? 0 : (seed - baseSeed) >>> 0);
  const join = (kind: 'failed' | 'inconclusive'): RunResult[] =>
    [...a[kind], ...b[kind]].sort((x, y) => position(x) - position(y));
  return {
    ...addTotals(a, b),
    failed: join('failed'),
    inconclusive: join('inconclusive'),
    ...defined({ leastServed: leastServed([a.leastServed, b.leastServed]) }),
    ...defined({ exemptions: addExemptions([a.exemptions, b.exemptions]) }),
    ...worstOf([...(a.measurements ?? []), ...(b.measurements ?? [])]),
    ...defined({ costs: addCosts([a.costs, b.costs]) }),
    ...addedUp([...(a.violations ?? []), ...(b.violations ?? [])]),
    ...withAll([...(a.caveats ?? []), ...(b.caveats ?? [])]),
    ...witnessed([...(a.witnesses ?? []), ...(b.witnesses ?? [])]),
  };
}

export const sumVerified = (all: readonly Verified[], baseSeed?: number): Verified =>
  all.reduce((sum, runs) => addVerified(sum, runs, baseSeed), noneVerified);

export const addTotals = (a: RunTotals, b: RunTotals): RunTotals => ({
  tried: a.tried + b.tried,
  operations: a.operations + b.operations,
  faults: a.faults + b.faults,
});

/** Whether a replay can do without the run's history. Another release may draw other rounds from the same seed. */
export const isSeedEnough = ({ schedule, continuation, history }: RunResult): boolean =>
  (schedule ?? continuation ?? storedRoundsOf(history)) === undefined;

export const withoutFiles = ({
  history: _,
  file: __,
  replayFile: ___,
  logs: ____,
  traceFile: _____,
  ...run
}: RunResult): RunResult => run;

const maxAnomaliesPerName = 100;

/** Keeps the earliest anomalies of each name, in their order. A run can have tens of thousands, which take megabytes. */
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
export function compact<T extends Verified>(runs: T): T {
  // The first inconclusive run that is not vacuous may come late, and is cited and replayed.
  const cited = runs.inconclusive.find(({ vacuous }) => vacuous === undefined);
  // So is the first run with an anomaly or a finding, if `knownFailures` accepts the others.
  const sightings = runs.failed.flatMap((run) =>
    run.verdicts.flatMap(({ anomalies }) => anomalies.map(({ name, id }) => ({ run, kind: `${name} ${id}` }))),
  );
  const examples = groupsOf(sightings, ({ kind }) => kind).map(([{ run }]) => run);
  const shorten = (run: RunResult, index: number): RunResult => {
    if (index < detailedRuns || run === cited || examples.includes(run)) return run;
    const { schedule: _, ...rest } = omit(run, ['costs', 'course']);
    const reason = run.verdicts.filter(({ valid }) => valid === 'unknown').slice(0, 1);
    return { ...rest, verdicts: run.valid === 'unknown' ? reason.map(({ details: __, ...verdict }) => verdict) : [] };
  };
  const { failed, inconclusive } = runs;
  return {
    ...runs,
    failed: failed.map(shorten),
    inconclusive: inconclusive.map(shorten),
  };
}
