/**
 * A *turmoil* begins when a move of the search disturbs the primary or what decides on failovers, and ends when all members agree again.
 * Faults overlap in it, so the times that were promised for one failover do not apply.
 */

import type { History, Nanos } from '#harness/core/model/types';
import { remembered } from '../../parts/remembered.ts';
import type { Promises } from '../options.ts';

/** Data: true at the start of a turmoil, and false at its end. */
export const turmoilNote = 'turmoil';

const changesOf = remembered(({ events }: History) =>
  events.filter(({ kind, name }) => kind === 'note' && name === turmoilNote),
);

export const isInTurmoil = (history: History, time: Nanos): boolean =>
  changesOf(history).findLast(({ at }) => at <= time)?.data === true;

/** A failover may still be under way when the last fault of a turmoil is healed, and the replicas catch up only after it. */
export const timeToSettle = (history: History, time: Nanos, { failoverWithin = 0 }: Promises): Nanos =>
  isInTurmoil(history, time) ? failoverWithin : 0;
