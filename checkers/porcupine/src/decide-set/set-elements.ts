// A set without reads of the whole: each element by itself, and their orders then merged by the moments of the operations
// (linearizability is local: Herlihy and Wing 1990). An element that is added once is there during one
// stretch, and the shortest one is the best, since all that must not see the element only has to keep out of it.
import type { Schedule } from '../decide/schedule.ts';
import { firstToReturn, isLost, lastCalled, NEVER, type Span } from '../decide/span.ts';

export interface Element {
  add: Span | undefined;
  readonly uses: Use[];
  /** Of the reads of the whole set that were looked at so far, the last that has it. */
  lastRead: Span | undefined;
}

/** A `remove`, or a `contains` whose output was seen. */
interface Use extends Span {
  readonly removes: boolean;
  /** Whether the element was there; `undefined`: nobody saw. */
  readonly found: boolean | undefined;
}

/** Gives the element's operations their moments, or returns those that contradict each other. */
export function placeElement({ add, uses }: Element, { put }: Schedule): Span[] | undefined {
  const witnesses = uses.filter(({ found }) => found);
  const [remove, again] = witnesses.filter(({ removes }) => removes);
  if (remove && again) return [remove, again];
  if (add === undefined && witnesses.length > 0) return witnesses.slice(-1);
  // A lost addition that nobody saw is best left out.
  if (add === undefined || (witnesses.length === 0 && isLost(add))) {
    for (const use of uses) if (!isLost(use)) put(use.op, use.call);
    return undefined;
  }
  const first = witnesses.reduce<Span>(firstToReturn, add); // by its return the element is there
  const last = witnesses.reduce<Span>(lastCalled, add); // at its call the element is still there, or still to come
  if (first.return < add.call) return [first, add];
  if (remove && remove.return < last.call) return [remove, last];
  // Any removal that nobody saw may have ended the stretch, if it returned late enough: the first to be called is the best.
  const mayEnd = (use: Use): boolean => use.found === undefined && use.return >= last.call;
  const end = remove ?? uses.filter(mayEnd).sort((a, b) => a.call - b.call)[0];
  const until = Math.max(last.call, end?.call ?? NEVER);
  const since = Math.min(first.return, until);

  const outside = uses.filter((use) => !use.found && use !== end && !isLost(use));
  const caught = outside.find((use) => use.call > since && use.return < until);
  if (caught && (remove || caught.return < last.call)) return [first, last, caught];
  // Nothing but the removals tells that the element was still there: that none of them can have removed it before.
  if (caught) return [first, last, caught, ...uses.filter(({ removes }) => removes)];

  for (const { op, call } of outside) if (call <= since) put(op, call);
  put(add.op, since);
  for (const { op, call, removes } of witnesses) if (!removes) put(op, Math.max(call, since));
  if (end) put(end.op, until);
  for (const { op, call } of outside) if (call > since) put(op, Math.max(call, until));
  return undefined;
}
