/** Tunes V8 for a suite of many short runs. The flags apply to the whole process, so only the entry point may set them. */
import { setFlagsFromString } from 'node:v8';

export function tuneForSuites(): void {
  // Optimize only code that stays hot. Only the V8 of Node.js 20 has this flag, and an unknown flag prints an error.
  if (process.versions.v8.startsWith('11.3.')) setFlagsFromString('--interrupt-budget=200000');
  // Worker threads start with heaps of the size (in MB) that they would soon grow to.
  setFlagsFromString('--min-semi-space-size=32');
  setFlagsFromString('--initial-old-space-size=128');
  // Every core already runs a worker, so helper threads would only add overhead.
  setFlagsFromString('--no-parallel-scavenge');
}
