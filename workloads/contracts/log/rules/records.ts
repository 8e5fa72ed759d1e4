/** Reads from a history where each record was, and which polls passed over it. */

import { precedes } from '#harness/core/history/precedes';
import { seconds } from '#harness/core/model/define';
import { hookFault } from '#harness/core/model/steps';
import type { History, Json, Nanos, Operation } from '#harness/core/model/types';
import { countWhile, maxOf, runningMax } from '#harness/core/util/sorted';
import { endOf, injected, isOk, successesOf } from '../../parts/history.ts';
import type { Promises } from '../options.ts';

type Entry = { readonly offset: number; readonly value: Json };

/** A record, with the append that was acknowledged at its offset or else the first poll that returned it there. */
export type Placed = Entry & { readonly by: Operation };

export type Miss = { readonly record: Placed; readonly poll: Operation };

export const isExpired = ({ completion }: Operation): boolean => completion.output === 'expired';

/** A log that stores batches may start a page before the requested offset. Consumers ignore that part. */
export function entriesOf({ action, input, completion: { type, output } }: Operation): readonly Entry[] {
  if (type !== 'ok') return [];
  if (action === 'append') return [{ offset: Number(output), value: input }];
  return Array.isArray(output) ? output.filter(({ offset }: Entry) => offset >= Number(input)) : [];
}

export const appendsOf = ({ operations }: History): Operation[] =>
  operations.filter(({ action }) => action === 'append');
export const pollsOf = ({ operations }: History): Operation[] => operations.filter(({ action }) => action === 'poll');

/** The offsets of all acknowledged appends, in ascending order. */
export const offsetsOf = (history: History): number[] =>
  successesOf(history, 'append')
    .map(({ completion }) => Number(completion.output))
    .sort((a, b) => a - b);

export function recordsOf(history: History): readonly Placed[] {
  const records = new Map<string, Placed>();
  for (const by of [...appendsOf(history), ...pollsOf(history)]) {
    for (const { offset, value } of entriesOf(by)) {
      const id = JSON.stringify([offset, value]);
      if (!records.has(id)) records.set(id, { offset, value, by });
    }
  }
  return [...records.values()];
}

/** A short or empty page proves nothing, because a record may become visible late. */
export function missesOf(history: History, records = recordsOf(history)): readonly Miss[] {
  const sorted = records.toSorted((a, b) => a.offset - b.offset);
  return pollsOf(history).flatMap((poll) => {
    const page = new Map(entriesOf(poll).map(({ offset, value }) => [offset, value]));
    const from = Number(poll.input);
    const to = isExpired(poll) ? from : maxOf([...page.keys()]);
    return sorted
      .slice(
        countWhile(sorted, ({ offset }) => offset < from),
        countWhile(sorted, ({ offset }) => offset <= to),
      )
      .filter(({ offset, value, by }) => (isExpired(poll) ? precedes(by, poll) : page.get(offset) !== value))
      .map((record) => ({ record, poll }));
  });
}

export const isAcknowledgedBefore = ({ by }: Placed, operation: Operation): boolean =>
  by.action === 'append' && precedes(by, operation);

/** Returns a function that gives the lowest offset that neither `trim` nor the retention limit let the log remove by some time. */
export function retentionOf(history: History, { retains }: Promises): (at: Nanos) => number {
  const trims = injected(history, hookFault)
    .filter(({ options }) => options.action === 'trim')
    .map(({ from, options }) => ({ from, offset: Number(options.input) }));
  const starts = [...trims, ...(retains === undefined ? [] : startsAfterAppends(history, retains))];
  const highest = runningMax(
    starts.sort((a, b) => a.from - b.from),
    ({ offset }) => offset,
  );
  return (at) => highest(({ from }) => from <= at);
}

/** How long after its error an append may still push an older record out of the log. */
const lateAppends = seconds(10);

/** For each append, the offset of the oldest record that must then still be there. */
function startsAfterAppends(history: History, retains: number): { from: Nanos; offset: number }[] {
  const appends = appendsOf(history).filter(({ completion }) => completion.type !== 'fail');
  const acknowledged = appends.filter(isOk);
  const polled = new Map(
    pollsOf(history)
      .flatMap(entriesOf)
      .map(({ value, offset }) => [value, offset]),
  );
  function highestOffsetOf(append: Operation): number {
    if (isOk(append)) return Number(append.completion.output);
    const later = acknowledged[countWhile(acknowledged, ({ calledAt }) => calledAt <= endOf(append) + lateAppends)];
    return Math.max(Number(later?.completion.output ?? Infinity), polled.get(append.input) ?? -Infinity);
  }
  const offsets: number[] = [];
  return appends.map((append) => {
    const own = highestOffsetOf(append);
    offsets.splice(
      countWhile(offsets, (offset) => offset <= own),
      0,
      own,
    );
    return { from: append.calledAt, offset: offsets.at(-retains) ?? -Infinity };
  });
}
