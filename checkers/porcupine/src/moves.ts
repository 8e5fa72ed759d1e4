// One step of the search: which operations may be next in a configuration, and what configuration each leads to. Most of
// the speed is in what is not tried: reads are taken along as soon as they are possible, of equal operations only one is
// tried, a lost one only if it changes something, and a state that has outgrown a read to come is dropped.

import { clearBit, grown, hasBit, ints, setBit } from './ints.ts';
import type { LostClass, Problem } from './problem.ts';
import { admit, BY, DUE, draft, LEVEL, LOST, makeSpace, PARENT, type Space, STATE } from './space.ts';
import { IMPOSSIBLE, leadsTo, next } from './transitions.ts';

/** What both strategies share. */
export interface Core<S, I, O> {
  readonly problem: Problem<S, I, O>;
  readonly space: Space;
  /** By class: the expansion that last considered it. */
  readonly considered: Int32Array;
  expansion: number;
  /** By state: the level for which `readBits` says which reads under way are possible in it. */
  readLevel: Int32Array<ArrayBuffer>;
  readBits: Int32Array<ArrayBuffer>;
  /** The first `listed` are what `listMoves` found: a due operation, or the complement (~) of an index into `problem.lost`. */
  readonly moves: number[];
  listed: number;
}

export const NOT_FOUND = -1;

export function makeCore<S, I, O>(problem: Problem<S, I, O>): Core<S, I, O> {
  return {
    problem,
    space: makeSpace(problem.timeline.words, problem.guards, problem.timeline.overwriters),
    considered: ints(problem.transitions.classes.length),
    expansion: 0,
    readLevel: ints(16, -1),
    readBits: ints(16 * problem.timeline.words),
    moves: [],
    listed: 0,
  };
}

/** Puts the configuration before all operations; returns it if that is all there is to do, else NOT_FOUND. */
export function begin<S, I, O>(core: Core<S, I, O>): number {
  const { space } = core;
  const at = draft(space);
  space.words.fill(0, at, at + space.stride);
  space.words[at + PARENT] = -1;
  space.words[at + BY] = -1;
  return place(core, at);
}

/** Fills `moves` with the operations, one of each kind, that are possible in the configuration and not useless. */
export function listMoves<S, I, O>(core: Core<S, I, O>, id: number): void {
  const { problem, space, considered, moves } = core;
  const { timeline, transitions, classOf, lost } = problem;
  const { movers, callLevel } = timeline;
  const { words } = space;
  const from = id * space.stride;
  const level = words[from + LEVEL] as number;
  const state = words[from + STATE] as number;
  // Something is called later that needs this state, and there is no coming back to it.
  const isPinned = (problem.pins?.get(transitions.keys[state] as string | number) ?? -1) > level;
  const now = ++core.expansion;
  let listed = 0;

  const end = movers.from[level + 1] as number;
  for (let i = movers.from[level] as number; i < end; i++) {
    const op = movers.items[i] as number;
    if (hasTaken(core, from, op)) continue;
    const classId = classOf[op] as number;
    // Of operations that do the same, the one that is due first may as well be first: to exchange two of them in any
    // order that has it otherwise breaks nothing. `movers` has them by return.
    if (considered[classId] === now) continue;
    considered[classId] = now;
    const after = next(transitions, state, classId);
    if (after === IMPOSSIBLE || (isPinned && after !== state)) continue;
    moves[listed++] = op;
  }

  for (let i = 0; i < lost.length; i++) {
    const { classId, ops, word, shift, mask, from: first } = lost[i] as LostClass;
    if (first > level) break;
    if (considered[classId] === now) continue; // one that is due does the same, and goes first
    const used = ((words[from + space.lostAt + word] as number) >>> shift) & mask;
    if (used >= ops.length || (callLevel[ops[used] as number] as number) > level) continue;
    const after = next(transitions, state, classId);
    if (isPinned || after === IMPOSSIBLE || after === state) continue; // nobody asks for it, so it need not have done nothing
    moves[listed++] = ~i;
  }
  core.listed = listed;
}

/** Adds the configurations after a move that are not useless: none, one, or a few. Returns the one in which all is done, or NOT_FOUND. */
export function make<S, I, O>(core: Core<S, I, O>, id: number, move: number): number {
  const { problem, space } = core;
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
  if (problem.transitions.classes[classId]?.overwrites) free(space, at);
  return place(core, at);
}

/** After something was overwritten: whatever else overwrites and is under way may have taken effect just before. */
function free({ words, dueWords, freeAt, overwriters }: Space, at: number): void {
  if (overwriters === undefined) return;
  const level = words[at + LEVEL] as number;
  for (let i = 0; i < dueWords; i++) {
    words[at + freeAt + i] = (overwriters[level * dueWords + i] as number) & ~(words[at + DUE + i] as number);
  }
}

/**
 * Takes along the reads that are possible in the draft's state, passes every return whose operation has taken effect, and
 * keeps the draft if it is new and not hopeless. Where one that returns is free, that is a fork: it took effect unnoticed, or it
 * has yet to do so for all to see, so that another configuration stays behind. Returns a configuration that has passed the
 * last return, else NOT_FOUND.
 */
function place<S, I, O>(core: Core<S, I, O>, first: number): number {
  const { space } = core;
  const { levels, target, slot } = core.problem.timeline;
  const hasFree = space.overwriters !== undefined;
  let at = first;
  let level = space.words[at + LEVEL] as number;
  for (; level < levels; level++) {
    takeReads(core, at, level);
    takeDetours(core, at, level);
    const bit = slot[target[level] as number] as number;
    if (!hasBit(space.words, at + DUE, bit)) {
      if (!hasFree || !hasBit(space.words, at + space.freeAt, bit)) break;
      clearBit(space.words, at + space.freeAt, bit);
      if (keep(core, at, level)) {
        const stays = at;
        at = draft(space);
        space.words.copyWithin(at, stays, stays + space.stride);
      }
    }
    clearBit(space.words, at + DUE, bit); // the next operation may have the slot
  }
  return keep(core, at, level) && level === levels ? space.size - 1 : NOT_FOUND;
}

/** Makes the draft a configuration at `level`, unless it is known or hopeless. */
function keep<S, I, O>(core: Core<S, I, O>, at: number, level: number): boolean {
  core.space.words[at + LEVEL] = level;
  if (level < core.problem.timeline.levels && isHopeless(core, at, level)) return false;
  return admit(core.space);
}

function takeReads<S, I, O>(core: Core<S, I, O>, at: number, level: number): void {
  const { readers, slot } = core.problem.timeline;
  const begin = readers.from[level] as number;
  const end = readers.from[level + 1] as number;
  if (begin === end) return;
  const { words, dueWords } = core.space;
  const state = words[at + STATE] as number;
  if (state >= core.readLevel.length) growReads(core, state);
  const bits = core.readBits;
  const own = state * dueWords;
  if (core.readLevel[state] !== level) {
    core.readLevel[state] = level;
    for (let i = 0; i < dueWords; i++) bits[own + i] = 0;
    for (let i = begin; i < end; i++) {
      const op = readers.items[i] as number;
      if (next(core.problem.transitions, state, core.problem.classOf[op] as number) === IMPOSSIBLE) continue;
      setBit(bits, own, slot[op] as number);
    }
  }
  for (let i = 0; i < dueWords; i++) words[at + DUE + i] = (words[at + DUE + i] as number) | (bits[own + i] as number);
}

/** Takes along whatever can take effect on a detour from the draft's state and back; see `relaxedSearch`. */
function takeDetours<S, I, O>({ problem, space }: Core<S, I, O>, at: number, level: number): void {
  const { detours, timeline, classOf } = problem;
  if (detours === undefined) return;
  const { words } = space;
  const from = detours.madeFrom.get(words[at + STATE] as number);
  if (from === undefined || from > level) return;
  for (const { from: begins, items } of [timeline.movers, timeline.readers]) {
    const end = begins[level + 1] as number;
    for (let i = begins[level] as number; i < end; i++) {
      const op = items[i] as number;
      if ((detours.detourFrom[classOf[op] as number] as number) > level) continue;
      setBit(words, at + DUE, timeline.slot[op] as number);
      if (space.lostAt > space.freeAt) clearBit(words, at + space.freeAt, timeline.slot[op] as number);
    }
  }
}

function growReads<S, I, O>(core: Core<S, I, O>, state: number): void {
  const before = core.readLevel.length;
  core.readLevel = grown(core.readLevel, state + 1).fill(-1, before);
  core.readBits = grown(core.readBits, core.readLevel.length * core.space.dueWords);
}

/** True when a read that must still take effect is out of reach, and nothing can shrink the state before it does. */
function isHopeless<S, I, O>(core: Core<S, I, O>, at: number, level: number): boolean {
  const { foresight } = core.problem;
  if (foresight === undefined) return false;
  const { timeline, transitions, classOf } = core.problem;
  if (foresight.lostShrink <= level) return false;
  const { movers, readers, returnLevel } = timeline;
  const end = movers.from[level + 1] as number;
  for (let i = movers.from[level] as number; i < end; i++) {
    const op = movers.items[i] as number;
    if (transitions.classes[classOf[op] as number]?.shrinks && !hasTaken(core, at, op)) return false;
  }
  const state = core.space.words[at + STATE] as number;
  const shrink = foresight.nextShrink[level] as number;
  const outOfReach = (read: number): boolean =>
    shrink > (returnLevel[read] as number) && !leadsTo(transitions, state, classOf[read] as number);
  const goal = foresight.goal[level] as number;
  if (goal >= 0 && outOfReach(goal)) return true;
  const last = readers.from[level + 1] as number;
  for (let i = readers.from[level] as number; i < last; i++) {
    const op = readers.items[i] as number;
    if (!hasTaken(core, at, op) && outOfReach(op)) return true;
  }
  return false;
}

function hasTaken<S, I, O>(core: Core<S, I, O>, at: number, op: number): boolean {
  return hasBit(core.space.words, at + DUE, core.problem.timeline.slot[op] as number);
}
