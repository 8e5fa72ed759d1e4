// Places failed compare-and-sets that count as observations: at some point the register did not hold the expected
// value. This is incomplete. Each can go before or after the interval of that value, and only three orders of the
// blocks are tried.
import { NEVER, type Span } from '../decide/span.ts';
import { groupBy } from '../util/lists.ts';
import { sortBy } from '../util/sort.ts';
import { type Arrangement, type Block, type Cells, linearize, precedes } from './cells.ts';
import { postpone } from './postpone.ts';

export interface Refusal extends Span {
  /** The value that it expected and did not find. */
  readonly value: number;
  /** Its position: the number of operations before it in the order being tried. */
  gap: number;
}

/**
 * Returns a linearization that includes the failed compare-and-sets, a refutation, or `undefined` if it finds neither.
 */
export function placeRefused(cells: Arrangement, refused: readonly Refusal[]) {
  for (const { op, value } of refused) {
    const cluster = cells.sources.maker[value] as number;
    const first = cells.first[cluster] ?? -1;
    if (first < 0 || !precedes(cells, first, op)) continue;
    const last = [cells.next[cluster], cells.last[cluster]].find(
      (candidate = -1) => candidate >= 0 && precedes(cells, op, candidate),
    );
    // The register certainly held the expected value from before the call until after the return.
    if (last !== undefined) return cells.sources.refute([first, last, op], [value]);
  }
  const within = (blocks: readonly Block[]) => placeInOrder(cells, linearize(cells, blocks), refused);
  return within(cells.blocks) ?? within(postpone(cells, refused, false)) ?? within(postpone(cells, refused, true));
}

/**
 * Puts each failed compare-and-set in the earliest possible gap, which leaves the most room for later ones. If all its
 * gaps hold the expected value, an otherwise unneeded lost operation may supply a different value between two blocks.
 */
function placeInOrder(cells: Arrangement, order: readonly number[], refused: readonly Refusal[]) {
  const { call, finds, makes } = cells;
  const { lastCall, firstReturn, held, change } = describeGaps(cells, order);
  const unneeded = [...call.keys()].filter((op) => makes[op] !== -1 && cells.first[op] === -1);
  /** Grouped by the value that they expect (-1 for writes), in reverse call order. */
  const spares = groupBy(sortBy(unneeded, (op) => call[op] as number).reverse(), (op) => finds[op]);
  const inFlight = sortBy(refused, (entry) => entry.return).reverse();
  const placed: Pick<Refusal, 'op' | 'gap'>[] = [];
  let earliest = 0; // the first gap that follows every operation that returned before this call
  for (const refusal of sortBy(refused, (entry) => entry.call)) {
    const { value } = refusal;
    const isTooLate = (gap: number): boolean => (lastCall[gap] ?? NEVER) > refusal.return;
    while ((firstReturn[earliest] as number) < refusal.call) earliest++;
    while ((inFlight.at(-1) as Refusal).return < refusal.call) {
      earliest = Math.max(earliest, (inFlight.pop() as Refusal).gap);
    }
    let gap = held[earliest] === value ? (change[earliest] as number) : earliest;
    if (gap > earliest && isTooLate(gap) && held[--gap] === value) {
      const fits = (op = -1) => op >= 0 && (call[op] as number) <= refusal.call && makes[op] !== value;
      const spare = [spares.get(value), spares.get(-1)].find((stock) => fits(stock?.at(-1)))?.pop();
      if (spare === undefined || (gap < order.length && finds[order[gap] as number] !== -1)) return undefined;
      placed.push({ op: spare, gap });
      held[gap] = makes[spare] as number;
    }
    // `change` does not account for inserted spares, so the expected value may be back.
    if (isTooLate(gap) || held[gap] === value) return undefined;
    refusal.gap = gap;
    placed.push(refusal);
  }
  const all = placed.concat(order.map((op, gap) => ({ op, gap })));
  return sortBy(all, ({ gap }) => gap).map(({ op }) => op);
}

/**
 * By gap: the last call before it, the first return after it, the register's value, and the next gap with a different
 * value.
 */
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
