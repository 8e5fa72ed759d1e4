/** The generated history of a store with snapshots. */

import { milliseconds } from '#harness/core/model/define';
import type { Invocation } from '#harness/core/model/types';
import { turnsOn } from '../../search/draws.ts';
import { onEach, survivedCrashes } from '../../search/faults.ts';
import { runSearch } from '../../search/search.ts';
import { hooksByName, randomHook } from '../parts/hooks.ts';
import { killingEachTier } from '../parts/pipeline.ts';
import { fundsOf } from './funds.ts';
import type { Transfer } from './options.ts';
import { payees } from './rules/comparisons.ts';
import { randomTransfer, read, scenario } from './scenarios/bank.ts';
import { restoreAfterTransfers } from './scenarios/scripts.ts';

const readShare = 0.1;
/** The other accounts rest for long enough that a compaction has to move them. */
const hot = { accounts: 3, share: 0.9 };

export const generated = scenario({
  name: 'generated',
  about:
    'Thousands of transfers and reads, mostly with hot accounts. Snapshots and the crashes that the state survives come at random, and a restore at the end.',
  nemeses: (promises) => [...survivedCrashes(promises), 'crash-point'],
  takes: [0, 0],
  async steps(bank) {
    const { random, promises, clientNodes } = bank;
    // The opening burst is the only long time without a restart, so it always has them.
    let hasHotAccounts = true;
    const funds = fundsOf(bank.soFar());
    function next(): Invocation {
      const payers = funds.payers();
      if (payers.length === 0 || random.chance(readShare)) return read;
      const isHot = hasHotAccounts && random.chance(hot.share);
      const transfer = isHot
        ? randomTransfer(random, payers.slice(0, hot.accounts), payees.slice(0, hot.accounts))
        : randomTransfer(random, payers);
      funds.spend(transfer.input as Transfer);
      return transfer;
    }
    const proof = await runSearch(bank, {
      operate: () => bank.send({ ...next(), node: random.pick(clientNodes) }),
      isExhausted: () => funds.payers().length === 0,
      rate: 100,
      faults: [
        ...onEach(bank, survivedCrashes(promises), ['all']),
        // Nodes that go back to their snapshot alone would no longer fit the others.
        ...(promises.loses === 'nothing' ? killingEachTier(bank) : []),
      ],
      hooks: randomHook(bank, 'snapshot'),
      reactsWithin: milliseconds(300),
      crashes: {
        targets: () => ['all'],
        nemeses: () => survivedCrashes(promises),
        hooksAt: (target) => hooksByName(bank, ['snapshot'], clientNodes, target),
      },
      async verify() {
        await bank.readBack();
        await bank.fill(1);
        hasHotAccounts = turnsOn(random);
      },
    });
    if (!bank.has('restore')) return proof;
    // Nothing is promised about a restore during transfers or crashes.
    await bank.save();
    await restoreAfterTransfers(bank);
    return `${proof}; then a restore`;
  },
});
