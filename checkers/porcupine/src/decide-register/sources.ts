// Finds the producer of each register value, and builds cores. A refutation that relies on "only this operation can
// have produced the value" must include the other candidates, because it depends on ruling them out.
import type { Refutation } from '../decide/span.ts';
import { ints } from '../util/ints.ts';
import type { Cells } from './cells.ts';

const NONE = -1;
const SEVERAL = -2;

export interface Sources {
  /** By value: its producer. Negative if there is no unique one, in which case the value is not needed. */
  readonly maker: Int32Array;
  /** Whether the operation certainly took effect: it completed, or its value was needed. */
  happened(op: number): boolean;
  /**
   * Builds a core from `ops`, the witnesses of the lost ones among them, and the other candidate producers of `values`.
   */
  refute(ops: readonly number[], values: readonly number[]): Refutation;
}

/** Returns `undefined` if a needed value has several possible producers. */
export function findSources(cells: Cells): Sources | Refutation | undefined {
  const { call, returns, finds, makes, values } = cells;
  const count = call.length;
  /** By value: a completed operation that depends on it. */
  const witness = ints(values, -1);
  /** By value: the latest return of an operation that may have observed it. */
  const latest = new Array<number>(values).fill(Number.NEGATIVE_INFINITY);
  for (let op = 0; op < count; op++) {
    const value = finds[op] as number;
    if (value < 0) continue;
    const until = (makes[op] as number) < 0 ? (returns[op] as number) : Number.POSITIVE_INFINITY;
    if (until > (latest[value] as number)) latest[value] = until;
    if ((returns[op] as number) < Number.POSITIVE_INFINITY && (witness[value] as number) < 0) witness[value] = op;
  }
  const maker = ints(values, NONE);
  for (let op = 0; op < count; op++) {
    const value = makes[op] as number;
    if (value < 0 || (call[op] as number) > (latest[value] as number)) continue;
    maker[value] = maker[value] === NONE ? op : SEVERAL;
  }

  const refute = (ops: readonly number[], about: readonly number[]): Refutation =>
    buildCore(cells, maker, witness, ops, about);
  const mayBeAbsent = (op: number): boolean =>
    (returns[op] as number) === Number.POSITIVE_INFINITY && (finds[op] as number) >= 0;
  for (let value = 0; value < values; value++) {
    const needed = witness[value] as number;
    if (needed < 0) continue;
    // If a lost compare-and-set produced a needed value, the value that it expected is needed too.
    for (let at = value; ;) {
      const source = maker[at] as number;
      if (source === SEVERAL) return undefined;
      if (source === NONE) return refute([needed], path(cells, maker, finds[needed] as number));
      if (!mayBeAbsent(source)) break;
      at = finds[source] as number;
      if ((witness[at] as number) >= 0) break; // the outer loop handles this value
      witness[at] = needed;
    }
  }
  const happened = (op: number): boolean =>
    (returns[op] as number) < Number.POSITIVE_INFINITY ||
    (maker[makes[op] as number] === op && (witness[makes[op] as number] as number) >= 0);
  return { maker, happened, refute };
}

/** Follows a value back through the values that its producers expected, until one has no producer. */
function path({ finds }: Cells, maker: Int32Array, value: number): number[] {
  const values = [value];
  for (let at = value; (maker[at] as number) >= 0; values.push(at)) at = finds[maker[at] as number] as number;
  return values;
}

function buildCore(
  { call, returns, finds, makes, mightMake, values }: Cells,
  maker: Int32Array,
  witness: Int32Array,
  ops: readonly number[],
  about: readonly number[],
): Refutation {
  const initialWrite = call.length - 1;
  const core = new Set<number>();
  const relied = new Uint8Array(values);
  for (const value of about) relied[value] = 1;
  for (const op of ops) {
    core.add(op);
    if ((returns[op] as number) < Number.POSITIVE_INFINITY) continue;
    // The lost operation took effect because the witness depends on its value, possibly through other lost
    // compare-and-sets.
    const value = makes[op] as number;
    const observer = witness[value] as number;
    core.add(observer);
    let at = finds[observer] as number;
    for (relied[at] = 1; at !== value; relied[at] = 1) at = finds[maker[at] as number] as number;
  }
  for (let op = 0; op < initialWrite; op++) {
    const value = (makes[op] as number) >= 0 ? (makes[op] as number) : (mightMake[op] as number);
    if (value >= 0 && relied[value] && (witness[value] as number) >= 0 && maker[value] !== op) core.add(op);
  }
  core.delete(initialWrite);
  return { verdict: 'invalid', core: [...core].sort((a, b) => (call[a] as number) - (call[b] as number)) };
}
