/** `partitioning/cross-shard-query`: queries that see half of a transfer, and queries that wait for the slowest shard. */
import { unlessTooBusy } from '../../../../checkers/availability/busy-machine.ts';
import { crashes } from '../../../../checkers/availability/crashes.ts';
import { onlyAsPlanned } from '../../../../harness/core/model/as-planned.ts';
import { defineFlaw, definePattern, seconds } from '../../../../harness/core/model/define.ts';
import type { Scenario } from '../../../../harness/core/model/target.ts';
import { often, usual } from '../../parts/scenario.ts';
import { promptQueries } from '../checkers/prompt-queries.ts';
import { gatheredByMs, gathering, promptQueryMs, scatterGather } from '../document.ts';
import { recovery, resizing } from './scenario.ts';
import { lateTransfers } from './step-by-step.ts';

export const accounts = [0, 1, 2, 3, 4, 5, 6, 7];
/** Money moves between accounts that are spread over all shards, and queries ask for all of them. */
const bank: Scenario = {
  ...usual,
  workload: 'bank',
  workloadOptions: { accounts: accounts.length },
  rate: 80,
  // A query waits for an answer to each of its keys.
  settings: { pool: 64 },
  faults: [],
  checkers: [crashes()],
};

export const crossShard = definePattern({
  id: 'partitioning/cross-shard-query',
  title: 'Cross-Shard Queries',
  card: {
    section: 'M1: Partitioning (P1), Common Failure Patterns, 3',
    symptoms: 'High latency for queries spanning multiple partitions',
    causes: 'Poor data modeling, lack of denormalization',
    detection: 'Query analysis showing scatter-gather patterns',
    resolution:
      'Denormalize data for common access patterns; Implement read replicas with different partitioning; Use materialized views',
    ...recovery,
  },
  resolution: gathering,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'each-shard-as-it-is',
      about:
        'a query over several shards gets from each what is there when it is asked, and so sees half of a transfer',
      switches: { consistentCut: false },
      expect: ['wrong-total'],
      scenario: bank,
    }),
    defineFlaw({
      name: 'scattered-keys',
      about:
        'keys that are always asked for together lie wherever their hashes put them, so each query waits for the slowest shard',
      switches: { gathersKeys: false },
      expect: ['slowed-by-one-shard'],
      scenario: {
        ...bank,
        workloadOptions: { ...bank.workloadOptions, readShare: 0.9 },
        concurrency: 10,
        rate: 25,
        settings: { ...bank.settings, slowQueryMs: promptQueryMs },
        // Not the shard of the first account, where they are gathered.
        faults: [{ nemesis: 'slow', options: { target: 's3', meanMs: 150, jitterMs: 10 }, lasts: seconds(60) }],
        checkers: [
          crashes(),
          onlyAsPlanned(unlessTooBusy(promptQueries({ withinMs: promptQueryMs, fromMs: gatheredByMs }))),
        ],
      },
      signal: scatterGather,
    }),
  ],
  controls: [
    lateTransfers,
    {
      name: 'transfers-under-faults',
      about: 'money moves between shards that die, lose power and are cut off, while accounts move from shard to shard',
      scenario: {
        ...bank,
        duration: seconds(7),
        settle: seconds(2),
        settings: { ...bank.settings, ...resizing },
        faults: [often('kill'), often('power'), often('partition', { shape: 'random' }), often('slow', { meanMs: 50 })],
      },
    },
  ],
});
