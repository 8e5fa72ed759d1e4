// Enforces the budget of a check: configurations, memory and optionally time. Memory is estimated from the sizes of
// arrays and state keys rather than measured, so the verdict is the same on every machine.

import type { CheckOptions } from '../types.ts';
import type { StateSearch } from './search.ts';
import { type Space, spaceBytes } from './space.ts';

export const DEFAULT_CONFIGURATIONS = 4_000_000;
const DEFAULT_MEGABYTES = 1_000;
/** Configurations between two checks of time and memory. */
const SLICE = 512;

export interface Meter {
  /** Continues the search for up to `turn` configurations. Returns `undefined` if it has not finished. */
  run<S, I, O>(search: StateSearch<S, I, O>, turn: number): boolean | undefined;
  /** Counts configurations that were visited outside `run`. */
  spend(configurations: number): void;
  /** Stops counting the memory of a discarded search. */
  release<S, I, O>(search: StateSearch<S, I, O>): void;
  /** The remaining configurations, or 0 if time or memory has run out. */
  left(): number;
  used(): number;
  /** Describes the limit that was reached. */
  reason(): string;
}

export function makeMeter({ budget = {} }: CheckOptions): Meter {
  const limit = budget.configurations ?? DEFAULT_CONFIGURATIONS;
  const megabytes = budget.megabytes ?? DEFAULT_MEGABYTES;
  const deadline = budget.milliseconds === undefined ? Number.POSITIVE_INFINITY : Date.now() + budget.milliseconds;
  const bytesOf = new Map<Space, number>();
  let bytes = 0;
  let used = 0;
  let ranOut: 'time' | 'memory' | undefined;
  const left = (): number => (ranOut === undefined ? limit - used : 0);

  function run<S, I, O>(search: StateSearch<S, I, O>, turn: number): boolean | undefined {
    const { space } = search;
    const end = space.size + turn;
    for (;;) {
      const before = space.size;
      const count = Math.min(end - before, left(), SLICE);
      if (count <= 0) return undefined;
      const outcome = search.run(before + count);
      used += space.size - before;
      if (outcome !== undefined) return outcome;
      checkLimits(search);
    }
  }

  function checkLimits<S, I, O>({ space, problem }: StateSearch<S, I, O>): void {
    const current = spaceBytes(space) + problem.transitions.bytes;
    bytes += current - (bytesOf.get(space) ?? 0);
    bytesOf.set(space, current);
    // While the largest array grows, the old and the new copy both exist.
    if (bytes + 2 * space.words.byteLength > 1e6 * megabytes) ranOut = 'memory';
    else if (Date.now() > deadline) ranOut = 'time';
  }

  function release<S, I, O>({ space }: StateSearch<S, I, O>): void {
    bytes -= bytesOf.get(space) ?? 0;
    bytesOf.delete(space);
  }

  const spend = (configurations: number): void => {
    used += configurations;
  };

  const reason = (): string => {
    if (ranOut === 'time') return `no verdict within ${budget.milliseconds} ms`;
    if (ranOut === 'memory') return `no verdict within ${megabytes} MB`;
    return `no verdict within the budget of ${limit} configurations`;
  };
  return { run, spend, release, left, used: () => used, reason };
}
