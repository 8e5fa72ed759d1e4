// How the deciders make an order: each operation is given a moment between its call and its return, and they are sorted by it.
// Such an order keeps to calls and returns whatever the moments are.
import { sortedIndices } from '../sort.ts';

export type Schedule = ReturnType<typeof makeSchedule>;

export function makeSchedule() {
  const ops: number[] = [];
  const moments: number[] = [];
  /** Operations of the same moment stay in the order in which they were put. */
  const put = (op: number, moment: number): void => {
    ops.push(op);
    moments.push(moment);
  };
  return {
    put,
    /** An order that keeps to calls and returns: the moment of each is the latest call so far. */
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
