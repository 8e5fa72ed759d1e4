/** The specification's claims about indexes, measured on a run. */
import { percent } from '#harness/core/measure/format';
import { metricsOf } from '#harness/core/measure/series';
import type { History } from '#harness/core/model/types';
import type { Claim } from '../../catalogue/flaws.ts';
import { numberField } from '../parts/fields.ts';
import { reference } from './indexed-table.ts';

/** Returns the last value that any node exported for a metric. */
const lastOf = (history: History | undefined, name: string): number | undefined =>
  history && [...(metricsOf(history).get(name)?.values() ?? [])].flat().at(-1)?.[1];

export const queryTime: Claim = {
  id: 'index/query-time',
  quote: 'A lookup takes logarithmic time',
  measure({ fixed }) {
    const fanout = numberField(fixed?.header.variant ?? null, 'fanout', reference.fanout);
    const [height, rows] = [lastOf(fixed, 'index_height'), lastOf(fixed, 'table_rows')];
    if (height === undefined || rows === undefined || rows < fanout) return undefined;
    // A page is half full after a split, and deletions can leave it emptier.
    const maxHeight = 2 + Math.ceil(Math.log(rows) / Math.log(fanout / 2));
    return {
      measured: `a search over ${rows} rows reads ${height} pages from root to leaf`,
      holds: height <= maxHeight,
    };
  },
};

export const updateCost: Claim = {
  id: 'index/update-cost',
  quote: 'An index makes writes 20% to 50% slower',
  measure({ fixed }) {
    // The simulator's page counts say nothing about the time that a real write takes.
    if (fixed?.header.world === 'sim') return undefined;
    const [index, table] = [lastOf(fixed, 'index_pages_written_total'), lastOf(fixed, 'table_pages_written_total')];
    if (index === undefined || !table) return undefined;
    const overhead = index / table;
    const measured = `the index adds ${percent(overhead)} to the number of pages that a write logs`;
    return { measured, holds: overhead <= 0.5 };
  },
};
