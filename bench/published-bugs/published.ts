import type { BugSet } from './bug.ts';
import { circuitBreaker } from './circuit-breaker.ts';
import { consensus } from './consensus.ts';
import { lock } from './lock.ts';

/** The published bugs, by mechanism. */
export const published: BugSet = {
  consensus,
  lock,
  'circuit-breaker': circuitBreaker,
};
