import type { Interval } from '#harness/core/measure/phases';
import { longestContractText, type StubExchange } from '#harness/core/measure/stub-traffic';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { Fault, History, JsonObject, Nanos, Operation } from '#harness/core/model/types';
import { groupBy } from '#harness/core/util/groups';
import { runningMin } from '#harness/core/util/sorted';
import { requestsTo, wasTaken } from '../../parts/dependency/dependency.ts';
import { requestsByKey } from '../../parts/dependency/forwarding.ts';
import { endOf, isOk } from '../../parts/history.ts';
import { faultSpanOf, never, overlapsAny } from '../../parts/intervals.ts';
import { noiseOf } from '../../parts/limits.ts';
import { remembered } from '../../parts/remembered.ts';
import type { Promises } from '../options.ts';

export interface Item extends Operation {
  readonly batches: readonly StubExchange[];
  /** The batches that the sink took, even if its answer was lost. */
  readonly taken: readonly StubExchange[];
  /** The sink refuses every batch that has it. */
  readonly isBad: boolean;
}

/** A fault, which lasts for the service until it delivers a newer item: it may back off, or have an open circuit. */
export interface Disturbance extends Fault, Interval {
  /** False if the sink was only slow, and the service waited for it. */
  readonly hasFailed: boolean;
}

export interface Batch extends StubExchange {
  /** The items that it was the first to have, in the order of their calls. */
  readonly members: readonly [Item, ...Item[]];
}

export const itemsOf = remembered(findItems);

function findItems(history: History, { dependency }: Promises): Item[] {
  const batchesWith = requestsByKey(requestsTo(history, dependency));
  const badKeys = new Set(history.faults.map(({ options }) => options.contains));
  return history.operations
    .filter(({ action }) => action === 'submit')
    .map((operation) => {
      const batches = batchesWith(operation.key);
      const taken = batches.filter((batch) => wasTaken(history, batch));
      return { ...operation, batches, taken, isBad: badKeys.has(operation.key) };
    });
}

export const deliveredAt = ({ taken }: Item): Nanos => taken[0]?.startedAt ?? never;

/** In order of arrival, without retries. */
export const batchesOf = (items: readonly Item[]): Batch[] =>
  [...groupBy(items, ({ batches }) => batches[0])]
    .flatMap(([request, members]) => (request === undefined ? [] : [{ ...request, members }]))
    .sort((a, b) => a.startedAt - b.startedAt);

/** Each may have a batcher of its own. */
export const routeOf = ({ from, host, route }: StubExchange): string => `${from} ${host} ${route}`;

/** No service is expected to time out on this latency. */
export const harmlessLatencyMs = 100;

export function disturbancesOf({ faults }: History, items: readonly Item[]): Disturbance[] {
  const earliestDelivery = runningMin(items.toReversed(), deliveredAt);
  const givenUp = items.flatMap(({ batches }) =>
    batches.filter(({ outcome }) => outcome === 'abandoned' || batches.length > 1),
  );
  const hasTimeout = overlapsAny(givenUp.map(({ startedAt }) => ({ from: startedAt, to: startedAt })));
  return faults.map((fault) => {
    const {
      until = never,
      options: { latencyMs },
    } = fault;
    const hasFailed =
      latencyMs === undefined || (Number(latencyMs) > harmlessLatencyMs && hasTimeout(faultSpanOf(fault)));
    return { ...fault, to: earliestDelivery(({ calledAt }) => calledAt >= until), hasFailed };
  });
}

export const isFailure = ({ hasFailed }: Disturbance): boolean => hasFailed;

/** An item that has not arrived after this time without any progress is lost. */
export const patienceOf = ({ maxWait, redeliversWithin = 0 }: Promises): Nanos =>
  maxWait + redeliversWithin + seconds(3);

/** The acknowledged items that have yet to reach the sink, except those that a failure may have cost. */
export function owedItems(history: History, promises: Promises): Item[] {
  const items = itemsOf(history, promises);
  const mayDrop = (fault: Fault): boolean =>
    fault.options.contains === undefined ? promises.redeliversWithin === undefined : !promises.isolatesBadItems;
  const hasFailure = overlapsAny(disturbancesOf(history, items).filter(isFailure).filter(mayDrop));
  const metFailure = (item: Item): boolean =>
    hasFailure({ from: item.calledAt, to: item.batches.length > 0 ? never : endOf(item) + patienceOf(promises) });
  return items.filter((item) => isOk(item) && item.taken.length === 0 && !item.isBad && !metFailure(item));
}

/** Whether at that time nothing had happened for so long, and for `spare` more, that no more items would arrive. */
export function hasSettled(history: History, promises: Promises, at: Nanos, spare: Nanos = 0): boolean {
  const items = itemsOf(history, promises).filter(({ calledAt }) => calledAt <= at);
  const faults = history.faults.filter(({ from, options }) => from <= at && options.contains === undefined);
  const from = [
    ...items.map(endOf),
    ...items.map(deliveredAt).filter((time) => time <= at),
    ...faults.map(({ until = never, options }) => until + lastingDelayOf(options)),
  ].reduce((last, time) => Math.max(last, time), 0);
  const to = at - spare;
  return to - from > patienceOf(promises) + noiseOf(history, { from, to });
}

/** A batch that arrives at the end of a fault still has its whole latency. The patience covers a harmless one. */
const lastingDelayOf = ({ latencyMs = 0 }: JsonObject): Nanos =>
  milliseconds(Math.max(0, Number(latencyMs) - harmlessLatencyMs));

/** The valid items that were in a batch with a bad one. */
export const neighborsOf = (history: History, promises: Promises): Item[] =>
  itemsOf(history, promises).filter(({ isBad, batches }) => !isBad && batches.some(({ outcome }) => outcome === 400));

export const isCutOff = (history: History, { dependency }: Promises): boolean =>
  requestsTo(history, dependency).some(({ text }) => text.length >= longestContractText);
