// The first look at a small partition, and nearly always enough: depth first through time, as in `search.ts`, with nothing made ready
// for it. What is under way is found out return by return, so a history that goes wrong early is read no further, and all numbers
// lie in arrays that the next look uses again. Where this takes too long it gives up, and others decide.
import { stateKey } from './model.ts';
import type { Model, Operation } from './types.ts';

export interface Swept {
  /** In which order the operations took effect; `undefined`: there is none. */
  readonly order: readonly number[] | undefined;
  readonly configurations: number;
}

/** Up to so many operations. What grows has another state for each order, and soon needs to know what is read later. */
const FEW = 256;
const FEW_GROWING = 64;
/** So many may be under way at once, and so many lost ones may matter: each is one bit. */
const BITS = 31;
const MOST_CONFIGURATIONS = 1024;

// By operation:
const slot = new Int32Array(FEW);
const isReader = new Uint8Array(FEW);
/** Equal for operations that do the same. */
const names: (string | number | undefined)[] = new Array(FEW).fill(undefined);
// By level, which is the time up to a return: what is under way, the earliest return first, and how many lost operations were called.
const from = new Int32Array(FEW + 2);
const items = new Int32Array(FEW * BITS);
const lostBy = new Uint8Array(FEW + 2);

const pending = new Int32Array(BITS + 1);
const lostOps = new Int32Array(BITS);
const trail = new Int32Array(FEW);
const moves = new Int32Array(2 * BITS);
const afters = new Int32Array(2 * BITS);
/** What is still to be tried: level, taken, lost, length of the trail, move, state after it. */
const FRAME = 6;
const frames = new Int32Array(FRAME * 4 * MOST_CONFIGURATIONS);
/** A move that stands for all but the operation that is due. */
const OTHERS = -1 << 30;
/** A hash table of configurations: the run that put it there, level, state, taken, lost. */
const CELL = 5;
const CELLS = 2 * MOST_CONFIGURATIONS;
const known = new Int32Array(CELL * CELLS);
let run = 0;
let isInUse = false;

/** `undefined`: it takes more than `most` configurations, or too much is under way at once. */
export function sweep<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  most: number,
): Swept | undefined {
  // A model may check something itself.
  if (isInUse || operations.length > (model.growth ? FEW_GROWING : FEW) || !isByCall(operations)) return undefined;
  isInUse = true;
  try {
    return walk(model, operations, Math.min(most, MOST_CONFIGURATIONS));
  } finally {
    isInUse = false;
  }
}

function isByCall(operations: readonly { readonly call: number }[]): boolean {
  for (let op = 1; op < operations.length; op++) {
    if ((operations[op] as { call: number }).call < (operations[op - 1] as { call: number }).call) return false;
  }
  return true;
}

function walk<S, I, O>(model: Model<S, I, O>, operations: readonly Operation<I, O>[], most: number): Swept | undefined {
  const states: S[] = [model.init];
  const keys: (string | number | undefined)[] = [isPlain(model.init) ? undefined : stateKey(model, model.init)];
  let called = 0;
  let underWay = 0;
  let usedSlots = 0;
  let lostCount = 0;
  let levels = 0; // that are laid out so far
  let top = 0;
  let listed = 0;
  let ending = 0; // of those listed: the last ones
  let configurations = 0;
  run++;
  // The configuration: which of the operations under way took effect, and which of the lost ones.
  let level = 0;
  let state = 0;
  let taken = 0;
  let lost = 0;
  let done = 0; // length of the trail

  for (;;) {
    const isThere = pass();
    if (isThere === undefined) return undefined;
    if (isThere) return { order: Array.from(trail.subarray(0, done)), configurations };
    if (isNew()) {
      if (++configurations > most || top === frames.length) return undefined;
      push(OTHERS, state);
      const target = items[from[level] as number] as number;
      const after = step(target, state);
      if (after >= 0) {
        state = after;
        trail[done++] = target;
        level++;
        continue;
      }
    }
    const isLeft = pop();
    if (isLeft === undefined) return undefined;
    if (!isLeft) return { order: undefined, configurations: configurations - 1 };
  }

  /**
   * Takes reads as soon as they are possible, and passes returns as long as their operations have taken effect. True: it has
   * passed the last one.
   */
  function pass(): boolean | undefined {
    for (; ; level++) {
      if (level === levels) {
        const isLaid = layOut();
        if (isLaid !== true) return isLaid === undefined ? undefined : true;
      }
      const end = from[level + 1] as number;
      for (let i = from[level] as number; i < end; i++) {
        const op = items[i] as number;
        if (isReader[op] === 0 || hasTaken(op)) continue;
        const after = step(op, state);
        if (after < 0) continue;
        if (after !== state) return undefined; // it breaks its word, which the search says
        taken |= 1 << (slot[op] as number);
        trail[done++] = op;
      }
      const target = items[from[level] as number] as number;
      if (!hasTaken(target)) return false;
      taken &= ~(1 << (slot[target] as number));
    }
  }

  /** Finds out what is under way at the next return. False: there is none; `undefined`: too much is. */
  function layOut(): boolean | undefined {
    if (levels > 0) {
      usedSlots &= ~(1 << (slot[pending[0] as number] as number));
      pending.copyWithin(0, 1, underWay--);
    }
    for (; called < operations.length; called++) {
      const { input, output, call, return: returned } = operations[called] as Operation<I, O>;
      if (underWay > 0 && call > returnOf(pending[0] as number)) break;
      const seen = returned === undefined ? model.supposeLost?.(input) : output;
      const reads = model.readOnly?.(input, seen) === true;
      if (returned === undefined && reads) continue;
      if ((returned === undefined ? lostCount : underWay) === BITS) return undefined;
      isReader[called] = reads ? 1 : 0;
      names[called] = reads ? undefined : model.classKey?.(input, seen);
      if (returned === undefined) {
        lostOps[lostCount++] = called;
        continue;
      }
      const free = ~usedSlots & (usedSlots + 1);
      slot[called] = 31 - Math.clz32(free);
      usedSlots |= free;
      let at = underWay++;
      for (; at > 0 && returnOf(pending[at - 1] as number) > returned; at--) pending[at] = pending[at - 1] as number;
      pending[at] = called;
    }
    if (underWay === 0) return false;
    const begin = from[levels] as number;
    for (let i = 0; i < underWay; i++) items[begin + i] = pending[i] as number;
    lostBy[levels++] = lostCount;
    from[levels] = begin + underWay;
    return true;
  }

  /** Goes back to where something else may be next. False: there is nothing left; `undefined`: there is too much. */
  function pop(): boolean | undefined {
    while (top > 0) {
      top -= FRAME;
      level = frames[top] as number;
      taken = frames[top + 1] as number;
      lost = frames[top + 2] as number;
      done = frames[top + 3] as number;
      const move = frames[top + 4] as number;
      state = frames[top + 5] as number;
      if (move !== OTHERS) {
        if (move >= 0) taken |= 1 << (slot[move] as number);
        else lost |= 1 << ~move;
        trail[done++] = move >= 0 ? move : (lostOps[~move] as number);
        return true;
      }
      listOthers();
      if (top + FRAME * listed > frames.length) return undefined;
      for (let i = 0; i < listed; i++) push(moves[i] as number, afters[i] as number);
    }
    return false;
  }

  function push(move: number, after: number): void {
    frames[top] = level;
    frames[top + 1] = taken;
    frames[top + 2] = lost;
    frames[top + 3] = done;
    frames[top + 4] = move;
    frames[top + 5] = after;
    top += FRAME;
  }

  /** What may be next before the operation that is due, the most promising last. Of equal ones the first to return is enough. */
  function listOthers(): void {
    const begin = from[level] as number;
    const end = from[level + 1] as number;
    listed = 0;
    ending = 0;
    for (let i = (lostBy[level] as number) - 1; i >= 0; i--) {
      const op = lostOps[i] as number;
      if (((lost >>> i) & 1) === 1 || hasEqual(op, begin, end) || hasEqualLost(op, i)) continue;
      const after = step(op, state);
      if (after >= 0 && after !== state) list(~i, after);
    }
    for (let i = end - 1; i > begin; i--) {
      const op = items[i] as number;
      if (isReader[op] === 1 || hasTaken(op) || hasEqual(op, begin, i)) continue;
      const after = step(op, state);
      if (after >= 0) list(op, after);
    }
  }

  /** What makes the operation that is due possible goes behind all that does not. */
  function list(move: number, after: number): void {
    let at = listed++;
    if (step(items[from[level] as number] as number, after) >= 0) {
      ending++;
    } else {
      for (const stop = at - ending; at > stop; at--) {
        moves[at] = moves[at - 1] as number;
        afters[at] = afters[at - 1] as number;
      }
    }
    moves[at] = move;
    afters[at] = after;
  }

  function hasEqual(op: number, begin: number, end: number): boolean {
    const name = names[op];
    if (name === undefined) return false;
    for (let i = begin; i < end; i++) {
      const other = items[i] as number;
      if (names[other] === name && !hasTaken(other)) return true;
    }
    return false;
  }

  function hasEqualLost(op: number, end: number): boolean {
    const name = names[op];
    if (name === undefined) return false;
    for (let i = 0; i < end; i++) if (((lost >>> i) & 1) === 0 && names[lostOps[i] as number] === name) return true;
    return false;
  }

  function hasTaken(op: number): boolean {
    return ((taken >>> (slot[op] as number)) & 1) === 1;
  }

  function returnOf(op: number): number {
    return (operations[op] as Operation<I, O>).return as number;
  }

  /** The state after the operation, or -1 where it is not possible. */
  function step(op: number, before: number): number {
    const { input, output, return: returned } = operations[op] as Operation<I, O>;
    const now = states[before] as S;
    const after = model.step(now, input, returned === undefined ? model.supposeLost?.(input) : output);
    if (after === undefined) return -1;
    if (after === now) return before;
    const key = isPlain(after) ? undefined : stateKey(model, after);
    let id = states.length - 1;
    while (id >= 0 && (key === undefined ? states[id] !== after : keys[id] !== key)) id--;
    if (id >= 0) return id;
    keys.push(key);
    return states.push(after) - 1;
  }

  /** False where the same was met before with no lost operation more: that one can do whatever this one can. */
  function isNew(): boolean {
    let hash = Math.imul(31 * level + state, 0x9e3779b1) ^ Math.imul(taken, 0x85ebca6b);
    hash ^= hash >>> 15;
    for (let at = hash & (CELLS - 1); ; at = (at + 1) & (CELLS - 1)) {
      const cell = CELL * at;
      if (known[cell] !== run) {
        known[cell] = run;
        known[cell + 1] = level;
        known[cell + 2] = state;
        known[cell + 3] = taken;
        known[cell + 4] = lost;
        return true;
      }
      const isSame = known[cell + 1] === level && known[cell + 2] === state && known[cell + 3] === taken;
      if (isSame && ((known[cell + 4] as number) & ~lost) === 0) return false;
    }
  }
}

/** Whether `===` compares it by value. */
function isPlain(state: unknown): boolean {
  return state === null || (typeof state !== 'object' && typeof state !== 'function');
}
