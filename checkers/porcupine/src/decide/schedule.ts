// Builds a linearization by giving each operation a point between its call and its return, and sorting by it. Any such
// order respects real time.
import { sortedIndices } from '../util/sort.ts';

export type Schedule = ReturnType<typeof makeSchedule>;

export function makeSchedule() {
  const ops: number[] = [];
  const moments: number[] = [];
  /** Operations at the same point keep their insertion order. */
  const put = (op: number, moment: number): void => {
    ops.push(op);
    moments.push(moment);
  };
  return {
    put,
    /** Adds an order that respects real time, placing each operation at the latest call so far. */
    putInOrder(order: readonly number[], calls: readonly number[]): void {
      let moment = Number.NEGATIVE_INFINITY;
      for (const op of order) {
        moment = Math.max(moment, calls[op] as number);
        put(op, moment);
      }
    },
    order: (): number[] => sortedIndices(moments).map((i) => ops[i] as number),
  };
}
