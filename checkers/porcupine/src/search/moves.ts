// One step of the search: lists the operations that can be linearized next and builds the resulting configurations.
// Most of the speed comes from pruning. Reads are linearized as soon as they are legal, only one operation of each
// class is tried, a lost operation is tried only if it changes the state, and a state that cannot lead to a later read
// is dropped.

import { clearBit, grown, hasBit, ints, setBit } from '../util/ints.ts';
import type { LostClass, Problem } from './problem.ts';
import { admit, BY, DUE, draft, LEVEL, LOST, makeSpace, PARENT, type Space, STATE } from './space.ts';
import { IMPOSSIBLE, leadsTo, next } from './transitions.ts';

/** The state that depth-first and breadth-first search have in common. */
export interface SearchContext<S, I, O> {
  readonly problem: Problem<S, I, O>;
  readonly space: Space;
  /** By class: the expansion that last considered it. */
  readonly considered: Int32Array;
  expansion: number;
  /** By state: the level for which `readBits` caches the in-flight reads that are legal in that state. */
  readLevel: Int32Array<ArrayBuffer>;
  readBits: Int32Array<ArrayBuffer>;
  /**
   * The first `moveCount` entries are the result of `listMoves`: a completed operation, or the complement (~) of an
   * index into `problem.lost`.
   */
  readonly moves: number[];
  moveCount: number;
}

export const NOT_FOUND = -1;

export function makeContext<S, I, O>(problem: Problem<S, I, O>): SearchContext<S, I, O> {
  return {
    problem,
    space: makeSpace(problem.timeline.words, problem.guards, problem.timeline.overwriters),
    considered: ints(problem.transitions.classes.length),
    expansion: 0,
    readLevel: ints(16, -1),
    readBits: ints(16 * problem.timeline.words),
    moves: [],
    moveCount: 0,
  };
}

/** Adds the initial configuration. Returns its id if it is already final, otherwise NOT_FOUND. */
export function begin<S, I, O>(context: SearchContext<S, I, O>): number {
  const { space } = context;
  const at = draft(space);
  space.words.fill(0, at, at + space.stride);
  space.words[at + PARENT] = -1;
  space.words[at + BY] = -1;
  return settle(context, at);
}

/** Fills `moves` with the legal and useful operations of a configuration, one per class. */
export function listMoves<S, I, O>(context: SearchContext<S, I, O>, id: number): void {
  const { problem, space, considered, moves } = context;
  const { timeline, transitions, classOf, lost } = problem;
  const { mutators, callLevel } = timeline;
  const { words } = space;
  const from = id * space.stride;
  const level = words[from + LEVEL] as number;
  const state = words[from + STATE] as number;
  // An operation that is called later needs this state, and the state cannot recur.
  const isPinned = (problem.pins?.get(transitions.keys[state] as string | number) ?? -1) > level;
  const stamp = ++context.expansion;
  let moveCount = 0;

  const end = mutators.from[level + 1] as number;
  for (let i = mutators.from[level] as number; i < end; i++) {
    const op = mutators.items[i] as number;
    if (hasTaken(context, from, op)) continue;
    const classId = classOf[op] as number;
    // Within a class, try only the operation that returns first: swapping two of them keeps any linearization valid.
    // `mutators` is sorted by return.
    if (considered[classId] === stamp) continue;
    considered[classId] = stamp;
    const after = next(transitions, state, classId);
    if (after === IMPOSSIBLE || (isPinned && after !== state)) continue;
    moves[moveCount++] = op;
  }

  for (let i = 0; i < lost.length; i++) {
    const { classId, ops, word, shift, mask, from: first } = lost[i] as LostClass;
    if (first > level) break;
    if (considered[classId] === stamp) continue; // a completed operation of the same class goes first
    const used = ((words[from + space.lostAt + word] as number) >>> shift) & mask;
    if (used >= ops.length || (callLevel[ops[used] as number] as number) > level) continue;
    const after = next(transitions, state, classId);
    if (isPinned || after === IMPOSSIBLE || after === state) continue; // a lost no-op can be omitted
    moves[moveCount++] = ~i;
  }
  context.moveCount = moveCount;
}

/** Adds the configurations that result from a move. Returns the id of a final configuration, or NOT_FOUND. */
export function applyMove<S, I, O>(context: SearchContext<S, I, O>, id: number, move: number): number {
  const { problem, space } = context;
  const from = id * space.stride;
  const at = draft(space);
  const { words, stride } = space;
  for (let i = LEVEL; i < stride; i++) words[at + i] = words[from + i] as number;
  let op = move;
  if (move >= 0) {
    setBit(words, at + DUE, problem.timeline.slot[move] as number);
  } else {
    const { ops, word, shift, mask } = problem.lost[~move] as LostClass;
    const counters = words[at + space.lostAt + word] as number;
    op = ops[(counters >>> shift) & mask] as number;
    words[at + space.lostAt + word] = counters + (1 << shift);
    words[at + LOST] = (words[at + LOST] as number) + 1;
  }
  const classId = problem.classOf[op] as number;
  words[at + PARENT] = id;
  words[at + BY] = op;
  words[at + STATE] = next(problem.transitions, words[from + STATE] as number, classId);
  if (problem.transitions.classes[classId]?.overwrites) markHidden(space, at);
  return settle(context, at);
}

/** After an overwrite, marks the other in-flight overwrites as free: each may have taken effect just before it. */
function markHidden({ words, dueWords, freeAt, overwriters }: Space, at: number): void {
  if (overwriters === undefined) return;
  const level = words[at + LEVEL] as number;
  for (let i = 0; i < dueWords; i++) {
    words[at + freeAt + i] = (overwriters[level * dueWords + i] as number) & ~(words[at + DUE + i] as number);
  }
}

/**
 * Linearizes the reads that are legal in the draft's state, advances past every return whose operation is linearized,
 * and stores the draft unless it is redundant or a dead end.
 *
 * The search forks when a free operation returns: either it was a hidden write, or it has yet to take effect visibly,
 * and a configuration stays at this level for that case. Returns the id of a final configuration, or NOT_FOUND.
 */
function settle<S, I, O>(context: SearchContext<S, I, O>, first: number): number {
  const { space } = context;
  const { levels, target, slot } = context.problem.timeline;
  const tracksHidden = space.overwriters !== undefined;
  let at = first;
  let level = space.words[at + LEVEL] as number;
  for (; level < levels; level++) {
    takeReads(context, at, level);
    takeDetours(context, at, level);
    const bit = slot[target[level] as number] as number;
    if (!hasBit(space.words, at + DUE, bit)) {
      if (!tracksHidden || !hasBit(space.words, at + space.freeAt, bit)) break;
      clearBit(space.words, at + space.freeAt, bit);
      if (keep(context, at, level)) {
        const kept = at;
        at = draft(space);
        space.words.copyWithin(at, kept, kept + space.stride);
      }
    }
    clearBit(space.words, at + DUE, bit); // the slot may be reused
  }
  return keep(context, at, level) && level === levels ? space.size - 1 : NOT_FOUND;
}

/** Stores the draft at `level`, unless it is redundant or a dead end. */
function keep<S, I, O>(context: SearchContext<S, I, O>, at: number, level: number): boolean {
  context.space.words[at + LEVEL] = level;
  if (level < context.problem.timeline.levels && isDeadEnd(context, at, level)) return false;
  return admit(context.space);
}

function takeReads<S, I, O>(context: SearchContext<S, I, O>, at: number, level: number): void {
  const { readers, slot } = context.problem.timeline;
  const begin = readers.from[level] as number;
  const end = readers.from[level + 1] as number;
  if (begin === end) return;
  const { words, dueWords } = context.space;
  const state = words[at + STATE] as number;
  if (state >= context.readLevel.length) growReads(context, state);
  const bits = context.readBits;
  const own = state * dueWords;
  if (context.readLevel[state] !== level) {
    context.readLevel[state] = level;
    for (let i = 0; i < dueWords; i++) bits[own + i] = 0;
    for (let i = begin; i < end; i++) {
      const op = readers.items[i] as number;
      if (next(context.problem.transitions, state, context.problem.classOf[op] as number) === IMPOSSIBLE) continue;
      setBit(bits, own, slot[op] as number);
    }
  }
  for (let i = 0; i < dueWords; i++) words[at + DUE + i] = (words[at + DUE + i] as number) | (bits[own + i] as number);
}

/** Linearizes every operation that can take effect on a detour from the draft's state and back. See `relaxedSearch`. */
function takeDetours<S, I, O>({ problem, space }: SearchContext<S, I, O>, at: number, level: number): void {
  const { detours, timeline, classOf } = problem;
  if (detours === undefined) return;
  const { words } = space;
  const from = detours.writableFrom.get(words[at + STATE] as number);
  if (from === undefined || from > level) return;
  for (const { from: begins, items } of [timeline.mutators, timeline.readers]) {
    const end = begins[level + 1] as number;
    for (let i = begins[level] as number; i < end; i++) {
      const op = items[i] as number;
      if ((detours.detourFrom[classOf[op] as number] as number) > level) continue;
      setBit(words, at + DUE, timeline.slot[op] as number);
      if (space.lostAt > space.freeAt) clearBit(words, at + space.freeAt, timeline.slot[op] as number);
    }
  }
}

function growReads<S, I, O>(context: SearchContext<S, I, O>, state: number): void {
  const before = context.readLevel.length;
  context.readLevel = grown(context.readLevel, state + 1).fill(-1, before);
  context.readBits = grown(context.readBits, context.readLevel.length * context.space.dueWords);
}

/**
 * Whether an outstanding read is unreachable from the state, and nothing can shrink the state before that read returns.
 */
function isDeadEnd<S, I, O>(context: SearchContext<S, I, O>, at: number, level: number): boolean {
  const { lookahead } = context.problem;
  if (lookahead === undefined) return false;
  const { timeline, transitions, classOf } = context.problem;
  if (lookahead.lostShrink <= level) return false;
  const { mutators, readers, returnLevel } = timeline;
  const end = mutators.from[level + 1] as number;
  for (let i = mutators.from[level] as number; i < end; i++) {
    const op = mutators.items[i] as number;
    if (transitions.classes[classOf[op] as number]?.shrinks && !hasTaken(context, at, op)) return false;
  }
  const state = context.space.words[at + STATE] as number;
  const shrink = lookahead.nextShrink[level] as number;
  const outOfReach = (read: number): boolean =>
    shrink > (returnLevel[read] as number) && !leadsTo(transitions, state, classOf[read] as number);
  const goal = lookahead.goal[level] as number;
  if (goal >= 0 && outOfReach(goal)) return true;
  const last = readers.from[level + 1] as number;
  for (let i = readers.from[level] as number; i < last; i++) {
    const op = readers.items[i] as number;
    if (!hasTaken(context, at, op) && outOfReach(op)) return true;
  }
  return false;
}

function hasTaken<S, I, O>(context: SearchContext<S, I, O>, at: number, op: number): boolean {
  return hasBit(context.space.words, at + DUE, context.problem.timeline.slot[op] as number);
}
