/**
 * A fan-out answers within its deadline, and calls a result complete only if it has each worker's part once. A result is compared
 * with those of the same query without faults, so the way in which the parts are combined need not be known.
 *
 * This history is a `wrong-aggregate`:
 *
 *     query, twice                → [a, b], complete
 *     query while a worker fails  → [a], complete
 */
import { formatDuration, truncate } from '#harness/core/measure/format';
import { wasServed } from '#harness/core/measure/stub-traffic';
import type { Fault, History, Json, JsonObject, Operation } from '#harness/core/model/types';
import { abstained, type Checker, invalid, unknown, valid } from '#harness/core/model/verdict';
import { groupsOf, without } from '#harness/core/util/groups';
import { isRateLimited } from '../parts/completions.ts';
import type { Given } from '../parts/definition.ts';
import { countBefore, type Dependency, requestsTo } from '../parts/dependency/dependency.ts';
import { shownBy } from '../parts/dependency/forwarding.ts';
import { endOf } from '../parts/history.ts';
import { calledIn, faultSpanOf, never, overlapsAny, spanOf } from '../parts/intervals.ts';
import { limit, noiseOf, transitMargin } from '../parts/limits.ts';
import type { Promises } from './options.ts';
import { dispatchRules } from './rules/dispatch.ts';

export const model = ({ promises }: Given<Promises>): readonly Checker[] => [
  ...[sameResults, keepsDeadline, toleratesOneWorker, keepsOrder].map((rule) => rule(promises)),
  ...dispatchRules(promises),
];

const maxResultText = 150;
/** With fewer results without faults, a field that always varies would be blamed on a fault. */
const minBaselines = 2;
/** With more, the same fractions added in another order would differ. */
const significantDigits = 10;

export const isComplete = ({ completion }: Operation): boolean =>
  completion.type === 'ok' && (completion.output as JsonObject).complete === true;

export const sameResults = ({ additive }: Promises): Checker => ({
  name: 'aggregate',
  check({ operations, faults }) {
    const isBaseline = ({ returnedAt = never }: Operation): boolean => returnedAt <= (faults[0]?.from ?? never);
    const partial = operations.filter((query) => additive && query.completion.type === 'ok' && !isComplete(query));
    let compared = 0;
    for (const queries of groupsOf(operations.filter(isComplete), ({ key = '' }) => key)) {
      if (queries.filter(isBaseline).length < minBaselines) continue;
      compared += queries.length;
      const [first] = queries;
      const other =
        queries.find((query) => textOf(query) !== textOf(first)) ??
        partial.find((query) => query.key === first.key && exceeds(resultOf(query), resultOf(first)));
      if (other === undefined) continue;
      const [expected, seen] = [first, other].map((query) => truncate(textOf(query), maxResultText));
      if (isBaseline(other))
        return unknown(
          'aggregate',
          `the same query returned ${expected} and ${seen} without faults: leave out of \`result\` what may vary`,
        );
      const claim = `the result ${seen} for ${other.key} was called ${isComplete(other) ? 'complete' : 'partial'}`;
      const because = `Wrong aggregate: ${claim}, but the complete one without faults is ${expected}.`;
      return invalid(
        'aggregate',
        [{ name: 'wrong-aggregate', because, operations: [first.index, other.index], at: other.calledAt }],
        because,
      );
    }
    return compared === 0
      ? abstained('aggregate', 'no query had two complete results without faults')
      : valid('aggregate', `${compared} complete results agreed`);
  },
});

const keepsOrder = ({ ordered }: Promises): Checker =>
  limit({
    promise: 'ordered',
    atMost: ordered ? 0 : undefined,
    unit: 'results',
    anomaly: 'reordered-result',
    measure: ({ operations }) =>
      groupsOf(operations.filter(isComplete), (query) => `${query.key} ${textOf(query)}`).flatMap((queries) => {
        const inOrder = (query: Operation): string => canonical(resultOf(query), true);
        const [first] = queries;
        const mayHaveList = inOrder(first).includes('[');
        if (!mayHaveList) return [];
        const other = queries.find((query) => inOrder(query) !== inOrder(first));
        if (other === undefined)
          return { ...shownBy([]), value: 0, seen: `${queries.length} results had the same order` };
        const seen = `the same query returned ${truncate(inOrder(first), maxResultText)} and ${truncate(inOrder(other), maxResultText)}`;
        return { ...shownBy([first, other]), value: 1, seen };
      }),
  });

const resultOf = ({ completion }: Operation): Json => (completion.output as JsonObject).result ?? null;

const textOf = (query: Operation): string => canonical(resultOf(query));

/** Whether a partial result has more than the complete one: a larger number, or another element in a list. */
function exceeds(part: Json, whole: Json = null): boolean {
  if (typeof part === 'number' && typeof whole === 'number')
    return part > whole && canonical(part) !== canonical(whole);
  if (Array.isArray(part) && Array.isArray(whole)) {
    const textsOf = (list: readonly Json[]): string[] => list.map((one) => canonical(one));
    return without(textsOf(part), textsOf(whole)).length > 0;
  }
  if (typeof part !== 'object' || part === null || whole === null) return false;
  return Object.entries(part).some(([name, field]) => exceeds(field ?? null, (whole as JsonObject)[name]));
}

/** The order of the workers' answers may change that of a list, and the rounding of a sum. */
function canonical(value: Json, isOrdered = false): string {
  if (typeof value === 'number' && !Number.isInteger(value))
    return String(Number(value.toPrecision(significantDigits)));
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  if (Array.isArray(value)) {
    const elements = value.map((one) => canonical(one, isOrdered));
    return `[${isOrdered ? elements : elements.sort()}]`;
  }
  const fields = Object.entries(value).map(
    ([name, field]) => `${JSON.stringify(name)}:${canonical(field ?? null, isOrdered)}`,
  );
  return `{${fields.sort()}}`;
}

/** For each fault, the queries that began during it while all other workers were in use. A worker may stay ejected after its fault. */
function singleFaultsOf(history: History): { readonly fault: Fault; readonly queries: readonly Operation[] }[] {
  const workerOf = ({ options }: Fault): string => `${options.target} ${options.route}`;
  const outages = groupsOf(history.faults, workerOf).map((faults) => {
    const served = requestsTo(history, faults[0].options as Dependency).filter(wasServed);
    const spans = faults.map(({ from, until = never }) => ({
      from,
      to: served[countBefore(served, until)]?.startedAt ?? never,
    }));
    return { worker: workerOf(faults[0]), overlaps: overlapsAny(spans) };
  });
  return history.faults.map((fault) => {
    const others = outages.filter(({ worker }) => worker !== workerOf(fault));
    const queries = calledIn(history.operations, faultSpanOf(fault))
      .filter((query) => query.returnedAt !== undefined && !others.some(({ overlaps }) => overlaps(spanOf(query))))
      // A rate limiter may stand in front.
      .filter(({ completion }) => !isRateLimited(completion));
    return { fault, queries };
  });
}

export const keepsDeadline = ({ deadline }: Promises): Checker =>
  limit({
    promise: 'deadline',
    atMost: deadline,
    margin: transitMargin,
    unit: 'time',
    anomaly: 'late-answer',
    measure: (history) =>
      history.operations
        // The first queries also pay for the start of the service.
        .filter((query) => (history.faults[0]?.from ?? never) < endOf(query))
        .map(({ index, calledAt: from, returnedAt: to = from }) => ({
          from,
          to,
          value: to - from,
          seen: `a query waited ${formatDuration(to - from)}`,
          operations: [index],
        })),
  });

export const toleratesOneWorker = ({ withoutOneWorker, deadline }: Promises): Checker =>
  limit({
    promise: 'withoutOneWorker',
    atMost: withoutOneWorker === undefined ? undefined : 0,
    unit: 'queries',
    anomaly: 'missing-result',
    measure: (history) =>
      singleFaultsOf(history).flatMap(({ fault, queries }) => {
        if (queries.length === 0) return [];
        const needsAll = withoutOneWorker === 'complete';
        const operations = queries
          .filter((query) => (needsAll ? !isComplete(query) : query.completion.type !== 'ok'))
          .map(({ index }) => index);
        const value = operations.length;
        const interval = { from: fault.from, to: fault.until ?? history.endedAt };
        const seen = `${value} of ${queries.length} queries got no ${needsAll ? 'complete ' : ''}result during "${fault.what}"`;
        // On a busy host, the healthy workers may miss the deadline too.
        const wasBusy = noiseOf(history, interval) > deadline / 2;
        return [{ ...interval, value, seen, operations, noise: wasBusy ? value : 0 }];
      }),
  });
