/**
 * The log on disk must stay within a bound, however long the load lasts: a checker over the metric
 * `consensus_log_size_bytes`, which is the document's.
 *
 * The bound grows with the snapshot threshold of the run. Who compacts behind each entry may keep next
 * to nothing, and so a log that never shrinks is convicted of a few operations.
 */
import type { HistoryHeader, NodeId } from '../../../../harness/core/model/types.ts';
import { type Checker, invalid, unknown, valid } from '../../../../harness/core/model/verdict.ts';
import { reference } from '../settings.ts';

const name = 'log-growth';

/**
 * Bytes: 450 for each entry that is gathered before a snapshot, and as much for what comes while it is written. An entry of
 * the scenario's load takes 93. With a threshold of one, replicas that compact held 550 at most in 2000 seeds.
 */
export function logLimit({ variant }: HistoryHeader): number {
  const threshold = variant.snapshotThreshold ?? reference.snapshotThreshold;
  return 450 * (1 + Number(threshold));
}

export const logGrowth = (): Checker => ({
  name,
  check({ header, observations }) {
    const limitBytes = logLimit(header);
    const largest = new Map<NodeId, { bytes: number; at: number }>();
    for (const { at, node, metrics } of observations) {
      const bytes = metrics.consensus_log_size_bytes;
      if (bytes !== undefined && bytes > (largest.get(node)?.bytes ?? -1)) largest.set(node, { bytes, at });
    }
    if (largest.size === 0) return unknown(name, 'no node told the size of its log');
    const most = Math.max(...[...largest.values()].map(({ bytes }) => bytes));
    const text = `the largest log had ${most} bytes, ${limitBytes} are allowed`;
    const anomalies = [...largest]
      .filter(([, { bytes }]) => bytes > limitBytes)
      .map(([node, { bytes, at }]) => ({
        name: 'unbounded-log',
        because: `The log of ${node} grew to ${bytes} bytes; with compaction it stays under ${limitBytes}.`,
        operations: [],
        at,
      }));
    return anomalies.length > 0 ? invalid(name, anomalies, text) : valid(name, text);
  },
});
