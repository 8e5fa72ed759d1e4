// Searches for an order of the moments. It saturates the forced edges and guesses the rest. If the guess fails, it
// branches on the order of two writers. Each dead end yields a conflict set for backjumping, so choices unrelated to
// the conflict are not retried.
import type { Problem } from './problem.ts';
import { leads, type Relation, relation, state } from './relation.ts';
import { type Outcome, saturate } from './saturate.ts';
import { type Pair, schedule } from './schedule.ts';

export type Answer =
  | { readonly verdict: 'ordered'; readonly places: Int32Array }
  /** `isForced`: the rules alone refute it, without branching. */
  | { readonly verdict: 'impossible'; readonly isForced: boolean }
  | { readonly verdict: 'spent' };

type ConflictSet = ReadonlySet<Pair>;

class BudgetExceeded extends Error {}

/** @param limit The budget, in words processed. */
export function search(problem: Problem, limit: number): Answer {
  const base = relation(problem.size);
  problem.eachGiven((from, to) => state(base, from, to));
  const first = saturate(problem, base, limit);
  if (first === 'cyclic') return { verdict: 'impossible', isForced: true };
  if (first === 'spent') return { verdict: 'spent' };
  const at = relation(problem.size);
  at.work = base.work;
  let places: Int32Array | undefined;

  const load = (choices: readonly Pair[]): Outcome => {
    at.next.set(base.next);
    at.reach.set(base.reach);
    at.work += base.next.length;
    for (const choice of choices) put(problem, at, choice);
    const outcome = saturate(problem, at, limit);
    if (outcome === 'spent') throw new BudgetExceeded();
    return outcome;
  };
  /** A minimal subset of the choices that is contradictory by itself. */
  const minimalConflict = (choices: readonly Pair[]): ConflictSet => {
    let conflicting = choices;
    for (const choice of choices) {
      const others = conflicting.filter((other) => other !== choice);
      if (load(others) === 'cyclic') conflicting = others;
    }
    return new Set(conflicting);
  };
  /** Returns `undefined` if it finds an order. */
  const explore = (choices: readonly Pair[]): ConflictSet | undefined => {
    if (load(choices) === 'cyclic') return minimalConflict(choices);
    const guess = schedule(problem, at);
    const open = guess.conflict && isOpen(problem, at, guess.conflict) ? guess.conflict : firstOpen(problem, at);
    if (open === undefined || fits(problem, at, guess.places, limit)) {
      places = schedule(problem, at).places;
      return undefined;
    }
    const conflicting: Pair[] = [];
    for (const choice of [open, { ...open, before: open.after, after: open.before }]) {
      const found = explore([...choices, choice]);
      if (found === undefined || !found.has(choice)) return found;
      conflicting.push(...[...found].filter((other) => other !== choice));
      if (found.size > 1) continue;
      // This choice fails regardless of the others, so its opposite is forced.
      put(problem, base, { ...choice, before: choice.after, after: choice.before });
    }
    return new Set(conflicting);
  };
  try {
    const found = explore([]);
    return found === undefined && places !== undefined
      ? { verdict: 'ordered', places }
      : { verdict: 'impossible', isForced: false };
  } catch (error) {
    if (error instanceof BudgetExceeded) return { verdict: 'spent' };
    throw error;
  }
}

function put({ registers }: Problem, relation: Relation, { register, before, after }: Pair): void {
  const { writers } = registers[register]!;
  state(relation, writers[before]!.out, writers[after]!.into);
}

/** Whether the version order implied by `places` satisfies the rules. */
function fits(problem: Problem, relation: Relation, places: Int32Array, limit: number): boolean {
  for (const { writers } of problem.registers) {
    const sorted = [...writers].sort((a, b) => places[a.out]! - places[b.out]!);
    for (const [i, writer] of sorted.entries()) {
      const later = sorted[i + 1];
      if (later !== undefined) state(relation, writer.out, later.into);
    }
  }
  const outcome = saturate(problem, relation, limit);
  if (outcome === 'spent') throw new BudgetExceeded();
  return outcome === 'consistent';
}

function isOpen({ registers }: Problem, relation: Relation, { register, before, after }: Pair): boolean {
  const [a, b] = [registers[register]!.writers[before]!, registers[register]!.writers[after]!];
  return !leads(relation, a.out, b.into) && !leads(relation, b.out, a.into);
}

function firstOpen(problem: Problem, relation: Relation): Pair | undefined {
  for (const [register, { writers }] of problem.registers.entries()) {
    for (let before = 0; before < writers.length; before++) {
      for (let after = before + 1; after < writers.length; after++) {
        const pair = { register, before, after };
        if (isOpen(problem, relation, pair)) return pair;
      }
    }
  }
  return undefined;
}
