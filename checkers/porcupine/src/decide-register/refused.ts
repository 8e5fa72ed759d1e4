// Compare-and-sets that failed, where that is an observation: the value was another one at that moment. This may
// leave the question open. Each can go before or after the stretch of its value, and stretches could often be
// in another order than in the three that are tried here.
import { NEVER, type Span } from '../decide/span.ts';
import { groupBy } from '../lists.ts';
import { sortBy } from '../sort.ts';
import { type Arrangement, type Block, type Cells, lineUp, precedes } from './cells.ts';
import { postpone } from './postpone.ts';

export interface Refusal extends Span {
  /** What it did not find. */
  readonly value: number;
  /** Where it was put: after so many operations of the order that is being tried. */
  gap: number;
}

/** An order of all in which no refused operation meets its value, or a conviction. `undefined`: neither was found. */
export function placeRefused(cells: Arrangement, refused: readonly Refusal[]) {
  for (const { op, value } of refused) {
    const cluster = cells.sources.maker[value] as number;
    const first = cells.first[cluster] ?? -1;
    if (first < 0 || !precedes(cells, first, op)) continue;
    const last = [cells.next[cluster], cells.last[cluster]].find((one = -1) => one >= 0 && precedes(cells, op, one));
    // The value was there, for certain, from before the call until after the return.
    if (last !== undefined) return cells.sources.convict([first, last, op], [value]);
  }
  const within = (blocks: readonly Block[]) => placeInOrder(cells, lineUp(cells, blocks), refused);
  return within(cells.blocks) ?? within(postpone(cells, refused, false)) ?? within(postpone(cells, refused, true));
}

/**
 * Each goes to the first place it can go to, which leaves most places to those that were called after its return. Where all the
 * places that it can go to have its value, a lost operation that nobody needed may yet have put another one between two blocks.
 */
function placeInOrder(cells: Arrangement, order: readonly number[], refused: readonly Refusal[]) {
  const { call, finds, makes } = cells;
  const { lastCall, firstReturn, held, change } = describeGaps(cells, order);
  const unneeded = [...call.keys()].filter((op) => makes[op] !== -1 && cells.first[op] === -1);
  /** By the value that they have to find, -1 for writes, the first to be called last. */
  const spares = groupBy(sortBy(unneeded, (op) => call[op] as number).reverse(), (op) => finds[op]);
  const underWay = sortBy(refused, (one) => one.return).reverse();
  const placed: Pick<Refusal, 'op' | 'gap'>[] = [];
  let earliest = 0; // the first gap after which nothing returned before the call, nor was a refused one put that did
  for (const refusal of sortBy(refused, (one) => one.call)) {
    const { value } = refusal;
    const isTooLate = (gap: number): boolean => (lastCall[gap] ?? NEVER) > refusal.return;
    while ((firstReturn[earliest] as number) < refusal.call) earliest++;
    while ((underWay.at(-1) as Refusal).return < refusal.call) {
      earliest = Math.max(earliest, (underWay.pop() as Refusal).gap);
    }
    let gap = held[earliest] === value ? (change[earliest] as number) : earliest;
    if (gap > earliest && isTooLate(gap) && held[--gap] === value) {
      const fits = (op = -1) => op >= 0 && (call[op] as number) <= refusal.call && makes[op] !== value;
      const spare = [spares.get(value), spares.get(-1)].find((stock) => fits(stock?.at(-1)))?.pop();
      if (spare === undefined || (gap < order.length && finds[order[gap] as number] !== -1)) return undefined;
      placed.push({ op: spare, gap });
      held[gap] = makes[spare] as number;
    }
    // `change` knows nothing of the spares that were put in, so the value may be there again.
    if (isTooLate(gap) || held[gap] === value) return undefined;
    refusal.gap = gap;
    placed.push(refusal);
  }
  const all = placed.concat(order.map((op, gap) => ({ op, gap })));
  return sortBy(all, ({ gap }) => gap).map(({ op }) => op);
}

/** By gap: the last call before it, the first return after it, the value that the cell holds, and the next gap where it holds another. */
function describeGaps({ call, returns, makes }: Cells, order: readonly number[]) {
  const [lastCall, held] = [[-NEVER], [0]];
  order.forEach((op, gap) => {
    lastCall.push(Math.max(call[op] as number, lastCall[gap] as number));
    held.push((makes[op] === -1 ? held[gap] : makes[op]) as number);
  });
  const firstReturn = new Float64Array(held.length).fill(NEVER);
  const change = new Int32Array(held.length).fill(held.length);
  for (let gap = order.length - 1; gap >= 0; gap--) {
    firstReturn[gap] = Math.min(firstReturn[gap + 1] as number, returns[order[gap] as number] as number);
    change[gap] = held[gap] === held[gap + 1] ? (change[gap + 1] as number) : gap + 1;
  }
  return { lastCall, firstReturn, held, change };
}
