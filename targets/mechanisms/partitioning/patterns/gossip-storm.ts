/** `partitioning/gossip-storm`: membership traffic that grows quadratically with the cluster size when nodes fail. */

import { unlessTooBusy } from '#checkers/availability/busy-machine';
import { crashes } from '#checkers/availability/crashes';
import { breaches } from '#checkers/lib/breaches';
import { faultFreeChecker } from '#checkers/lib/fault-free';
import { increasesOf } from '#harness/core/measure/series';
import { onlyAsPlanned } from '#harness/core/model/as-planned';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { Scenario } from '#harness/core/model/target';
import { defineFlaw, definePattern } from '#targets/catalogue/define';
import { cards } from '#workloads/contracts/partitioning/cards';
import { usual, within } from '../../parts/scenario.ts';
import { failsFast, spreadMs, suspectedFirst } from '../checkers/failure-detection.ts';
import { reachable } from '../checkers/reachable.ts';
import { indirectProbes } from '../gossip.ts';

const gossipEveryMs = 200;

/** A probe and its acknowledgement, plus both relayed through each helper. */
const messagesPerProbe = 2 + 4 * indirectProbes;

const boundedTraffic = breaches({
  name: 'gossip-traffic',
  anomaly: 'gossip-storm',
  what: 'seconds',
  cases(history) {
    const { length } = history.header.nodes;
    // Allow two extra periods for probes that started just before the window or before its first observation.
    const limit = length * messagesPerProbe * (1000 / gossipEveryMs + 2);
    const increases = increasesOf(history, 'gossip_messages_total');
    return Array.from({ length: Math.ceil(history.endedAt / seconds(0.5)) }, (_, index) => {
      const at = seconds(index / 2);
      const sent = increases.reduce((sum, { from, to, by }) => sum + (from >= at && to <= at + seconds(1) ? by : 0), 0);
      const breach = `Gossip storm: ${length} nodes sent ${sent} membership messages in one second (limit: ${limit}).`;
      return { at: Math.min(at + seconds(1), history.endedAt), breach: sent > limit ? breach : undefined };
    });
  },
});

/** Checks that each node's count of dead members matches the number of killed nodes. */
const accurateMembership = faultFreeChecker(
  'members',
  { despite: ['kill'] },
  {
    anomaly: 'wrong-members',
    tolerated: 0.5,
    samples: ({ observations, faults, endedAt }) =>
      observations.flatMap(({ at, node, metrics }) => {
        const changes = faults.flatMap(({ from, until = endedAt }) => [from, until]);
        if (changes.some((change) => change <= at && at < change + milliseconds(spreadMs))) return [];
        const dead = faults.find(({ from, until = endedAt }) => from <= at && at < until)?.nodes.length ?? 0;
        const reported = metrics.gossip_members_dead;
        return [
          {
            from: at,
            to: at,
            problem: reported === dead ? undefined : `${node} considered ${reported} nodes dead (actual: ${dead})`,
          },
        ];
      }),
  },
);

const shardCrashes: Scenario = {
  ...usual,
  nodes: 20,
  workload: 'register',
  workloadOptions: { keys: 12 },
  concurrency: 20,
  rate: 20,
  duration: seconds(6),
  settle: seconds(5),
  settings: { gossipEveryMs, virtualNodes: 16 },
  faults: [{ nemesis: 'kill', options: { role: 'shard', count: 6 }, first: within(800, 1000), lasts: seconds(5) }],
  checkers: [
    crashes(),
    // Late observations put the messages of several seconds into one.
    onlyAsPlanned(unlessTooBusy(boundedTraffic, 2 * gossipEveryMs)),
    accurateMembership,
    suspectedFirst,
    failsFast,
    reachable,
  ],
};

export const gossipStorm = definePattern({
  ...cards.gossipStorm,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'tells-everybody',
      about:
        'a node broadcasts its full member list on every change, so traffic grows quadratically with the cluster size',
      switches: { batchesGossip: false },
      expect: ['gossip-storm'],
      scenario: shardCrashes,
      // The smallest cluster that shows the storm.
      inDocker: { nodes: 16 },
    }),
  ],
  controls: [
    {
      name: 'rejoins',
      about:
        'a shard is partitioned until it and the others consider each other dead; after the heal it must serve again',
      scenario: {
        ...usual,
        nodes: 6,
        workload: 'register',
        workloadOptions: { keys: 6 },
        concurrency: 60,
        rate: 50,
        duration: seconds(2.5),
        settle: seconds(1.5),
        settings: { gossipEveryMs: 120, virtualNodes: 16 },
        faults: [
          {
            nemesis: 'partition',
            options: { shape: 'isolate-random', node: 's1' },
            first: within(300, 400),
            lasts: seconds(2),
          },
        ],
        checkers: [crashes(), suspectedFirst, reachable],
      },
    },
  ],
});
