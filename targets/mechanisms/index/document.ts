/** What the document says of indexes, held against what runs measured. */

import { metricsOf } from '../../../harness/core/measure/series.ts';
import { defineSignal } from '../../../harness/core/model/define.ts';
import type { Claim, Resolution } from '../../../harness/core/model/target.ts';
import type { History, Nanos } from '../../../harness/core/model/types.ts';
import { numberField } from '../parts/fields.ts';
import { reference } from './indexed-table.ts';

/** More entries than rows, or fewer: how many, whenever the nodes were asked. */
function strayEntries(history: History): readonly (readonly [at: Nanos, count: number])[] {
  return [...(metricsOf(history).get('index_stray_entries')?.values() ?? [])].flat();
}

export const strayed = defineSignal({
  name: 'stray-entries',
  quote: 'Index corruption',
  fires(history) {
    const point = strayEntries(history).find(([, count]) => count > 0);
    return point && { at: point[0], because: `the numbers of entries and of rows differed by ${point[1]}` };
  },
});

export const rebuilding: Resolution = {
  quote: 'Rebuild index',
  about: 'an operator has the index built again from the table',
  act: { nemesis: 'operator', options: { command: { rebuild: true }, undo: {} } },
  recoveredAt: (history, since) => strayEntries(history).find(([at, count]) => at > since && count === 0)?.[0],
};

/** The last that any node exported under this name. */
const lastOf = (history: History | undefined, name: string): number | undefined =>
  history && [...(metricsOf(history).get(name)?.values() ?? [])].flat().at(-1)?.[1];

export const queryTime: Claim = {
  id: 'index/query-time',
  quote: 'Query Time: O(log n)',
  measure({ fixed }) {
    const fanout = numberField(fixed?.header.variant ?? null, 'fanout', reference.fanout);
    const [height, rows] = [lastOf(fixed, 'index_height'), lastOf(fixed, 'table_rows')];
    if (height === undefined || rows === undefined || rows < fanout) return undefined;
    // A page that has split is half full; deletions may leave less.
    const most = 2 + Math.ceil(Math.log(rows) / Math.log(fanout / 2));
    return {
      measured: `a search of ${rows} rows reads ${height} pages from the root to a leaf`,
      holds: height <= most,
    };
  },
};

export const updateCost: Claim = {
  id: 'index/update-cost',
  quote: 'Update Cost: +20-50% write time',
  measure({ fixed }) {
    const [index, table] = [lastOf(fixed, 'index_pages_written_total'), lastOf(fixed, 'table_pages_written_total')];
    if (index === undefined || !table) return undefined;
    const more = index / table;
    const measured = `the index adds ${Math.round(100 * more)}% to the pages that a write puts into the log`;
    return { measured, holds: more <= 0.5 };
  },
};
