/** Follows each item from its `submit` through the requests to the sink. */

import { formatDuration } from '../../../harness/core/measure/format.ts';
import { longestStubText, type StubExchange, wasServed } from '../../../harness/core/measure/stub-traffic.ts';
import { milliseconds, seconds } from '../../../harness/core/model/define.ts';
import type { Fault, History, Nanos, Operation } from '../../../harness/core/model/types.ts';
import { type Checker, invalid, unknown, valid } from '../../../harness/core/model/verdict.ts';
import { groupsOf } from '../../../harness/core/util/groups.ts';
import { asOperations, summarizing } from '../parts/anomalies.ts';
import { requestsTo, wasTaken } from '../parts/dependency.ts';
import { keysOf, withKey } from '../parts/keys.ts';
import { limit, noiseOf, transitMargin } from '../parts/limits.ts';
import type { Promises } from './options.ts';

interface Item extends Operation {
  readonly batches: readonly StubExchange[];
  /** The batches that the sink took, even if its answer was lost. */
  readonly taken: readonly StubExchange[];
  /** The sink refuses every batch that has it. */
  readonly isBad: boolean;
}

const never = Number.POSITIVE_INFINITY;

export function itemsOf(history: History, { dependency }: Promises): Item[] {
  const requests = requestsTo(history, dependency);
  return history.operations.map((operation) => {
    const batches = withKey(requests, operation.key);
    return {
      ...operation,
      batches,
      taken: batches.filter((batch) => wasTaken(history, batch)),
      isBad: history.faults.some(({ options }) => options.contains === operation.key),
    };
  });
}

/** The acknowledged items that have yet to reach the sink, except those that a failure may have cost. */
export function owedItems(history: History, promises: Promises): Item[] {
  const mayDrop = (fault: Fault): boolean =>
    fault.options.contains === undefined ? promises.redeliversWithin === undefined : !promises.isolatesBadItems;
  if (history.faults.filter(isFailure).some(mayDrop)) return [];
  return itemsOf(history, promises).filter(
    ({ completion, taken, isBad }) => completion.type === 'ok' && taken.length === 0 && !isBad,
  );
}

/** Whether nothing has happened for so long that no more items will arrive. */
export function hasSettled(history: History, promises: Promises, to: Nanos): boolean {
  const from = Math.max(
    ...itemsOf(history, promises).flatMap(({ returnedAt = never, taken }) => [returnedAt, taken[0]?.startedAt ?? 0]),
    ...history.faults.filter(({ options }) => options.contains === undefined).map(({ until = never }) => until),
  );
  return to - from > promises.maxWait + (promises.redeliversWithin ?? 0) + seconds(3) + noiseOf(history, { from, to });
}

const isFailure = ({ options }: Fault): boolean => options.latencyMs === undefined;

const isCutOff = (history: History, { dependency }: Promises): boolean =>
  requestsTo(history, dependency).some(({ text }) => text.length >= longestStubText);

export const deliversItems = (promises: Promises): Checker => ({
  name: 'items',
  check(history) {
    if (isCutOff(history, promises))
      return unknown('items', 'a batch was too long to record: lower the batch size for the test');
    const items = itemsOf(history, promises);
    const owed = owedItems(history, promises);
    const repeated = history.faults.some(isFailure)
      ? []
      : items.filter(({ taken }) => copiesIn(taken.filter(wasServed)) > 1);
    // On a busy host, the service may time out on an answer that the sink has sent.
    const isQuiet = noiseOf(history, { from: 0, to: history.endedAt }) < milliseconds(500);
    const anomalies = [
      ...anomalyOf(
        'early-acknowledgement',
        promises.acknowledges === 'delivered' ? items.filter(isAcknowledgedEarly) : [],
        ({ key }) => `Early acknowledgement: ${key} was acknowledged although the sink had not taken it`,
      ),
      ...anomalyOf(
        'lost-item',
        hasSettled(history, promises, history.endedAt) ? owed : [],
        ({ key, calledAt }) =>
          `Lost item: ${key} was acknowledged, but the sink had not taken it after ${formatDuration(history.endedAt - calledAt)}`,
      ),
      ...anomalyOf(
        'stored-twice',
        isQuiet ? repeated : [],
        ({ key, taken }) => `Stored twice: the sink took ${key} ${copiesIn(taken)} times, without any failure`,
      ),
      ...anomalyOf(
        'wrong-result',
        promises.returnsResults ? items.filter(hasWrongResult) : [],
        ({ key, completion }) => `Wrong result: ${key} got the result for ${String(completion.output) || 'no item'}`,
      ),
    ];
    if (anomalies[0] !== undefined) return invalid('items', anomalies, anomalies[0].because);
    if (owed[0] !== undefined) return unknown('items', `${owed[0].key} had not reached the sink when the run ended`);
    if (repeated[0] !== undefined)
      return unknown('items', `${repeated[0].key} was sent again, which a busy host could explain`);
    return valid(
      'items',
      `the sink took ${items.filter(({ taken }) => taken.length > 0).length} of ${items.length} items`,
    );
  },
});

const anomalyOf = summarizing<Item>((count) => `items affected: ${count}`, asOperations);

const isAcknowledgedEarly = ({ completion, taken, returnedAt = never }: Item): boolean =>
  completion.type === 'ok' && !taken.some(({ startedAt }) => startedAt <= returnedAt);

const hasWrongResult = ({ completion, key }: Item): boolean =>
  completion.type === 'ok' && String(completion.output) !== key;

/** An item may go to several hosts or routes on purpose. */
const copiesIn = (batches: readonly StubExchange[]): number =>
  Math.max(
    0,
    ...groupsOf(batches, ({ host, route }) => `${host} ${route}`).map(
      (same) => new Set(same.map(({ key, id }) => key ?? id)).size,
    ),
  );

export const keepsSize = ({ dependency, maxSize }: Promises): Checker =>
  limit({
    promise: 'maxSize',
    atMost: maxSize,
    unit: 'items',
    anomaly: 'oversized-batch',
    measure: (history) =>
      requestsTo(history, dependency).map((request) => {
        const value = keysOf(request).length;
        return { from: request.startedAt, to: request.startedAt, value, seen: `a batch had ${value} items` };
      }),
  });

export const flushesInTime = (promises: Promises): Checker =>
  limit({
    promise: 'maxWait',
    atMost: promises.maxWait,
    margin: transitMargin,
    unit: 'time',
    anomaly: 'late-flush',
    measure(history) {
      const items = itemsOf(history, promises);
      // The first batch also pays for the start of the service.
      const warmAt = Math.min(...items.map(({ batches }) => batches[0]?.startedAt ?? never));
      return items.flatMap(({ key, index, calledAt: from, batches: [first] }) => {
        if (first === undefined || from < warmAt) return [];
        const to = Math.min(first.startedAt, ...history.faults.map((fault) => fault.from));
        return to < from
          ? []
          : [
              {
                from,
                to,
                value: to - from,
                seen: `${key} waited ${formatDuration(to - from)} for its batch`,
                operations: [index],
              },
            ];
      });
    },
  });

export const storesOnce = (promises: Promises): Checker =>
  limit({
    promise: 'atMostOnce',
    atMost: promises.atMostOnce ? 1 : undefined,
    unit: 'copy',
    anomaly: 'stored-twice',
    measure: (history) =>
      itemsOf(history, promises).map(({ key, index, calledAt: from, taken }) => {
        const value = copiesIn(taken);
        return {
          from,
          to: taken.at(-1)?.startedAt ?? from,
          value,
          seen: value > 1 ? `the sink took ${key} ${value} times` : 'the sink took no item twice',
          operations: [index],
        };
      }),
  });

/** The valid items that were in a batch with a bad one. */
export const neighborsOf = (history: History, promises: Promises): Item[] =>
  itemsOf(history, promises).filter(({ isBad, batches }) => !isBad && batches.some(({ outcome }) => outcome === 400));

export const isolatesBadItems = (promises: Promises): Checker =>
  limit({
    promise: 'isolatesBadItems',
    atMost: promises.isolatesBadItems ? 0 : undefined,
    unit: 'items',
    anomaly: 'innocent-refused',
    measure(history) {
      const neighbors = neighborsOf(history, promises);
      if (neighbors.length === 0 || isCutOff(history, promises)) return [];
      const operations = neighbors.filter(({ taken }) => taken.length === 0).map(({ index }) => index);
      const [value, to] = [operations.length, history.endedAt];
      const seen = `${value} of ${neighbors.length} valid items in a batch with a bad one were not delivered`;
      return [{ from: 0, to, value, seen, operations, noise: hasSettled(history, promises, to) ? 0 : value }];
    },
  });
