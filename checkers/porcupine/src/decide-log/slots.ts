// Additions to something that only grows: a counter, a log, a list. The k-th addition that takes effect fills *slot* k, and
// what was read bounds when it did. Those whose slot is not known are then jobs with a release (their call) and a deadline
// (their return), to be given one slot each. Slots are in time order themselves, so that to give each slot
// to the open job with the earliest deadline is not a heuristic but exact (Glover 1967, convex bipartite matching).
import { firstToReturn, isLost, lastCalled, type Span, UNBOUNDED } from '../decide/span.ts';
import { makeVacancies } from '../decide/vacancies.ts';
import { countWhile } from '../lists.ts';

/** There are as many as additions. */
export interface Slot {
  /** The slot was filled after the call of this operation, and before the return of that one. */
  earliest: Span;
  latest: Span;
  /** The addition that is known to have filled it. */
  known: Span | undefined;
}

/**
 * Gives each slot that was filled an addition, and each of the `open` ones that returned a slot, in O(n log n). Or returns
 * operations that cannot all be, even if the others took effect at any time or never.
 *
 * Why it is exact: the earliest moments E(k) of the slots (the latest call in `earliest` up to k) and the latest ones L(k) (the
 * earliest return in `latest` from k on) do not decrease. So the slots that an addition can fill, those with L(k) ≥ its call and
 * E(k) ≤ its return, are consecutive, and the earliest deadline first finds a way to fill them if there is one. The
 * slots then take effect at the latest E or call so far: no later than L, since neither decreases, and no later than the return
 * of the slot's own addition a, since had one that was called after a's return been put earlier, a was open then too, and due sooner.
 */
export function fillSlots(slots: readonly Slot[], open: readonly Span[]): { order: Span[] } | { core: Span[] } {
  tighten(slots);
  const crossed = slots.find(({ earliest, latest }) => earliest.call > latest.return);
  if (crossed) return { core: [crossed.earliest, crossed.latest] };

  const filled = slots.map(({ known }) => known);
  const free = makeVacancies(slots.length);
  for (let at = 0; at < slots.length; at++) if (filled[at]) free.take(at);
  for (const addition of open.toSorted((a, b) => a.return - b.return || a.call - b.call)) {
    const at = free.firstFrom(countWhile(slots, ({ latest }) => latest.return < addition.call));
    if (at === slots.length) continue; // then an earlier slot stays empty
    filled[at] = addition;
    free.take(at);
  }

  const order: Span[] = [];
  for (const { earliest, latest } of slots) {
    const addition = filled[order.length];
    // Too few had been called. Those that had are in the slots before this one.
    if (addition === undefined) {
      const elsewhere = slots.slice(order.length).flatMap(({ known }) => known ?? []);
      return { core: [latest, ...open.filter(({ call }) => call > latest.return), ...elsewhere] };
    }
    if (isLost(addition) && latest === UNBOUNDED) break; // nobody needs it, nor any after it
    // Too many had returned. The slots before this one, back to one whose addition is due later, were filled by additions that
    // are due as soon; none of them had been called when that one was filled at the latest.
    if (addition.return < earliest.call) {
      const back = order.findLastIndex((other, at) => !slots[at]?.known && other.return > addition.return);
      return { core: [earliest, addition, ...order.slice(back + 1).reverse(), slots[back]?.latest ?? UNBOUNDED] };
    }
    order.push(addition);
  }
  return { order };
}

/** A slot is filled while its addition is under way, after those before it, and before those after it. */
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
