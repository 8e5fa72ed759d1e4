// A set without whole-set reads. Each element is checked separately, and the results are merged by time
// (linearizability is local: Herlihy and Wing 1990). An element that is added once is present during one interval. The
// shortest interval is optimal, because it leaves the most room for operations that found the element absent.
import type { Schedule } from '../decide/schedule.ts';
import { firstToReturn, isLost, lastCalled, NEVER, type Span } from '../decide/span.ts';

export interface Element {
  add: Span | undefined;
  readonly uses: Use[];
  /** The last whole-set read processed so far that contains the element. */
  lastRead: Span | undefined;
}

/** A `remove`, or a `contains` whose output was observed. */
interface Use extends Span {
  readonly removes: boolean;
  /** Whether the element was present, or `undefined` if that was not observed. */
  readonly found: boolean | undefined;
}

/** Schedules the element's operations, or returns a core. */
export function placeElement({ add, uses }: Element, { put }: Schedule): Span[] | undefined {
  const witnesses = uses.filter(({ found }) => found);
  const [remove, again] = witnesses.filter(({ removes }) => removes);
  if (remove && again) return [remove, again];
  if (add === undefined && witnesses.length > 0) return witnesses.slice(-1);
  // Omit a lost addition that was never observed.
  if (add === undefined || (witnesses.length === 0 && isLost(add))) {
    for (const use of uses) if (!isLost(use)) put(use.op, use.call);
    return undefined;
  }
  const first = witnesses.reduce<Span>(firstToReturn, add); // the element was added before this return
  const last = witnesses.reduce<Span>(lastCalled, add); // the element was not yet removed at this call
  if (first.return < add.call) return [first, add];
  if (remove && remove.return < last.call) return [remove, last];
  // Any unobserved removal that returned late enough can end the interval. The one called first is optimal.
  const mayEnd = (use: Use): boolean => use.found === undefined && use.return >= last.call;
  const end = remove ?? uses.filter(mayEnd).sort((a, b) => a.call - b.call)[0];
  const until = Math.max(last.call, end?.call ?? NEVER);
  const since = Math.min(first.return, until);

  const outside = uses.filter((use) => !use.found && use !== end && !isLost(use));
  const caught = outside.find((use) => use.call > since && use.return < until);
  if (caught && (remove || caught.return < last.call)) return [first, last, caught];
  // The element was still present only because no removal can have come earlier, so the core includes all removals.
  if (caught) return [first, last, caught, ...uses.filter(({ removes }) => removes)];

  for (const { op, call } of outside) if (call <= since) put(op, call);
  put(add.op, since);
  for (const { op, call, removes } of witnesses) if (!removes) put(op, Math.max(call, since));
  if (end) put(end.op, until);
  for (const { op, call } of outside) if (call > since) put(op, Math.max(call, until));
  return undefined;
}
