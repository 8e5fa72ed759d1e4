/** Detects a simulated Node.js program that blocks its worker thread. */

import type { StuckEvent } from '#harness/loop/search/cost';
import { type Activity, runningEvent } from '#harness/worlds/sim/activity';

/** Loading the modules of a large application takes a few seconds. */
const limitSeconds = 20;

/**
 * Calls `stuck` if one event runs for too long. That time must also have been spent computing, so that a busy machine or a
 * debugger does not cause an alarm.
 *
 * @returns a function that ends the watch
 */
export function watchActivity(activity: Activity, stuck: (event: StuckEvent) => void): () => void {
  let since = { event: 0, cpu: 0, seconds: 0 };
  const timer = setInterval(() => {
    const event = runningEvent(activity);
    if (event === undefined) return;
    const cpu = process.cpuUsage().user / 1e6;
    if (event.number !== since.event) since = { event: event.number, cpu, seconds: 0 };
    else if (Math.min(++since.seconds, cpu - since.cpu) >= limitSeconds) {
      const problem = `${event.node} has not returned to its event loop for ${limitSeconds} s of real time.`;
      stuck({ number: event.number, because: problem });
    }
  }, 1000).unref();
  return () => clearInterval(timer);
}
