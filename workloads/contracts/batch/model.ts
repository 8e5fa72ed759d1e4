/**
 * A batcher delivers each acknowledged item to its sink once, in time, and in a batch of limited size. A failure may cost or repeat
 * the items that it meets, unless a promise rules that out.
 *
 * With `atMostOnce`, this history is `stored-twice`:
 *
 *     batch [a, b, c]  → HTTP 400, because of c
 *     batch [a, b]     → HTTP 200
 *     batch [b]        → HTTP 200
 */
import { formatDuration } from '../../../harness/core/measure/format.ts';
import { type StubExchange, wasServed } from '../../../harness/core/measure/stub-traffic.ts';
import { milliseconds } from '../../../harness/core/model/define.ts';
import { type Checker, invalid, unknown, valid } from '../../../harness/core/model/verdict.ts';
import { groupsOf } from '../../../harness/core/util/groups.ts';
import { asOperations, summarizing } from '../parts/anomalies.ts';
import type { Given } from '../parts/definition.ts';
import { requestsTo } from '../parts/dependency.ts';
import { keysOf } from '../parts/keys.ts';
import { limit, noiseOf, transitMargin } from '../parts/limits.ts';
import {
  deliveredAt,
  disturbancesOf,
  hasSettled,
  type Item,
  isCutOff,
  isFailure,
  itemsOf,
  neighborsOf,
  owedItems,
} from './items.ts';
import type { Promises } from './options.ts';

export const model = ({ promises }: Given<Promises>): readonly Checker[] =>
  [deliversItems, keepsSize, flushesInTime, storesOnce, isolatesBadItems].map((rule) => rule(promises));

const never = Number.POSITIVE_INFINITY;

const deliversItems = (promises: Promises): Checker => ({
  name: 'items',
  check(history) {
    if (isCutOff(history, promises))
      return unknown('items', 'a batch was too long to record: lower the batch size for the test');
    const items = itemsOf(history, promises);
    const owed = owedItems(history, promises);
    const failures = disturbancesOf(history, items).filter(isFailure);
    const metFailure = ({ calledAt, taken }: Item): boolean =>
      failures.some(({ from, resumedAt }) => calledAt <= resumedAt && from <= (taken.at(-1)?.startedAt ?? never));
    const repeated = items.filter((item) => copiesIn(item.taken.filter(wasServed)) > 1 && !metFailure(item));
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

const keepsSize = ({ dependency, maxSize }: Promises): Checker =>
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

const flushesInTime = (promises: Promises): Checker =>
  limit({
    promise: 'maxWait',
    atMost: promises.maxWait,
    margin: transitMargin,
    unit: 'time',
    anomaly: 'late-flush',
    measure(history) {
      const items = itemsOf(history, promises);
      // The first batch also pays for the start of the service.
      const warmAt = items.reduce((first, { batches }) => Math.min(first, batches[0]?.startedAt ?? never), never);
      const disturbances = disturbancesOf(history, items);
      return items.flatMap(({ key, index, calledAt: from, batches: [first] }) => {
        if (first === undefined || from < warmAt) return [];
        const to = Math.min(first.startedAt, disturbances.find(({ resumedAt }) => from <= resumedAt)?.from ?? never);
        if (to < from) return [];
        const seen = `${key} waited ${formatDuration(to - from)} for its batch`;
        return [{ from, to, value: to - from, seen, operations: [index] }];
      });
    },
  });

const storesOnce = (promises: Promises): Checker =>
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

const isolatesBadItems = (promises: Promises): Checker =>
  limit({
    promise: 'isolatesBadItems',
    atMost: promises.isolatesBadItems ? 0 : undefined,
    unit: 'items',
    anomaly: 'innocent-refused',
    measure(history) {
      const neighbors = neighborsOf(history, promises);
      if (neighbors.length === 0 || isCutOff(history, promises)) return [];
      // Items that were stuck behind a bad one arrive when the sink accepts that too, which is too late.
      const healedAt =
        history.faults.findLast(({ options }) => options.contains !== undefined)?.until ?? history.endedAt;
      const to = hasSettled(history, promises, healedAt) ? healedAt : history.endedAt;
      const operations = neighbors.filter((item) => deliveredAt(item) > to).map(({ index }) => index);
      const value = operations.length;
      const seen = `${value} of ${neighbors.length} valid items in a batch with a bad one were not delivered`;
      return [{ from: 0, to, value, seen, operations, noise: hasSettled(history, promises, to) ? 0 : value }];
    },
  });
