/** The sets of bugs, and how much of each the suite must find. */
import type { BugSet } from './bug.ts';
import { closedGaps } from './closed-gaps.ts';
import { heldOut } from './held-out.ts';
import { heldOut2 } from './held-out-2.ts';
import { heldOut3 } from './held-out-3.ts';
import { heldOut4 } from './held-out-4.ts';
import { heldOut5 } from './held-out-5.ts';
import { heldOut6 } from './held-out-6.ts';
import { heldOut7 } from './held-out-7.ts';
import { practice } from './practice.ts';
import { published } from './published.ts';
import { subtle } from './subtle.ts';
import { weakSpots } from './weak-spots.ts';

export interface Goal {
  readonly bugs: BugSet;
  /** The minimum share of bugs that is found, and that is found without white-box rules. */
  readonly found: number;
  readonly visible?: number;
  /** The shares apply to each mechanism instead of the whole set. */
  readonly perMechanism?: boolean;
  /** A bug that the default run misses is tried again on more seeds and under the fault presets. */
  readonly searchesLonger?: boolean;
}

export const sets: Readonly<Record<string, Goal>> = {
  published: { bugs: published, found: 0.9, perMechanism: true, searchesLonger: true },
  subtle: { bugs: subtle, found: 1, searchesLonger: true },
  'weak-spots': { bugs: weakSpots, found: 1 },
  'closed-gaps': { bugs: closedGaps, found: 1, visible: 1 },
  practice: { bugs: practice, found: 0.95, visible: 0.8 },
  'held-out': { bugs: heldOut, found: 0.95, visible: 0.8 },
  'held-out-2': { bugs: heldOut2, found: 0.95, visible: 0.8 },
  'held-out-3': { bugs: heldOut3, found: 0.95, visible: 0.8 },
  'held-out-4': { bugs: heldOut4, found: 0.95, visible: 0.8 },
  'held-out-5': { bugs: heldOut5, found: 0.95, visible: 0.8 },
  'held-out-6': { bugs: heldOut6, found: 0.95, visible: 0.8 },
  'held-out-7': { bugs: heldOut7, found: 0.95, visible: 0.8 },
};
