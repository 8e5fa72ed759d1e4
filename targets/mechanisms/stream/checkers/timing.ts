/**
 * Checks the timing of a stream job. A job that emitted early, or restarted from scratch after each crash, would still
 * end with correct sums.
 */
import { breaches } from '../../../../checkers/lib/breaches.ts';
import { field, numberField } from '../../parts/fields.ts';

/** Allows for a fetch, the next event, delivery to the sink and the sink's sync. */
const slackMs = 600;

/**
 * Checks that a window is emitted soon after the watermark passes it, and not before. Applies to fault-free runs while
 * events keep arriving. The workload's latest event time equals the elapsed run time.
 */
export const watermarks = breaches({
  name: 'watermarks',
  anomaly: 'untimely-window',
  what: 'windows that ended under load',
  cases({ header, events, operations }) {
    // A shrunk run has too few events to advance the watermark.
    const times = operations.filter(({ action }) => action === 'event').map(({ calledAt }) => calledAt / 1e6);
    const idleFrom = [0, ...times].find((at, index) => (times[index] ?? Number.POSITIVE_INFINITY) - at > 200) ?? 0;
    return events.flatMap(({ name, at, data = null }) => {
      const dueMs = numberField(data, 'end', 0) + numberField(header.variant, 'latenessMs', 0);
      if (header.world !== 'sim' || name !== 'first result' || dueMs + slackMs > idleFrom) return [];
      const atMs = Math.round(at / 1e6);
      const isTimely = atMs >= dueMs && atMs <= dueMs + slackMs;
      const window = `the window starting at ${field(data, 'start')}`;
      return [
        {
          at,
          breach: isTimely ? undefined : `Untimely window: ${window} was emitted at ${atMs} ms (due: ${dueMs} ms).`,
        },
      ];
    });
  },
});

/**
 * Checks that a restarted processor replays at most two checkpoint intervals. The latest checkpoint may not have been
 * durable.
 */
export const checkpoints = breaches({
  name: 'checkpoints',
  anomaly: 'checkpoint-too-old',
  what: 'restarts',
  cases({ header, events, observations }) {
    const limit = 2 * numberField(header.variant, 'checkpointEvery', 0) * numberField(header.variant, 'fetch', 0);
    return events
      .filter(({ name }) => name === 'restored' && header.world === 'sim')
      .map(({ at, node, data = null }) => {
        const reached = observations.findLast((seen) => seen.node === node && seen.at < at)?.metrics.stream_offset ?? 0;
        const from = numberField(data, 'offset', 0);
        return {
          at,
          breach:
            reached - from > limit
              ? `Checkpoint too old: ${node} had processed ${reached} events but resumed at ${from} (limit: ${limit} replayed events).`
              : undefined,
        };
      });
  },
});
