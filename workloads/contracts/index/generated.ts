/** The generated history of a table with an index. */

import { milliseconds } from '#harness/core/model/define';
import type { Operation } from '#harness/core/model/types';
import { turnsOn } from '../../search/draws.ts';
import { onEach, survivedCrashes } from '../../search/faults.ts';
import type { Generation } from '../../search/generation.ts';
import { runSearch } from '../../search/search.ts';
import { hooksByName, randomHook } from '../parts/hooks.ts';
import { tryWatch } from '../parts/watches/try-out.ts';
import { type Alone, testsOfLastChanges } from './last-changes.ts';
import { rebuildHookOf } from './rebuild-hook.ts';
import { rows, scenario } from './scenarios/table.ts';
import { longText, promiseTestsOf, rowOfLongText, takesLongTexts } from './witnesses.ts';

const shares = { searches: 0.15, reads: 0.1, bulks: 0.03, hotRows: 0.7, roundsWithRebuilds: 0.4, longTexts: 0.03 };
const hotRows = rows.slice(0, 4);

export const generated = scenario({
  name: 'generated',
  about:
    'Thousands of writes, deletes, reads and searches, on most seeds with hot rows. Some change many rows at once. Rebuilds and the crashes that a write survives come at random, on all nodes and on each alone.',
  nemeses: (promises) => [...survivedCrashes(promises), 'crash-point'],
  takes: () => 0,
  async steps(table) {
    const { random, promises, service, ask } = table;
    const hasHotRows = turnsOn(random);
    const countsUp = turnsOn(random);
    const deleteShare = turnsOn(random) ? random.pick([0.1, 0.3, 0.6]) : 0;
    const bulks = (['writeMany', 'deleteMany'] as const).filter(table.has);
    const loadRows = takesLongTexts(table) ? rows.filter((row) => row !== rowOfLongText) : rows;
    let position = 0;
    function nextKey(): string {
      if (hasHotRows && random.chance(shares.hotRows)) return random.pick(hotRows);
      return countsUp ? (loadRows[position++ % loadRows.length] as string) : random.pick(loadRows);
    }
    const { header } = table.soFar();
    const hasLongTexts = takesLongTexts(table) && turnsOn(random);
    // A rebuild repairs the index, so the opening burst and most rounds have none. Most trials have only one round.
    let mayRebuild = header.changed?.isTrial === true && random.chance(shares.roundsWithRebuilds);
    const targets = ['all', ...(service.nodes.length > 1 ? service.nodes : [])];
    const write = (): Promise<Operation> => table.succeed(table.newWrite(nextKey()));
    if (table.has('watch')) await tryWatch(table, write);
    function operate(): Promise<Operation> {
      if (table.has('find') && random.chance(shares.searches)) return ask(random.pick(table.searches));
      if (random.chance(shares.reads)) return ask({ action: 'read', key: random.pick(rows), input: null });
      if (bulks.length > 0 && random.chance(shares.bulks)) return ask(table.newBulk(random.pick(bulks)));
      if (hasLongTexts && random.chance(shares.longTexts))
        return ask({ action: 'write', key: nextKey(), input: random.int(longText.from, longText.to) });
      return table.change(nextKey(), deleteShare);
    }
    const load = pausable(operate);
    const { calls, aims, faults } = promiseTestsOf(table);
    const lastChanges = testsOfLastChanges(table, load.alone);
    return runSearch(table, {
      ...(table.has('watch') && { watches: { nodes: table.clientNodes, write } }),
      calls,
      aims: [...aims, ...lastChanges.aims],
      operate: load.operate,
      rate: 100,
      faults: [...onEach(table, survivedCrashes(promises), targets), ...faults, ...lastChanges.faults],
      hooks: randomHook(table, rebuildHookOf(table)).map((rebuild) => async () => mayRebuild && rebuild()),
      reactsWithin: milliseconds(service.nodes.length > 1 ? 1000 : 300),
      crashes: {
        targets: () => targets,
        nemeses: () => survivedCrashes(promises),
        hooksAt: (target) => hooksByName(table, [rebuildHookOf(table)], table.clientNodes.slice(0, 1), target),
      },
      async verify() {
        await table.finishRebuild();
        await table.compare();
        await write();
        mayRebuild = random.chance(shares.roundsWithRebuilds);
      },
    });
  },
});

function pausable(send: () => Promise<Operation>): { operate: Generation['operate']; alone: Alone } {
  const open = new Set<Promise<Operation>>();
  let isPaused = false;
  return {
    async operate() {
      if (isPaused) return undefined;
      const sent = send();
      open.add(sent);
      return sent.finally(() => open.delete(sent));
    },
    async alone(work) {
      isPaused = true;
      await Promise.all(open);
      await work();
      isPaused = false;
    },
  };
}
