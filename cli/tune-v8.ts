/** Tunes V8 for `pitchpole run`. The flags apply to the whole process, so only the entry point may set them. */
import { setFlagsFromString } from 'node:v8';

export function tuneForSuites(): void {
  if (process.versions.v8.startsWith('11.3.')) tuneCompilersOfNode20();
  // Worker threads start with heaps of the size (in MB) that they would soon grow to.
  setFlagsFromString('--min-semi-space-size=32');
  setFlagsFromString('--initial-old-space-size=128');
  // A long run holds its whole history. By default, the heap grows to four times that before its garbage is collected.
  setFlagsFromString('--heap-growing-percent=100');
  // Every core already runs a worker, so helper threads would only add overhead.
  setFlagsFromString('--no-parallel-scavenge');
}

/** Later versions have other compilers and flags, and an unknown flag prints an error. */
function tuneCompilersOfNode20(): void {
  // Optimize only code that stays hot.
  setFlagsFromString('--interrupt-budget=200000');
  // Until then, run it as plain machine code, which is cheap to make, and not in the interpreter.
  setFlagsFromString('--always-sparkplug');
}
