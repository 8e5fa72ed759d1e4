/** Situations in which an index may come to disagree with its table. */

import { milliseconds, seconds } from '#harness/core/model/define';
import { withBackgroundHooks } from '#workloads/search/background';
import type { ScenarioDefinition } from '../../parts/definition.ts';
import { needsOperation, needsPromise, severalNodes } from '../../parts/definition.ts';
import { endOf, injected, isOk } from '../../parts/history.ts';
import { callsOf, completeHook, crashDuringHook, randomHook } from '../../parts/hooks.ts';
import { survivesKill, survivesPowerLoss, worstCrash } from '../../parts/promises.ts';
import { tearWrites } from '../../parts/restarts.ts';
import { inBatches } from '../../parts/rows/rows.ts';
import { tryOut } from '../../parts/try-out.ts';
import { lagOf, type Promises } from '../options.ts';
import { needsRebuildHook, rebuildHookOf } from '../rebuild-hook.ts';
import type { BulkAction } from './table.ts';
import { rows, scenario, type Table } from './table.ts';

const rowsChange = scenario({
  name: 'rows-change',
  about:
    'Rows are updated, mostly deleted and written again. Three clients then change each row at once, and on most seeds again during rebuilds.',
  takes: ({ promises }) => seconds(3) + 4 * lagOf(promises),
  async steps(table) {
    const { change, ask, compare, giveUp, vary } = table;
    for (const deleteShare of [0, vary(0.9, 0.7, 1), vary(0.1, 0, 0.3)]) {
      await inBatches(vary(rows, rows.toReversed(), rows.toSorted()), async (key) => {
        const { input } = await change(key, deleteShare);
        if (input !== null && table.has('find')) await ask({ action: 'find', input });
      });
      await compare();
    }
    const race = () => inBatches(rows, (key) => Promise.all([change(key), change(key), change(key)]));
    const races = await race();
    await compare();
    // This comes last, because a rebuild repairs the index.
    if (table.has(rebuildHookOf(table))) {
      await withBackgroundHooks(table, randomHook(table, rebuildHookOf(table)), race);
      await table.finishRebuild();
      await compare();
    }
    const { length } = races.filter((changes) => changes.some(isOk));
    return length < 2
      ? giveUp('the concurrent writes failed')
      : `${describeCheck(table, 'whole index')} after each round of changes, and after concurrent writes to ${length} rows`;
  },
});

const allKilled = scenario({
  name: 'all-killed',
  about: 'All nodes are killed during writes, up to four times.',
  needs: [survivesKill],
  nemeses: () => ['kill'],
  takes: ({ promises }) => seconds(9) + 3 * lagOf(promises),
  steps: (table) => crashes(table, 'kill', Array(table.vary(3, 4)).fill('all')),
});

const oneKilled = scenario({
  name: 'one-killed',
  about: 'Each node in turn is down during writes, such as the one with the index, or the worker that updates it.',
  needs: [survivesKill, severalNodes],
  nemeses: () => ['kill'],
  takes: ({ promises, service }) => service.nodes.length * (seconds(4) + lagOf(promises)),
  steps: (table) => crashes(table, 'kill', table.vary(table.service.nodes, table.service.nodes.toReversed())),
});

const powerLoss = scenario({
  name: 'power-loss',
  about: 'All nodes lose power during writes, up to six times.',
  needs: [survivesPowerLoss],
  nemeses: () => ['power'],
  takes: ({ promises }) => seconds(15) + 5 * lagOf(promises),
  steps: (table) => crashes(table, 'power', Array(table.vary(5, 6)).fill('all')),
});

const tornWrite = scenario({
  name: 'torn-write',
  about: 'The power fails in the middle of a write, several times. More rows then change, and all nodes restart again.',
  needs: [needsPromise('repairsTornWrites')],
  nemeses: () => ['torn-write', 'power', 'kill'],
  takes: ({ promises }) => seconds(15) + 5 * lagOf(promises),
  async steps(table) {
    const crash = async (nemesis: string): Promise<void> => {
      await (await table.underLoad(() => table.tryInject(nemesis, { target: 'all' })))?.heal();
      await table.compare();
    };
    const proof = await tearWrites(table, crash);
    await crash('kill');
    return `${proof}, and ${describeCheck(table)} after each`;
  },
});

const rebuiltDuringWrites = scenario({
  name: 'rebuilt-during-writes',
  about: 'The hook `rebuild` or `compact` runs during writes and reads, up to five times.',
  needs: [needsRebuildHook],
  takes: ({ promises }) => seconds(4) + 5 * lagOf(promises),
  async steps(table) {
    for (let round = 0; round < 5; round++) {
      await table.underLoad(() => completeHook(table, rebuildHookOf(table)));
      await table.compare();
    }
    return `${describeCheck(table)} after each of 5 rebuilds, which ${overlapOf(table, callsOf(table.soFar(), rebuildHookOf(table)))}`;
  },
});

const rebuildInterrupted = scenario({
  name: 'rebuild-interrupted',
  about: 'All nodes crash during a rebuild. More rows change, and the hook is called again.',
  needs: [needsRebuildHook, survivesKill],
  nemeses: ({ survives }) => [worstCrash(survives), 'disk-slow'],
  takes: ({ promises }) => seconds(8) + 2 * lagOf(promises),
  async steps(table) {
    const { promises } = table;
    const crash = worstCrash(promises.survives);
    const overlap = await crashDuringHook(table, crash, rebuildHookOf(table));
    // The service may refuse searches and writes until it has an index again.
    await table.readAll();
    await inBatches(table.searches, table.ask);
    await inBatches(table.random.shuffle(rows).slice(0, table.vary(18, 12, 30)), (key) => table.change(key));
    await completeHook(table, rebuildHookOf(table));
    await table.compare();
    await (await table.inject(crash, { target: 'all' })).heal();
    await table.compare();
    return `all nodes crashed ${overlap}; ${describeCheck(table)} after the next rebuild, and after another crash`;
  },
});

const emptied = scenario({
  name: 'emptied',
  about:
    'All nodes restart with a full table, an empty one, and one with a single row. With `rebuild`, each is also rebuilt and restarted.',
  needs: [survivesKill, needsOperation('delete')],
  nemeses: () => ['kill'],
  takes: ({ promises }) => seconds(12) + 6 * lagOf(promises),
  async steps(table) {
    async function restart(): Promise<void> {
      await (await table.inject('kill', { target: 'all' })).heal();
      await table.compare();
    }
    async function reopen(): Promise<void> {
      await restart();
      if (!table.has(rebuildHookOf(table))) return;
      await completeHook(table, rebuildHookOf(table));
      await restart();
    }
    await reopen();
    await inBatches(table.random.shuffle(rows), (key) => table.succeed({ action: 'delete', key, input: null }));
    await reopen();
    await table.succeed(table.newWrite(table.random.pick(rows)));
    await reopen();
    return `${describeCheck(table)} after ${injected(table.soFar(), 'kill').length} restarts, before and after all rows were deleted`;
  },
});

const bulk = { rounds: 12, roundsWithLag: 3, changesBetween: 12 };

const inBulk = (name: string, action: BulkAction, happens: string): ScenarioDefinition<Promises> =>
  scenario({
    name,
    about: `${happens}, in turn with changes to single rows.`,
    needs: [needsOperation(action)],
    takes: ({ promises }) => seconds(5) + 2 * bulk.roundsWithLag * lagOf(promises),
    async steps(table) {
      const { newBulk, change, compare, random, promises } = table;
      const rounds = lagOf(promises) > 0 ? bulk.roundsWithLag : bulk.rounds;
      for (let round = 0; round < rounds; round++) {
        await (round === 0 ? tryOut(table, () => newBulk(action)) : table.succeed(newBulk(action)));
        // A search may bring a lazy index up to date, so some writes come before it.
        if (round % 3 !== 2) await compare();
        await inBatches(random.shuffle(rows).slice(0, bulk.changesBetween), (key) => change(key));
        await compare();
      }
      return `${describeCheck(table)} after each of ${rounds} calls of \`${action}\``;
    },
  });

export const scenarios = [
  rowsChange,
  allKilled,
  oneKilled,
  powerLoss,
  rebuiltDuringWrites,
  rebuildInterrupted,
  tornWrite,
  emptied,
  inBulk('bulk-writes', 'writeMany', 'Up to 40 rows are written in one call'),
  inBulk('bulk-deletes', 'deleteMany', 'Up to 40 rows are deleted in one call'),
  inBulk('table-cleared', 'clear', 'The table is cleared'),
  inBulk('rolled-back', 'rollBack', 'Writes to up to 40 rows are rolled back'),
];

async function crashes(table: Table, nemesis: string, targets: readonly string[]): Promise<string> {
  for (const target of targets) {
    const fault = await table.underLoad(async () => {
      const crash = await table.inject(nemesis, { target });
      if (target !== 'all') await table.sleep(milliseconds(table.vary(500, 1000, 2000)));
      return crash;
    });
    await fault.heal();
    await table.compare();
  }
  return `${describeCheck(table)} after each of ${targets.length} crashes, which ${overlapOf(table, injected(table.soFar(), nemesis))}`;
}

/** In the simulator, a power cut ends the writes in flight at that very moment. */
function overlapOf({ soFar, giveUp }: Table, faults: ReturnType<typeof injected>): string {
  const { length } = soFar().operations.filter(
    (one) =>
      ['write', 'delete'].includes(one.action) && faults.some(({ from }) => one.calledAt <= from && endOf(one) >= from),
  );
  return length < 2 ? giveUp('too few writes were in flight') : `overlapped at least ${length} writes`;
}

/** Says what `compare` has done. A key-value store has no index. */
function describeCheck({ has }: Table, index = 'index'): string {
  if (!has('find')) return 'all keys were read';
  return `the ${index} was compared with the table`;
}
