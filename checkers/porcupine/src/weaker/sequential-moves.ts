// The moves of the search for a sequentially consistent order. A configuration is one tuple: the progress of each
// process, bits for operations taken out of return order, the state of each partition, and the counts of lost
// operations used.
import { hasBit, setBit } from '../util/ints.ts';
import type { SequentialProblem } from './sequential-search.ts';

type Problem = SequentialProblem<unknown>;

/** The completed operations of `process` that are not yet taken, but whose predecessors are. */
export function openOf(problem: Problem, current: Int32Array, process: number): number[] {
  const { program } = problem;
  const due = program.due[process] as Int32Array;
  const reached = current[process] as number;
  if (reached >= due.length) return [];
  if (program.isChain[process]) return [due[reached] as number];
  const leastNeeds = program.leastNeeds[process] as Int32Array;
  const open: number[] = [];
  for (let place = reached; place < due.length && (leastNeeds[place] as number) <= reached; place++) {
    const op = due[place] as number;
    if ((program.needs[op] as number) <= reached && !wasTaken(problem, current, op)) open.push(op);
  }
  return open;
}

/** The legal moves that are not read-only: operations, and complements (~) of classes of lost operations. */
export function movesOf(problem: Problem, current: Int32Array): number[] {
  const { program, lost, lostAt, steps } = problem;
  const moves: number[] = [];
  for (let process = 0; process < program.due.length; process++) {
    for (const op of openOf(problem, current, process)) {
      if (!steps.isReadOnly(op) && isDue(problem, current, op) && after(problem, current, op) >= 0) moves.push(op);
    }
  }
  lost.forEach((ops, lostClass) => {
    const used = current[lostAt + lostClass] as number;
    if (used >= ops.length) return;
    const op = ops[0] as number;
    const next = after(problem, current, op);
    // A lost no-op can be omitted.
    if (next < 0 || next === current[stateAt(problem, op)]) return;
    let open = 0;
    for (const lostOp of ops) if (isOpenLost(problem, current, lostOp)) open++;
    if (used < open) moves.push(~lostClass);
  });
  return moves;
}

export function take(problem: Problem, current: Int32Array, move: number): void {
  const op = move >= 0 ? move : (problem.lost[~move]?.[0] as number);
  current[stateAt(problem, op)] = after(problem, current, op);
  if (move < 0) {
    const at = problem.lostAt + ~move;
    current[at] = (current[at] as number) + 1;
    return;
  }
  const { program, bitOf, bitsAt } = problem;
  const bit = bitOf[op] as number;
  if (bit >= 0) setBit(current, bitsAt, bit);
  const process = program.processOf[op] as number;
  const due = program.due[process] as Int32Array;
  let reached = current[process] as number;
  while (reached < due.length && (due[reached] === op || wasTaken(problem, current, due[reached] as number))) reached++;
  current[process] = reached;
}

/** Takes every legal read-only operation, which never rules out an order. */
export function absorb(problem: Problem, current: Int32Array, onTake?: (op: number) => void): void {
  const { program, steps } = problem;
  for (let isMoving = true; isMoving;) {
    isMoving = false;
    for (let process = 0; process < program.due.length; process++) {
      for (const op of openOf(problem, current, process)) {
        if (!steps.isReadOnly(op) || !isDue(problem, current, op) || after(problem, current, op) < 0) continue;
        take(problem, current, op);
        onTake?.(op);
        isMoving = true;
      }
    }
  }
}

/** The number of completed operations that were taken. */
export function countTaken(problem: Problem, current: Int32Array): number {
  const { program } = problem;
  let taken = 0;
  program.due.forEach((due, process) => {
    const reached = current[process] as number;
    taken += reached;
    if (program.isChain[process]) return;
    for (let place = reached + 1; place < due.length; place++) {
      if (wasTaken(problem, current, due[place] as number)) taken++;
    }
  });
  return taken;
}

/** Replays `moves` and returns the full order, including the read-only operations. */
export function replayMoves(problem: Problem, moves: readonly number[]): number[] {
  const current = new Int32Array(problem.stride);
  const order: number[] = [];
  const used = new Set<number>();
  absorb(problem, current, (op) => order.push(op));
  for (const move of moves) {
    // Any unused, enabled operation of the class will do. One exists, because enabled operations stay enabled.
    const op =
      move >= 0
        ? move
        : problem.lost[~move]?.find((lostOp) => !used.has(lostOp) && isOpenLost(problem, current, lostOp));
    used.add(op as number);
    order.push(op as number);
    take(problem, current, move);
    absorb(problem, current, (absorbed) => order.push(absorbed));
  }
  return order;
}

function wasTaken({ bitOf, bitsAt }: Problem, current: Int32Array, op: number): boolean {
  const bit = bitOf[op] as number;
  return bit >= 0 && hasBit(current, bitsAt, bit);
}

function isOpenLost(problem: Problem, current: Int32Array, op: number): boolean {
  const { program } = problem;
  return (
    isDue(problem, current, op) && (program.needs[op] as number) <= (current[program.processOf[op] as number] as number)
  );
}

/** Whether all forced predecessors of the operation were taken. */
function isDue({ before }: Problem, current: Int32Array, op: number): boolean {
  const required = before?.[op];
  if (required === undefined) return true;
  for (let process = 0; process < required.length; process++)
    if ((required[process] as number) > (current[process] as number)) return false;
  return true;
}

function stateAt({ steps, statesAt }: Problem, op: number): number {
  return statesAt + (steps.partitionOf[op] as number);
}

function after(problem: Problem, current: Int32Array, op: number): number {
  return problem.steps.next(current[stateAt(problem, op)] as number, op);
}
