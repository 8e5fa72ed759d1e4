// Schedules the additions to a growing object: a counter, a log or a list. The k-th addition to take effect fills
// *slot* k, and reads bound when that happens. Additions with an unknown slot are jobs with a release time (the call)
// and a deadline (the return). Slots are ordered in time, so earliest-deadline-first is exact (convex bipartite
// matching, Glover 1967).

import { makeFreeList } from '../decide/free-list.ts';
import { firstToReturn, isLost, lastCalled, type Span, UNBOUNDED } from '../decide/span.ts';
import { countWhile } from '../util/lists.ts';

/** There is one slot per addition. */
export interface Slot {
  /** The slot was filled after the call of `earliest` and before the return of `latest`. */
  earliest: Span;
  latest: Span;
  /** The addition that is known to have filled it. */
  known: Span | undefined;
}

/**
 * Assigns an addition to each filled slot and a slot to each completed addition in `open`, in O(n log n). On failure,
 * returns a core.
 *
 * Proof of exactness: let E(k) be the latest `earliest` call up to slot k, and L(k) the earliest `latest` return from
 * slot k on. Both are non-decreasing, so the slots that an addition can fill (L(k) ≥ its call, E(k) ≤ its return) are
 * consecutive, and earliest-deadline-first finds a matching if one exists. Each slot then takes effect at the latest E
 * or call so far. That is no later than L, by monotonicity. It is also no later than the return of the slot's addition
 * a: if an earlier slot held an addition called after a returned, a would have been available for it with an earlier
 * deadline.
 */
export function fillSlots(slots: readonly Slot[], open: readonly Span[]): { order: Span[] } | { core: Span[] } {
  tighten(slots);
  const crossed = slots.find(({ earliest, latest }) => earliest.call > latest.return);
  if (crossed) return { core: [crossed.earliest, crossed.latest] };

  const filled = slots.map(({ known }) => known);
  const free = makeFreeList(slots.length);
  for (let at = 0; at < slots.length; at++) if (filled[at]) free.take(at);
  for (const addition of open.toSorted((a, b) => a.return - b.return || a.call - b.call)) {
    const at = free.firstFrom(countWhile(slots, ({ latest }) => latest.return < addition.call));
    if (at === slots.length) continue; // an earlier slot stays empty, which is detected below
    filled[at] = addition;
    free.take(at);
  }

  const order: Span[] = [];
  for (const { earliest, latest } of slots) {
    const addition = filled[order.length];
    // Too few additions were called in time. Those that were are in the earlier slots.
    if (addition === undefined) {
      const elsewhere = slots.slice(order.length).flatMap(({ known }) => known ?? []);
      return { core: [latest, ...open.filter(({ call }) => call > latest.return), ...elsewhere] };
    }
    if (isLost(addition) && latest === UNBOUNDED) break; // this addition and all later ones are optional
    // Too many additions had returned. The slots back to the last one with a later deadline hold additions that are due
    // at least as soon, and all of those were called after that slot had to be filled.
    if (addition.return < earliest.call) {
      const back = order.findLastIndex((other, at) => !slots[at]?.known && other.return > addition.return);
      return { core: [earliest, addition, ...order.slice(back + 1).reverse(), slots[back]?.latest ?? UNBOUNDED] };
    }
    order.push(addition);
  }
  return { order };
}

/** Propagates bounds: a slot is filled while its addition is in flight, after earlier slots and before later ones. */
function tighten(slots: readonly Slot[]): void {
  let [earliest, latest] = [UNBOUNDED, UNBOUNDED];
  for (const slot of slots) {
    earliest = lastCalled(lastCalled(earliest, slot.earliest), slot.known ?? UNBOUNDED);
    slot.earliest = earliest;
  }
  for (const slot of slots.toReversed()) {
    latest = firstToReturn(firstToReturn(latest, slot.latest), slot.known ?? UNBOUNDED);
    slot.latest = latest;
  }
}
