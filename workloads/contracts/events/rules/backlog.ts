/** Finds the events that `take` has not yet returned from a replicated queue, and decides when they are lost rather than late. */
import { injectedFaults } from '#harness/core/measure/phases';
import type { History, Nanos, Operation } from '#harness/core/model/types';
import { maxOf } from '#harness/core/util/sorted';
import { endOf, isOk, successesOf } from '../../parts/history.ts';
import { never } from '../../parts/intervals.ts';
import { whyStopped } from '../../parts/pipeline.ts';
import type { Setup } from './ledger.ts';

export type Backlog = {
  /** The acknowledged events that no take has returned. */
  readonly missing: readonly Operation[];
  /** Each of these may have removed one event, even long after its error. */
  readonly unknownTakes: number;
} & ({ readonly kind: 'settled' | 'owed' } | { readonly kind: 'lost'; readonly emptyTake: Operation });

export const isEmptyTake = (one: Operation): boolean =>
  one.action === 'take' && isOk(one) && one.completion.output === null;

/** Returns how long the queue may seem empty while it has events. They may be on a replica that has yet to rejoin. */
export const longestSilence = ({ recovery, promises }: Setup): Nanos => recovery + promises.deliversWithin;

export function backlogOf(history: History, setup: Setup): Backlog {
  const { operations } = history;
  const taken = new Set(successesOf(history, 'take').map(({ completion }) => completion.output));
  const missing = successesOf(history, 'publish').filter(({ input }) => !taken.has(input));
  const unknownTakes = operations.filter(({ action, completion }) => action === 'take' && completion.type === 'info');
  const counts = { missing, unknownTakes: unknownTakes.length };
  if (missing.length <= unknownTakes.filter(hasReturned).length) return { kind: 'settled', ...counts };

  const quietFrom = maxOf([
    ...injectedFaults(history).map(({ until = never }) => until),
    ...operations.filter((one) => isOk(one) && !isEmptyTake(one)).map(endOf),
  ]);
  const emptyTakes = operations.filter((one) => isEmptyTake(one) && one.calledAt >= quietFrom);
  const [first] = emptyTakes;
  const emptyTake = first && emptyTakes.find(({ calledAt }) => calledAt - endOf(first) > longestSilence(setup));
  const mayStillCome = missing.length <= unknownTakes.length || whyStopped(history) !== undefined;
  return emptyTake === undefined || mayStillCome ? { kind: 'owed', ...counts } : { kind: 'lost', emptyTake, ...counts };
}

const hasReturned = ({ returnedAt }: Operation): boolean => returnedAt !== undefined;
