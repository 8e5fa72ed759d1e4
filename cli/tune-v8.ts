/** Tunes V8 for `pitchpole run`. The flags apply to the whole process, so only the entry point may set them. */
import { setFlagsFromString } from 'node:v8';

export function tuneForSuites(): void {
  // Worker threads start with heaps of the size (in MB) that they would soon grow to.
  setFlagsFromString('--min-semi-space-size=32');
  setFlagsFromString('--initial-old-space-size=128');
  // A long run holds its whole history. By default, the heap grows to four times that before its garbage is collected.
  setFlagsFromString('--heap-growing-percent=100');
  // Every core already runs a worker, so helper threads would only add overhead.
  setFlagsFromString('--no-parallel-scavenge');
}
