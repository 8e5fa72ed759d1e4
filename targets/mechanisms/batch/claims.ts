/** The specification's claim about batching, measured on a run. */
import { increasesOf } from '#harness/core/measure/series';
import type { Claim } from '../../catalogue/flaws.ts';

/** A batch costs the store as much as a single item, so the mean batch size is the throughput gain. */
export const improvement: Claim = {
  id: 'batch/improvement',
  quote: 'Batching raises throughput by a factor of 10 to 100',
  measure({ fixed }) {
    // In the simulator, the gain follows from the configured cost of a write.
    if (fixed === undefined || fixed.header.world === 'sim') return undefined;
    const sum = (metric: string): number => increasesOf(fixed, metric).reduce((all, { by }) => all + by, 0);
    const [items, flushes] = [sum('batch_items_total'), sum('batch_flushes_total')];
    if (flushes === 0) return undefined;
    const meanSize = items / flushes;
    return {
      measured: `the mean batch had ${meanSize.toFixed(1)} items at this run's request rate`,
      holds: meanSize >= 10,
    };
  },
};
