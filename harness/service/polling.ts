/** Waits for a value that appears some time after a request, such as a mail or the result of a job. */
import { formatDuration } from '../core/measure/format.ts';
import { milliseconds } from '../core/model/define.ts';
import { HarnessError } from '../core/util/errors.ts';
import { classify, PollError } from './http/errors.ts';
import { describeThrown } from './thrown.ts';

const longestMs = 5000;
/** An operation may take five timeouts. This leaves one for the last read, and one for the request that needs the value. */
const timeoutsPerPoll = 3;

const isThere = (value: unknown): boolean => value !== undefined && value !== null && value !== '' && value !== false;

/** The connection's clock starts only after `setup`. The global clock and timers always run, and are simulated in the simulator. */
export async function pollUntilComplete<Result extends object>(
  timeoutMs: number,
  read: () => Promise<Result>,
): Promise<Result> {
  const limitMs = Math.min(longestMs, timeoutsPerPoll * timeoutMs);
  const deadline = performance.now() + limitMs;
  for (let pauseMs = 25; ; pauseMs = Math.min(2 * pauseMs, 500)) {
    try {
      const result = await read();
      if ((isThere(result) && Object.values(result).every(isThere)) || performance.now() >= deadline) return result;
    } catch (error) {
      if (error instanceof HarnessError || error instanceof ReferenceError) throw error;
      const reason = classify(error, timeoutMs)?.message ?? describeThrown(error);
      if (performance.now() >= deadline)
        throw new PollError(`\`poll\` gave up after ${formatDuration(milliseconds(limitMs))}: ${reason}`);
    }
    const pause = Math.max(1, Math.min(pauseMs, deadline - performance.now()));
    await new Promise<void>((resolve) => setTimeout(resolve, pause));
  }
}
