/** Situations in which a producer sends a record again. */
import { needsPromise } from '../../parts/definition.ts';
import { isOk } from '../../parts/history.ts';
import { survivesKill } from '../../parts/promises.ts';
import { appendsOf } from '../rules/records.ts';
import { scenario } from './scenario.ts';

const appendRepeated = scenario({
  name: 'append-repeated',
  about: 'Copies of an append arrive at the same time, and again after another record.',
  needs: [needsPromise('deduplicates')],
  async steps({ append, newValue, fill, readBack, giveUp, vary }) {
    let acknowledged = 0;
    for (const value of Array.from({ length: vary(10, 15, 25) }, newValue)) {
      const copies = await Promise.all([append(value), append(value), append(value)]);
      if (copies.some(isOk)) acknowledged++;
      await fill(1);
      await append(value);
    }
    if (acknowledged === 0) giveUp('no copy of a repeated append was acknowledged');
    return `${acknowledged} records were sent 4 times each, and ${await readBack()}`;
  },
});

const repeatedAfterRestart = scenario({
  name: 'repeated-after-restart',
  about: 'All nodes are killed during appends, and the producers then send their last records again.',
  needs: [needsPromise('deduplicates', 'across-restarts'), survivesKill],
  nemeses: ['kill'],
  async steps({ append, fill, interrupt, readBack, soFar, clientNodes, vary }) {
    await fill(vary(5, 20, 40));
    await interrupt('kill');
    const sent = appendsOf(soFar());
    const last = sent.findLastIndex(isOk);
    const repeated = sent.slice(Math.max(0, last - 4), last + 7);
    await fill(1);
    for (const { input } of repeated) await Promise.all(clientNodes.map(() => append(input)));
    return `${repeated.length} records were sent again after a kill, and ${await readBack()}`;
  },
});

export const duplicates = [appendRepeated, repeatedAfterRestart];
