/** Says how far a long run has come. It only reads the history, on a real timer, so it cannot change a simulated run. */

import timers from 'node:timers';
import type { Recorder } from '../core/history/history.ts';
import { episodesOf } from '../core/measure/episodes.ts';
import { counted, formatDuration } from '../core/measure/format.ts';
import type { History } from '../core/model/types.ts';

// Captured before the simulator can replace them.
const { setInterval: realInterval, clearInterval: clearRealInterval } = timers;
const realMs = performance.now.bind(performance);

export const heartbeatMs = 1000;

/** Returns the function that ends it. */
export function startHeartbeat(recorder: Recorder, listener: (text: string) => void): () => void {
  const startedAt = realMs();
  const timer = realInterval(() => {
    const { operations } = recorder.soFar();
    const last = operations.at(-1);
    listener(
      last === undefined
        ? `starting, for ${formatDuration(Math.round((realMs() - startedAt) / 1000) * 1e9)} so far`
        : `${counted(operations.length, 'operation')}, ${formatDuration(last.calledAt)} into the run${ofTrial(recorder.soFar())}`,
    );
  }, heartbeatMs).unref();
  return () => clearRealInterval(timer);
}

/** Describes the progress of a trial. On containers, one takes minutes, and its search counts it only at its end. */
function ofTrial(history: History): string {
  if (!history.header.changed?.isTrial) return '';
  const terms = new Set(history.observations.flatMap(({ leads }) => (leads && !leads.termless ? leads.term : [])));
  const changes = terms.size === 0 ? '' : `, ${counted(terms.size - 1, 'leader change')}`;
  return `, ${counted(episodesOf(history).length, 'round')}${changes}`;
}
