import type { Bug } from './bug.ts';
import { circuitBreaker } from './circuit-breaker.ts';
import { consensus } from './consensus.ts';
import { lock } from './lock.ts';

/** The published bugs, by mechanism. */
export const published: Readonly<Record<string, readonly Bug[]>> = {
  consensus,
  lock,
  'circuit-breaker': circuitBreaker,
};
