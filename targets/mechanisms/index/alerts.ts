/** The alert and the remediation for index corruption. */

import { metricsOf } from '#harness/core/measure/series';
import type { History, Nanos } from '#harness/core/model/types';
import { defineSignal } from '../../catalogue/define.ts';
import type { Resolution } from '../../catalogue/flaws.ts';

/** Returns the difference between the numbers of index entries and rows at each observation. */
function strayEntries(history: History): readonly (readonly [at: Nanos, count: number])[] {
  return [...(metricsOf(history).get('index_stray_entries')?.values() ?? [])].flat();
}

export const strayEntriesAlert = defineSignal({
  name: 'stray-entries',
  quote: 'The index and the table have different numbers of entries',
  fires(history) {
    const point = strayEntries(history).find(([, count]) => count > 0);
    return (
      point && { at: point[0], because: `the number of index entries differed from the number of rows by ${point[1]}` }
    );
  },
});

export const rebuildIndex: Resolution = {
  quote: 'Build the index again from the table',
  about: 'rebuild the index from the table',
  act: { nemesis: 'operator', options: { command: { rebuild: true }, undo: {} } },
  recoveredAt: (history, since) => strayEntries(history).find(([at, count]) => at > since && count === 0)?.[0],
};
