/** Situations in which an index may come to disagree with its table. */
import { milliseconds, seconds } from '../../../harness/core/model/define.ts';
import { needsHook } from '../parts/definition.ts';
import { endOf, injected, isOk } from '../parts/history.ts';
import { callsOf, completeHook, crashDuringHook } from '../parts/hooks.ts';
import { survivesKill, survivesPowerLoss, worstCrash } from '../parts/promises.ts';
import { inBatches } from '../parts/rows/rows.ts';
import { rows, scenario, type Table } from './table.ts';

const rowsChange = scenario({
  name: 'rows-change',
  about: 'Rows are updated, mostly deleted and written again. Three clients then change each row at once.',
  takes: ({ promises }) => seconds(3) + 4 * promises.lag,
  async steps({ change, ask, compare, giveUp }) {
    for (const deleteShare of [0, 0.9, 0.1]) {
      await inBatches(rows, async (key) => {
        const { input } = await change(key, deleteShare);
        if (input !== null) await ask({ action: 'find', input });
      });
      await compare();
    }
    const races = await inBatches(rows, (key) => Promise.all([change(key), change(key), change(key)]));
    await compare();
    const { length } = races.filter((changes) => changes.some(isOk));
    return length < 2
      ? giveUp('the concurrent writes failed')
      : `the whole index was compared with the table 4 times, last after concurrent writes to ${length} rows`;
  },
});

const allKilled = scenario({
  name: 'all-killed',
  about: 'All nodes are killed during writes, three times.',
  needs: [survivesKill],
  nemeses: () => ['kill'],
  takes: ({ promises }) => seconds(9) + 3 * promises.lag,
  steps: (table) => crashes(table, 'kill', Array(3).fill('all')),
});

const oneKilled = scenario({
  name: 'one-killed',
  about: 'Each node in turn is down during writes, such as the one with the index, or the worker that updates it.',
  needs: [survivesKill, { text: 'several `nodes`', isMet: ({ service }) => service.nodes.length > 1 }],
  nemeses: () => ['kill'],
  takes: ({ promises, service }) => service.nodes.length * (seconds(4) + promises.lag),
  steps: (table) => crashes(table, 'kill', table.service.nodes),
});

const powerLoss = scenario({
  name: 'power-loss',
  about: 'All nodes lose power during writes, five times.',
  needs: [survivesPowerLoss],
  nemeses: () => ['power'],
  takes: ({ promises }) => seconds(15) + 5 * promises.lag,
  steps: (table) => crashes(table, 'power', Array(5).fill('all')),
});

const rebuiltDuringWrites = scenario({
  name: 'rebuilt-during-writes',
  about: 'The index is rebuilt during writes and searches, five times.',
  needs: [needsHook('rebuild')],
  takes: ({ promises }) => seconds(4) + 5 * promises.lag,
  async steps(table) {
    for (let round = 0; round < 5; round++) {
      await table.underLoad(() => completeHook(table, 'rebuild'));
      await table.compare();
    }
    return `the index was compared with the table after each of 5 rebuilds, which ${overlapOf(table, callsOf(table.soFar(), 'rebuild'))}`;
  },
});

const rebuildInterrupted = scenario({
  name: 'rebuild-interrupted',
  about: 'All nodes crash during a rebuild. More rows change, and the hook is called again.',
  needs: [needsHook('rebuild'), survivesKill],
  nemeses: ({ survives }) => [worstCrash(survives), 'disk-slow'],
  takes: ({ promises }) => seconds(8) + 2 * promises.lag,
  async steps(table) {
    const { promises } = table;
    const crash = worstCrash(promises.survives);
    const overlap = await crashDuringHook(table, crash, 'rebuild');
    // The service may refuse searches and writes until it has an index again.
    await table.readAll();
    await inBatches(table.searches, table.ask);
    await inBatches(table.random.shuffle(rows).slice(0, 18), (key) => table.change(key));
    await completeHook(table, 'rebuild');
    await table.compare();
    await (await table.inject(crash, { target: 'all' })).heal();
    await table.compare();
    return `all nodes crashed ${overlap}; the index was compared with the table after the next rebuild, and after another crash`;
  },
});

export const scenarios = [rowsChange, allKilled, oneKilled, powerLoss, rebuiltDuringWrites, rebuildInterrupted];

async function crashes(table: Table, nemesis: string, targets: readonly string[]): Promise<string> {
  for (const target of targets) {
    const fault = await table.underLoad(async () => {
      const crash = await table.inject(nemesis, { target });
      if (target !== 'all') await table.sleep(milliseconds(500));
      return crash;
    });
    await fault.heal();
    await table.compare();
  }
  return `the index was compared with the table after each of ${targets.length} crashes, which ${overlapOf(table, injected(table.soFar(), nemesis))}`;
}

/** In the simulator, a power cut ends the writes in flight at that very moment. */
function overlapOf({ soFar, giveUp }: Table, faults: ReturnType<typeof injected>): string {
  const { length } = soFar().operations.filter(
    (one) =>
      ['write', 'delete'].includes(one.action) && faults.some(({ from }) => one.calledAt <= from && endOf(one) >= from),
  );
  return length < 2 ? giveUp('too few writes were in flight') : `overlapped at least ${length} writes`;
}
