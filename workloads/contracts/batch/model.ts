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

import { precedes } from '#harness/core/history/precedes';
import { counted, formatDuration } from '#harness/core/measure/format';
import { type StubExchange, wasServed } from '#harness/core/measure/stub-traffic';
import { milliseconds } from '#harness/core/model/define';
import { abstained, type Checker, invalid, unknown, valid } from '#harness/core/model/verdict';
import { itemAt } from '#harness/core/util/asserted';
import { groupsOf } from '#harness/core/util/groups';
import { asOperations, summarizing } from '../parts/anomalies.ts';
import type { Given } from '../parts/definition.ts';
import { requestsTo } from '../parts/dependency/dependency.ts';
import { mostOpen, shownBy } from '../parts/dependency/forwarding.ts';
import { keysOf } from '../parts/dependency/keys.ts';
import { isOk } from '../parts/history.ts';
import { never, overlapsAny } from '../parts/intervals.ts';
import { limit, noiseOf } from '../parts/limits.ts';
import { heldUnderOverload } from '../parts/overload.ts';
import { explainedByStall } from '../parts/time/busy-host.ts';
import type { Promises } from './options.ts';
import {
  batchesOf,
  deliveredAt,
  disturbancesOf,
  hasSettled,
  type Item,
  isCutOff,
  isFailure,
  itemsOf,
  neighborsOf,
  owedItems,
  routeOf,
} from './rules/items.ts';
import { answersCalls, collectsItems, flushesInTime, flushesOnRequest, flushesWhenFull } from './rules/timing.ts';

export const model = ({ promises }: Given<Promises>): readonly Checker[] =>
  [
    deliversItems,
    keepsSize,
    flushesInTime,
    storesOnce,
    isolatesBadItems,
    limitsOpenBatches,
    ...[flushesWhenFull, collectsItems, flushesOnRequest, answersCalls, keepsOrder].map(withWholeBatches),
  ].map((rule) => rule(promises));

/** An item in the part of a batch that was not recorded looks as if it had not been sent. */
const withWholeBatches =
  (ruleOf: (promises: Promises) => Checker) =>
  (promises: Promises): Checker => {
    const { name, check } = ruleOf(promises);
    return {
      name,
      check: (history) =>
        isCutOff(history, promises) ? abstained(name, 'a batch was too long to record') : check(history),
    };
  };

/** In a stall of the host this long, the service may time out on an answer that the sink has sent, and rightly repeat the batch. */
const harmfulStall = milliseconds(500);

const deliversItems = (promises: Promises): Checker => ({
  name: 'items',
  check(history) {
    if (isCutOff(history, promises))
      return unknown('items', 'a batch was too long to record: lower the batch size for the test');
    const items = itemsOf(history, promises);
    const owed = owedItems(history, promises);
    const hasFailure = overlapsAny(disturbancesOf(history, items).filter(isFailure));
    const metFailure = ({ calledAt, taken }: Item): boolean =>
      hasFailure({ from: calledAt, to: taken.at(-1)?.startedAt ?? never });
    const repeated = items.filter((item) => copiesIn(item.taken.filter(wasServed)) > 1 && !metFailure(item));
    const isQuiet = noiseOf(history, { from: 0, to: history.endedAt }) < harmfulStall;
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
          `Lost or late item: ${key} was acknowledged, but the sink had not taken it after ${formatDuration(history.endedAt - calledAt)}`,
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
      return explainedByStall('items', `${repeated[0].key} was sent again, which a busy host could explain`);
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

/** An item may go to several hosts or routes on purpose. Batches with the same idempotency key are one copy. */
function copiesIn(batches: readonly StubExchange[]): number {
  const byRoute = groupsOf(batches, ({ host, route }) => `${host} ${route}`);
  const copies = byRoute.map((same) => new Set(same.map(({ key, id }) => key ?? id)).size);
  return Math.max(0, ...copies);
}

const keepsSize = (promises: Promises): Checker =>
  limit({
    promise: 'maxSize',
    atMost: promises.maxSize,
    unit: 'items',
    anomaly: 'oversized-batch',
    isReached: heldUnderOverload('maxSize'),
    measure(history) {
      const indices = new Map(history.operations.map(({ key, index }) => [key, index]));
      return requestsTo(history, promises.dependency).map((request) => {
        const keys = keysOf(request);
        const operations = keys.flatMap((key) => indices.get(key) ?? []);
        const seen = `a batch had ${counted(keys.length, 'item')}`;
        return { from: request.startedAt, to: request.startedAt, value: keys.length, seen, operations };
      });
    },
  });

const limitsOpenBatches = (promises: Promises): Checker =>
  limit({
    promise: 'maxInFlight',
    atMost: promises.maxInFlight,
    unit: 'batches',
    anomaly: 'too-many-batches',
    isReached: heldUnderOverload('maxInFlight'),
    measure: (history) =>
      groupsOf(batchesOf(itemsOf(history, promises)), routeOf).map((batches) => {
        const { open, noise } = mostOpen(history, batches);
        const seen = `the sink had ${open.length} of the batches open at once`;
        return { ...shownBy(open.flatMap(({ members }) => members)), value: open.length, noise, seen };
      }),
  });

const keepsOrder = (promises: Promises): Checker =>
  limit({
    promise: 'ordered',
    atMost: promises.ordered ? 0 : undefined,
    unit: 'items',
    anomaly: 'reordered-item',
    measure: (history) =>
      groupsOf(batchesOf(itemsOf(history, promises)), routeOf).map((batches) => {
        const arrivals = batches.flatMap((batch) =>
          keysOf(batch).flatMap((key) => batch.members.filter((item) => item.key === key)),
        );
        let [newest] = arrivals;
        for (const item of arrivals) {
          if (newest === undefined || item.index > newest.index) newest = item;
          if (!isOk(item) || !precedes(item, newest)) continue;
          const seen = `${item.key} was acknowledged before ${newest.key} was submitted, but was sent after it`;
          return { ...shownBy([item, newest]), to: itemAt(item.batches, 0).startedAt, value: 1, seen };
        }
        return { ...shownBy([]), value: 0, seen: `${arrivals.length} items were sent in order` };
      }),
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
