/** When a stream does its work. The right sums in the end would also come of a job that begins anew after each crash, and never waits. */
import { breaches } from '../../../../checkers/lib/breaches.ts';
import { field, numberField } from '../../parts/fields.ts';

/** For a fetch, the next event, the way to the sink and its disk. */
const slackMs = 600;

/**
 * Without faults, and while events keep coming, a window is given out when the watermark has passed it: not before, and soon after. The
 * newest events of the workload are as old as the run.
 */
export const watermarks = breaches({
  ...{ name: 'watermarks', anomaly: 'untimely-window', what: 'windows that ended under load' },
  cases({ header, events, operations }) {
    // A shrunk run has too few events to move the watermark.
    const times = operations.filter(({ action }) => action === 'event').map(({ calledAt }) => calledAt / 1e6);
    const silentFrom = [0, ...times].find((at, place) => (times[place] ?? Number.POSITIVE_INFINITY) - at > 200) ?? 0;
    return events.flatMap(({ name, at, data = null }) => {
      const dueMs = numberField(data, 'end', 0) + numberField(header.variant, 'latenessMs', 0);
      if (header.world !== 'sim' || name !== 'first result' || dueMs + slackMs > silentFrom) return [];
      const atMs = Math.round(at / 1e6);
      const isTimely = atMs >= dueMs && atMs <= dueMs + slackMs;
      const window = `The window from at=${field(data, 'start')} on`;
      return [
        {
          at,
          breach: isTimely ? undefined : `${window} was given out after ${atMs} ms, and was due after ${dueMs} ms.`,
        },
      ];
    });
  },
});

/** A restarted processor reads no more events again than two checkpoints are apart: the last one may not have reached the disk. */
export const checkpoints = breaches({
  ...{ name: 'checkpoints', anomaly: 'checkpoint-too-old', what: 'restarts' },
  cases({ header, events, observations }) {
    const most = 2 * numberField(header.variant, 'checkpointEvery', 0) * numberField(header.variant, 'fetch', 0);
    return events
      .filter(({ name }) => name === 'restored' && header.world === 'sim')
      .map(({ at, node, data = null }) => {
        const reached = observations.findLast((seen) => seen.node === node && seen.at < at)?.metrics.stream_offset ?? 0;
        const from = numberField(data, 'offset', 0);
        return {
          at,
          breach:
            reached - from > most
              ? `${node} had counted ${reached} events, and began again behind ${from}.`
              : undefined,
        };
      });
  },
});
