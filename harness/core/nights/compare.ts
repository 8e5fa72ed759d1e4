/** Decides, for all reporters, which failures are new, still failing, intermittent or fixed, and which measurements got worse. */

import { longestSilenceIn } from '../costs/outages.ts';
import { stepsOfPoint } from '../model/flow-step.ts';
import { defined } from '../util/defined.ts';
import { groupsOf } from '../util/groups.ts';
import { type Evidence, hasFailed, labelOf, recentNights } from './label.ts';
import { worstValues } from './measurements.ts';
import {
  changeKinds,
  type FailureChange,
  type MeasurementTrend,
  type Night,
  type NightFailure,
  type NightlyChanges,
  type NightTest,
  type WorstValue,
} from './model.ts';
import { errorName, failureKey } from './night.ts';

/** A time is worse if it exceeds those of the recent nights by this factor, … */
const slowerFactor = 1.2;
/** … and by more than a brief stall explains, in nanoseconds. */
const timeNoise = 100e6;
/** An outage of 0 stands for any that hid between two requests, and those are at most this far apart. */
const outageNoise = longestSilenceIn(0);
/** A count follows the load that the seed draws, and an outage the faults, so they need a larger factor, … */
const higherFactor = 2;
/** … and this many nights that show its range. */
const nightsForCounts = 3;
/** A value has crept up if it has been worse than in the oldest nights for this many nights, which one outlier cannot cause. */
const creepingNights = 3;

/**
 * @param earlier oldest first
 * @param patterns the IDs of tonight's patterns, including those that were skipped
 */
export function compareNights(earlier: readonly Night[], tonight: Night, patterns: readonly string[]): NightlyChanges {
  const isChosen = ({ pattern }: NightTest): boolean => patterns.includes(pattern);
  const before = earlier.filter(({ world, tests }) => world === tonight.world && tests.some(isChosen));
  const nights = withLaterCheckers([...before, tonight]);
  const failedTests = nights.flatMap(({ tests }) => tests).filter((one) => one.failures.length > 0 && isChosen(one));
  const byTest = groupsOf(failedTests, ({ pattern, test }) => `${pattern} ${test}`);
  // On the first night, nothing has changed.
  const occurrences = before.length === 0 ? [] : byTest.flatMap(latestOccurrences);
  const failures = occurrences.flatMap((latest) => changeOf(latest, nights) ?? []);
  return {
    nights: before.map(({ id }) => id),
    failures: failures.sort((a, b) => changeKinds.indexOf(a.change) - changeKinds.indexOf(b.change)),
    measurements: groupsOf(tonight.tests, ({ pattern }) => pattern).flatMap((tests) => trendsOf(tests, before)),
  };
}

/** @param results those of one test, oldest first */
function latestOccurrences(results: readonly NightTest[]): Occurrence[] {
  const latestFirst = results.flatMap((test) => test.failures.map((failure) => ({ test, failure }))).reverse();
  return groupsOf(latestFirst, ({ failure }) => failureKey(failure)).map(([latest]) => latest);
}

/** If an earlier release named no checker, or one that is gone, its failure is the next one with that anomaly. */
function withLaterCheckers(nights: readonly Night[]): Night[] {
  const named = (failure: NightFailure, test: NightTest): NightFailure => {
    if (!failure.isApproximate) return failure;
    const isAlike = ({ anomaly, checker }: NightFailure): boolean =>
      anomaly === failure.anomaly && checker !== undefined;
    const same = nights
      .flatMap((night) => sameTestIn(night, test) ?? [])
      .filter(({ failures }) => failures.some(isAlike));
    const later = same.find(({ failures }) => failures.every(({ isApproximate }) => !isApproximate)) ?? same.at(-1);
    if (later === undefined || later.checkers.includes(failure.checker ?? '')) return failure;
    return { ...failure, checker: later.failures.find(isAlike)?.checker };
  };
  return nights.map((night) => ({
    ...night,
    tests: night.tests.map((test) => ({ ...test, failures: test.failures.map((failure) => named(failure, test)) })),
  }));
}

interface Occurrence {
  readonly test: NightTest;
  readonly failure: NightFailure;
}

const sameTestIn = ({ tests }: Night, { pattern, test }: NightTest): NightTest | undefined =>
  tests.find((other) => other.pattern === pattern && other.test === test);

function changeOf(latest: Occurrence, nights: readonly Night[]): FailureChange | undefined {
  const evidence = nights.map((night) => evidenceOf(night, latest));
  const label = labelOf(
    evidence.slice(0, -1).filter((one) => one !== undefined),
    evidence.at(-1),
  );
  if (label === undefined) return undefined;
  const { pattern, test } = latest.test;
  const { anomaly, finding, point, checker } = latest.failure;
  const results = evidence.map((one) => (one === undefined ? 'untested' : hasFailed(one) ? 'failed' : 'passed'));
  return { pattern, test, anomaly, ...defined({ finding, point, checker }), ...label, nights: results };
}

/** Undefined if the night could not have shown the failure. */
function evidenceOf(night: Night, { test, failure }: Occurrence): Evidence | undefined {
  const own = sameTestIn(night, test);
  if (own === undefined) return undefined;
  const failed = own.failures.find((other) => failureKey(other) === failureKey(failure))?.runs ?? 0;
  if (failed === 0 && !(asksTheSame(own, { test, failure }) && rulesOut(own, failure))) return undefined;
  const seed = night.world === 'sim' ? night.baseSeed : undefined;
  return { failed, runs: Math.max(own.runs, failed), seed, isForced: failure.point !== undefined };
}

/** An easier test passes without a fix. An error, however, is often repaired in the config. */
function asksTheSame({ options, demands, checkers }: NightTest, { test, failure }: Occurrence): boolean {
  if (failure.anomaly === errorName) return options === test.options;
  const isChecked = failure.checker === undefined || checkers.includes(failure.checker);
  return isChecked && options === test.options && test.demands.every((demand) => demands.includes(demand));
}

/** A pass may not have reached the point, and another failure may hide this one. */
function rulesOut(
  { passed, passedParts, passedSteps = [], runs }: NightTest,
  { anomaly, point, checker }: NightFailure,
): boolean {
  if (anomaly === errorName) return runs > 0;
  if (point === undefined) return passed || (checker !== undefined && passedParts.includes(checker));
  if (passedParts.includes(point)) return true;
  // A fix may change the statement, and with it the point. A route that the suite no longer sends has no points at all.
  const tested = new Set(passed ? passedParts.flatMap(stepsOfPoint) : passedSteps);
  return stepsOfPoint(point).every((step) => tested.has(step));
}

/** @param tests tonight's tests of one pattern */
function trendsOf(tests: readonly NightTest[], before: readonly Night[]): MeasurementTrend[] {
  const all = tests.flatMap((source) => source.measurements.map((measurement) => ({ ...measurement, source })));
  return worstValues(all).map(({ source, ...worst }) => {
    const valueIn = (night: Night): number | null => {
      if (sameTestIn(night, source)?.options !== source.options) return null;
      const values = tests.flatMap((test) => sameTestIn(night, test)?.measurements ?? []);
      return worstValues(values).find(({ name }) => name === worst.name)?.value ?? null;
    };
    const earlier = before.map(valueIn);
    const values = earlier.filter((value) => value !== null);
    const hasJumped = isWorse(worst, values.slice(-recentNights));
    const creptFrom = hasJumped ? undefined : startOfCreep(worst, values);
    const { pattern, test } = source;
    return {
      pattern,
      test,
      ...worst,
      earlier,
      isWorse: hasJumped || creptFrom !== undefined,
      ...defined({ creptFrom }),
    };
  });
}

/** The highest value of the oldest nights, if small steps have led far from it, and tonight is one more. */
function startOfCreep(tonight: WorstValue, earlier: readonly number[]): number | undefined {
  const oldest = earlier.slice(0, Math.min(recentNights, Math.floor(earlier.length / 2)));
  if (oldest.length < creepingNights || tonight.value <= Math.max(...earlier.slice(-recentNights))) return undefined;
  const latest = [...earlier, tonight.value].slice(-creepingNights);
  return latest.every((value) => isWorse({ ...tonight, value }, oldest)) ? Math.max(...oldest) : undefined;
}

function isWorse({ value, unit, isCost }: WorstValue, recent: readonly number[]): boolean {
  const highest = Math.max(0, ...recent);
  if (unit === 'time' && isCost)
    return recent.length >= nightsForCounts && value > higherFactor * highest + outageNoise;
  if (unit === 'time') return recent.length > 0 && value > Math.max(slowerFactor * highest, highest + timeNoise);
  return recent.length >= nightsForCounts && value > higherFactor * Math.max(1, highest);
}
