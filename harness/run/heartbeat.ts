/** Says how far a long run has come. It only reads the history, on a real timer, so it cannot change a simulated run. */
import timers from 'node:timers';
import type { Recorder } from '../core/history/history.ts';
import { counted, formatDuration } from '../core/measure/format.ts';

// Captured before the simulator can replace them.
const { setInterval: realInterval, clearInterval: clearRealInterval } = timers;

export const heartbeatMs = 1000;

/** Returns the function that ends it. */
export function startHeartbeat(recorder: Recorder, listener: (text: string) => void): () => void {
  const timer = realInterval(() => {
    const { operations } = recorder.soFar();
    const last = operations.at(-1);
    listener(
      last === undefined
        ? 'starting'
        : `${counted(operations.length, 'operation')}, ${formatDuration(last.calledAt)} into the run`,
    );
  }, heartbeatMs).unref();
  return () => clearRealInterval(timer);
}
