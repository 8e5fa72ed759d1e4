/** `partitioning/cross-shard-query`: queries that see half of a transfer or wait for the slowest shard. */
import { unlessTooBusy } from '#checkers/availability/busy-machine';
import { crashes } from '#checkers/availability/crashes';
import { onlyAsPlanned } from '#harness/core/model/as-planned';
import { seconds } from '#harness/core/model/define';
import type { Scenario } from '#harness/core/model/target';
import { defineFlaw, definePattern } from '#targets/catalogue/define';
import { cards } from '#workloads/contracts/partitioning/cards';
import { often, usual } from '../../parts/scenario.ts';
import { colocatedByMs, colocateKeys, queryLimitMs, scatterGather } from '../alerts.ts';
import { balances } from '../checkers/balances.ts';
import { promptQueries } from '../checkers/prompt-queries.ts';
import { reachable } from '../checkers/reachable.ts';
import { lostReplies } from './late-deliveries.ts';
import { lateTransfers } from './protocol-controls.ts';
import { resizing } from './scenario.ts';

export const accounts = [0, 1, 2, 3, 4, 5, 6, 7];
/** Transfers between accounts on all shards, and queries that read every account. */
const bank: Scenario = {
  ...usual,
  workload: 'bank',
  workloadOptions: { accounts: accounts.length, selfTransfers: true },
  rate: 80,
  // A query uses one pool entry per key.
  settings: { pool: 64 },
  faults: [],
  checkers: [crashes(), balances, reachable],
};

export const crossShard = definePattern({
  ...cards.crossShardQuery,
  resolution: colocateKeys,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'each-shard-as-it-is',
      about: 'a cross-shard query reads each shard at a different time, so it can see half of a transfer',
      switches: { consistentCut: false },
      expect: ['wrong-total'],
      scenario: bank,
    }),
    defineFlaw({
      name: 'scattered-keys',
      about:
        'keys that are always queried together are scattered by their hashes, so every query waits for the slowest shard',
      switches: { gathersKeys: false },
      expect: ['slowed-by-one-shard'],
      scenario: {
        ...bank,
        workloadOptions: { ...bank.workloadOptions, readShare: 0.9 },
        concurrency: 10,
        rate: 25,
        settings: { ...bank.settings, slowQueryMs: queryLimitMs },
        // Slow down a shard other than the first account's, which is where the keys are colocated.
        faults: [{ nemesis: 'slow', options: { target: 's3', meanMs: 150, jitterMs: 10 }, lasts: seconds(60) }],
        checkers: [
          crashes(),
          onlyAsPlanned(unlessTooBusy(promptQueries({ withinMs: queryLimitMs, fromMs: colocatedByMs }))),
        ],
      },
      signal: scatterGather,
    }),
  ],
  controls: [
    lateTransfers,
    lostReplies,
    {
      name: 'transfers-under-faults',
      about: 'transfers run while accounts move between shards and nodes crash, lose power and are partitioned',
      scenario: {
        ...bank,
        settle: seconds(2),
        settings: { ...bank.settings, ...resizing },
        faults: [often('kill'), often('power'), often('partition', { shape: 'random' }), often('slow', { meanMs: 50 })],
      },
    },
  ],
});
