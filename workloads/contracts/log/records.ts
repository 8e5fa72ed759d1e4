/** Reads from a history where each record was, and which polls passed over it. */
import { hookFault } from '../../../harness/core/model/steps.ts';
import type { History, Json, Nanos, Operation } from '../../../harness/core/model/types.ts';
import { groupBy } from '../../../harness/core/util/groups.ts';
import { endOf } from '../parts/history.ts';
import type { Promises } from './options.ts';

type Entry = { readonly offset: number; readonly value: Json };

/** A record, with the append that was acknowledged at its offset or else the first poll that returned it there. */
export type Placed = Entry & { readonly by: Operation };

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

export function recordsOf(history: History): readonly Placed[] {
  const all = [...appendsOf(history), ...pollsOf(history)].flatMap((by) =>
    entriesOf(by).map((entry) => ({ ...entry, by })),
  );
  return [...groupBy(all, ({ offset, value }) => JSON.stringify([offset, value])).values()].flatMap((same) =>
    same.slice(0, 1),
  );
}

/** A short or empty page proves nothing, because a record may become visible late. */
export function missesOf(history: History): readonly { readonly record: Placed; readonly poll: Operation }[] {
  const records = recordsOf(history);
  return pollsOf(history).flatMap((poll) => {
    const page = new Map(entriesOf(poll).map(({ offset, value }) => [offset, value]));
    const [from, to] = [Number(poll.input), Math.max(...page.keys())];
    const isMissed = ({ offset, value, by }: Placed): boolean =>
      isExpired(poll)
        ? offset === from && endOf(by) <= poll.calledAt
        : offset >= from && offset <= to && page.get(offset) !== value;
    return records.filter(isMissed).map((record) => ({ record, poll }));
  });
}

/** Whether `trim` or the retention limit allowed the log to remove this offset by then. */
export function mayHaveExpired(history: History, { retains }: Promises, offset: number, at: Nanos): boolean {
  if (
    history.faults.some(
      ({ nemesis, options, from }) => nemesis === hookFault && from <= at && offset < Number(options.input),
    )
  )
    return true;
  const mayBeNewer = ({ calledAt, completion: { type, output } }: Operation): boolean =>
    calledAt <= at && (type === 'info' || Number(output) > offset);
  return retains !== undefined && appendsOf(history).filter(mayBeNewer).length >= retains;
}
