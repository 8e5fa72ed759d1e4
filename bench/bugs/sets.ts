/** The sets of bugs, and how much of each the suite must find. */
import { readdirSync } from 'node:fs';
import type { Bug, SetName } from './bug.ts';

export interface Goal {
  /** The minimum share of bugs that is found, and that is found without white-box rules. */
  readonly found: number;
  readonly visible?: number;
  /** The shares apply to each mechanism instead of the whole set. */
  readonly perMechanism?: boolean;
  /** A bug that the default run misses is tried again on more seeds and under the fault presets. */
  readonly searchesLonger?: boolean;
}

/** The soak job checks these goals, except that of `practice`. */
export const goals: Readonly<Record<SetName, Goal>> = {
  /** Bugs that were reported in real systems, rewritten for three mechanisms. */
  published: { found: 0.9, perMechanism: true, searchesLonger: true },
  /** Bugs that need a precisely timed crash, a full table or one specific check. */
  subtle: { found: 1, searchesLonger: true },
  /** Bugs that each need a different kind of check. */
  'weak-spots': { found: 1 },
  /** Regression tests for the checks and scenarios that were added to find these bugs. */
  'closed-gaps': { found: 1, visible: 1 },
  /** Written by a model from the node code alone. Misses guide changes to the suite, so the score overstates its power. */
  practice: { found: 0.95, visible: 0.8 },
  /** Written in the same way, but never used to improve the suite, so that they measure it on unknown bugs. */
  'held-out': { found: 0.95, visible: 0.8 },
};

export async function loadBugs(): Promise<{ mechanism: string; bug: Bug }[]> {
  const folder = new URL('mechanisms/', import.meta.url);
  const lists = readdirSync(folder).map(async (file) => {
    const { bugs } = (await import(new URL(file, folder).href)) as { bugs: readonly Bug[] };
    return bugs.map((bug) => ({ mechanism: file.slice(0, -'.ts'.length), bug }));
  });
  return (await Promise.all(lists)).flat();
}
