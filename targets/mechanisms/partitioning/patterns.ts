/** The `partitioning` target and its failure patterns. */

import { unlessTooBusy } from '#checkers/availability/busy-machine';
import { crashes } from '#checkers/availability/crashes';
import { served } from '#checkers/availability/served';
import { balance } from '#checkers/coordination/balance';
import { movement } from '#checkers/coordination/movement';
import { deadline } from '#checkers/traffic/deadline';
import { onlyAsPlanned } from '#harness/core/model/as-planned';
import { seconds } from '#harness/core/model/define';
import type { Scenario } from '#harness/core/model/target';
import type { NodeId } from '#harness/core/model/types';
import { accountName, initialBalance } from '#workloads/bank';
import { cards } from '#workloads/contracts/partitioning/cards';
import { defineFlaw, definePattern, defineTarget } from '../../catalogue/define.ts';
import { workInMetric } from '../parts/background-work.ts';
import { often, usual, within } from '../parts/scenario.ts';
import { concurrentMovesAlert, isolateHotSlot, overloadedShard, throttle } from './alerts.ts';
import { bystanders } from './checkers/bystanders.ts';
import { isolatedFailure } from './checkers/isolated-failure.ts';
import { reachable } from './checkers/reachable.ts';
import { mappings } from './claims.ts';
import { bankClient, registerClient } from './client.ts';
import { partitioningNode } from './partitioning.ts';
import { accounts, crossShard } from './patterns/cross-shard-query.ts';
import { gossipStorm } from './patterns/gossip-storm.ts';
import { moveControls } from './patterns/late-deliveries.ts';
import { lateMoves } from './patterns/protocol-controls.ts';
import { resizing } from './patterns/scenario.ts';
import { reference } from './settings.ts';

/** Enough keys for every shard to hold some. */
const manyKeys: Scenario = {
  ...usual,
  workload: 'register',
  workloadOptions: { keys: 40 },
  concurrency: 20,
  rate: 300,
  faults: [],
  checkers: [crashes(), reachable],
};

const lostOwnership = definePattern({
  ...cards.lostOwnership,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'serves-while-it-gives',
      about: 'a shard keeps serving a slot while copying it, so writes during the copy are lost',
      switches: { releasesFirst: false },
      expect: ['nonlinearizable', 'stale-read'],
      scenario: { ...manyKeys, settings: resizing, checkers: [crashes(), served({ medianMs: 60 })] },
    }),
  ],
  controls: [
    lateMoves,
    ...moveControls,
    {
      name: 'moves-under-faults',
      about:
        'slots move and ranges split and merge while shards, routers and the placement service crash, lose power and are partitioned',
      scenario: {
        ...manyKeys,
        settle: seconds(1),
        settings: resizing,
        varied: { settings: { mapping: ['ring', 'range'], slots: [64, 45] } },
        faults: [often('kill'), often('power'), often('partition', { shape: 'random' }), often('slow', { meanMs: 50 })],
      },
    },
  ],
});

const storm = definePattern({
  ...cards.rebalancingStorm,
  resolution: throttle,
  claims: mappings,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'all-at-once',
      about: 'when a shard joins, all affected slots move at the same time',
      switches: { concurrentMoves: 64 },
      expect: ['late-answer'],
      scenario: {
        ...manyKeys,
        settings: resizing,
        checkers: [crashes(), unlessTooBusy(deadline({ withinMs: 200, slackMs: 50 }))],
      },
      signal: concurrentMovesAlert,
    }),
    defineFlaw({
      name: 'shard-mapper',
      about: "the specification's `ShardMapper` assigns slots by modulo, so adding a shard moves almost all of them",
      switches: { mapping: 'modulo' },
      expect: ['moves-too-much'],
      scenario: {
        ...manyKeys,
        duration: seconds(8),
        settings: { resizeEveryMs: 3500, moveEveryMs: 40 },
        checkers: [crashes(), onlyAsPlanned(movement({ slots: reference.slots, atMost: 0.45 }))],
      },
    }),
  ],
});

const hotPartition = definePattern({
  ...cards.hotPartition,
  resolution: isolateHotSlot,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'shares-its-shard',
      about: 'a hot slot stays on its shard and slows down the other slots there',
      switches: { isolatesHotSlots: false },
      expect: ['slowed-by-celebrity'],
      scenario: {
        ...manyKeys,
        workloadOptions: { keys: 40, distribution: 'hot', hotShare: 0.55 },
        settings: { requestMs: 4, copyMs: 8 },
        concurrency: 80,
        rate: 420,
        duration: seconds(9),
        checkers: [crashes(), bystanders({ withinMs: 150, fromMs: 5000, atLeast: 0.98 })],
      },
      // Half the load on shards that are half as fast. Each move queues at the hot shard, so run several concurrently.
      inDocker: {
        rate: 210,
        duration: seconds(10),
        settings: { requestMs: 8, copyMs: 8, concurrentMoves: 4, moveEveryMs: 200 },
        checkers: [crashes(), unlessTooBusy(bystanders({ withinMs: 250, fromMs: 6500, atLeast: 0.98 }))],
      },
      signal: overloadedShard,
    }),
    defineFlaw({
      name: 'one-place-each',
      about: 'each shard has one point on the ring and no virtual nodes, so one shard gets most of the keys',
      switches: { virtualNodes: 1 },
      expect: ['unbalanced'],
      scenario: {
        ...manyKeys,
        rate: 100,
        duration: seconds(1),
        // A small number of slots is uneven on any ring, especially with many shards.
        settings: { slots: 1024 },
        checkers: [crashes(), onlyAsPlanned(balance({ gauge: 'partition_slots', atMost: 1.5 }))],
      },
    }),
  ],
});

const unavailable = definePattern({
  ...cards.partitionUnavailable,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'one-pool-for-all',
      about: 'all shards share one request pool, so requests to a dead shard fill it and block the rest',
      switches: { poolPerShard: false },
      expect: ['spread-failure'],
      scenario: {
        ...manyKeys,
        concurrency: 120,
        rate: 500,
        faults: [
          {
            nemesis: 'kill',
            options: { target: 's1' },
            first: within(500, 1000),
            lasts: within(1500, 2500),
            times: 1,
          },
        ],
        checkers: [crashes(), reachable, isolatedFailure({ atLeast: 0.4 })],
      },
    }),
  ],
});

export const partitioning = defineTarget({
  name: 'partitioning',
  kind: 'mechanism',
  faultModel: { excludes: [] },
  label: 'P1',
  worlds: ['sim', 'docker'],
  /** One placement service, two routers, and shards on the remaining nodes: `m1 r1 r2 s1 s2 …`. */
  roles(count) {
    const roles: Record<NodeId, string> = { m1: 'placement', r1: 'router', r2: 'router' };
    for (let index = 1; index <= Math.max(2, count - 3); index++) roles[`s${index}`] = 'shard';
    return roles;
  },
  defaultNodes: 7,
  clientRole: 'router',
  reference,
  node: partitioningNode,
  backgroundWork: [
    workInMetric('failure detection', 'gossip_probes_total'),
    workInMetric('load reporting', 'partition_reports_total'),
  ],
  clients: { register: registerClient, bank: bankClient(accounts.map(accountName), initialBalance) },
  checkers: { bystanders, 'isolated-failure': isolatedFailure },
  patterns: [lostOwnership, hotPartition, storm, crossShard, unavailable, gossipStorm],
});
