// The first look at a small partition, and nearly always enough: depth first through time, as in `search.ts`, with nothing made ready
// for it. What is under way is found out return by return, so a history that goes wrong early is read no further. Where this takes
// too long it gives up, and others decide.
import { insertBy } from './lists.ts';
import { outputOf, stateKey } from './model.ts';
import type { Model, Operation } from './types.ts';

/** Up to so many operations. What grows has another state for each order, and soon needs to know what is read later. */
const FEW = 256;
const FEW_GROWING = 64;
/** So many may be under way at once, and so many lost ones may matter: each is one bit. */
const BITS = 31;
const MOST_CONFIGURATIONS = 1024;

interface Move<I, O> {
  readonly op: number;
  readonly input: I;
  readonly output: O | undefined;
  readonly reads: boolean;
  /** Its bit among the operations under way, or else among the lost ones; the other is 0. */
  readonly bit: number;
  readonly lostBit: number;
}

/** The time up to a return. */
interface Level<S, I, O> {
  /** The earliest return first. */
  readonly underWay: readonly Move<I, O>[];
  readonly lost: readonly Move<I, O>[];
  /** The last configuration that was met here. */
  met: Met<S> | undefined;
}

/** A state, and which of the operations under way and of the lost ones took effect. */
interface Met<S> {
  readonly state: S;
  /** Only of a state that `===` does not compare by value. */
  readonly key: string | number | undefined;
  readonly taken: number;
  readonly used: number;
  readonly before: Met<S> | undefined;
}

/** An `order` that is `undefined`: there is none. No answer: it takes more than `most` configurations, or too much is under way at once. */
export function sweep<S, I, O>(model: Model<S, I, O>, operations: readonly Operation<I, O>[], most: number) {
  if (operations.length > (model.growth ? FEW_GROWING : FEW)) return undefined;
  if (operations.some(({ call }, op) => op > 0 && call < (operations[op - 1] as Operation).call)) return undefined;
  const levels: Level<S, I, O>[] = [];
  const trail: number[] = [];
  const returnOf = (move: Move<I, O>): number => operations[move.op]?.return as number;
  const keyOf = (state: S) => (typeof state === 'object' && state !== null ? stateKey(model, state) : undefined);
  let called = 0;
  let configurations = 0;
  const found = visit(0, model.init, 0, 0, 0);
  if (found === undefined) return undefined;
  return found ? { order: trail, configurations } : { order: undefined, configurations: configurations - 1 };

  /** Whether the first `length` operations of the trail, which lead to this configuration, begin an order. */
  function visit(level: number, state: S, before: number, used: number, length: number): boolean | undefined {
    const here = level < levels.length ? levels[level] : layOut();
    if (here === undefined) return undefined;
    if (here.underWay.length === 0) {
      trail.length = length;
      return true;
    }
    let taken = before;
    let done = length;
    for (const { op, input, output, reads, bit } of here.underWay) {
      const after = reads && (taken & bit) === 0 ? model.step(state, input, output) : undefined;
      if (after === undefined) continue;
      // The model breaks its word, which the search says.
      if (after !== state && stateKey(model, after) !== stateKey(model, state)) return undefined;
      taken |= bit;
      trail[done++] = op;
    }
    const due = here.underWay[0] as Move<I, O>;
    if (taken & due.bit) return visit(level + 1, state, taken & ~due.bit, used, done);

    // What was met before with no lost operation more can do whatever this one can.
    const key = keyOf(state);
    for (let met = here.met; met; met = met.before) {
      const isSame = met.taken === taken && (key === undefined ? met.state === state : met.key === key);
      if (isSame && (met.used & ~used) === 0) return false;
    }
    here.met = { state, key, taken, used, before: here.met };
    if (++configurations > Math.min(most, MOST_CONFIGURATIONS)) return undefined;

    const next = due.reads ? undefined : model.step(state, due.input, due.output);
    trail[done] = due.op;
    const atOnce = next !== undefined && visit(level + 1, next, taken, used, done + 1);
    if (atOnce !== false) return atOnce;
    for (const { move, after } of othersOf(model, here, state, taken, used)) {
      trail[done] = move.op;
      const outcome = visit(level, after, taken | move.bit, used | move.lostBit, done + 1);
      if (outcome !== false) return outcome;
    }
    return false;
  }

  /** Finds out what is under way at the next return: nothing, after the last. `undefined`: too much is. */
  function layOut(): Level<S, I, O> | undefined {
    const last = levels.at(-1);
    const underWay = last?.underWay.slice(1) ?? [];
    let lost = last?.lost ?? [];
    for (; called < operations.length; called++) {
      const operation = operations[called] as Operation<I, O>;
      const { input, call, return: returned } = operation;
      if (underWay.length > 0 && call > returnOf(underWay[0] as Move<I, O>)) break;
      const output = outputOf(model, operation);
      const reads = model.readOnly?.(input, output) === true;
      if (returned === undefined && reads) continue;
      if ((returned === undefined ? lost : underWay).length === BITS) return undefined;
      if (returned === undefined) {
        lost = [...lost, { op: called, input, output, reads, bit: 0, lostBit: 1 << lost.length }];
      } else {
        const bits = underWay.reduce((all, { bit }) => all | bit, 0);
        insertBy(underWay, { op: called, input, output, reads, bit: ~bits & (bits + 1), lostBit: 0 }, returnOf);
      }
    }
    levels.push({ underWay, lost, met: undefined });
    return levels.at(-1);
  }
}

/** What may be next before the operation that is due; first what makes that one possible. Of equal ones the first to return is enough. */
function othersOf<S, I, O>(model: Model<S, I, O>, level: Level<S, I, O>, state: S, taken: number, used: number) {
  const due = level.underWay[0] as Move<I, O>;
  const names: unknown[] = [];
  const others: { move: Move<I, O>; after: S; rank: number }[] = [];
  const consider = (move: Move<I, O>): void => {
    if (move.reads || taken & move.bit || used & move.lostBit) return;
    const after = model.step(state, move.input, move.output);
    if (after === undefined || (move.lostBit && after === state)) return;
    const name = model.classKey?.(move.input, move.output);
    if (name !== undefined && names.includes(name)) return;
    names.push(name);
    if (move === due) return;
    const rank = model.step(after, due.input, due.output) === undefined ? 1 : 0;
    insertBy(others, { move, after, rank }, (other) => other.rank);
  };
  level.underWay.forEach(consider);
  level.lost.forEach(consider);
  return others;
}
