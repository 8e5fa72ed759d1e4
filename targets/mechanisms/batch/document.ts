/** What the document says of batches, held against what runs measured. */
import { increasesOf } from '../../../harness/core/measure/series.ts';
import type { Claim } from '../../../harness/core/model/target.ts';

/** A batch costs the store what a single item would. */
export const improvement: Claim = {
  id: 'batch/improvement',
  quote: 'Improvement: 10-100x throughput',
  measure({ fixed }) {
    if (fixed === undefined) return undefined;
    const sum = (metric: string): number => increasesOf(fixed, metric).reduce((all, { by }) => all + by, 0);
    const [items, flushes] = [sum('batch_items_total'), sum('batch_flushes_total')];
    if (flushes === 0) return undefined;
    const each = items / flushes;
    return {
      measured: `${each.toFixed(1)} items came together for each request to the store, at the rate of this run`,
      holds: each >= 10,
    };
  },
};
