/** `partitioning/gossip-storm`: news of members that costs more messages the more there are, just when some of them fail. */

import { crashes } from '../../../../checkers/availability/crashes.ts';
import { breaches } from '../../../../checkers/lib/breaches.ts';
import { inCalm } from '../../../../checkers/lib/calm.ts';
import { increasesOf } from '../../../../harness/core/measure/series.ts';
import { onlyAsPlanned } from '../../../../harness/core/model/as-planned.ts';
import { defineFlaw, definePattern, milliseconds, seconds } from '../../../../harness/core/model/define.ts';
import type { Scenario } from '../../../../harness/core/model/target.ts';
import { usual, within } from '../../parts/scenario.ts';
import { helpers } from '../gossip.ts';

const gossipEveryMs = 200;

/** A probe and its answer, and the same through each helper. */
const messagesPerProbe = 2 + 4 * helpers;

const boundedTraffic = breaches({
  ...{ name: 'gossip-traffic', anomaly: 'gossip-storm', what: 'seconds' },
  cases(history) {
    const { length } = history.header.nodes;
    // Probes that began just before the second, or before the look with which it begins, count into it.
    const most = length * messagesPerProbe * (1000 / gossipEveryMs + 2);
    const increases = increasesOf(history, 'gossip_messages_total');
    return Array.from({ length: Math.ceil(history.endedAt / seconds(0.5)) }, (_, place) => {
      const at = seconds(place / 2);
      const sent = increases.reduce((sum, { from, to, by }) => sum + (from >= at && to <= at + seconds(1) ? by : 0), 0);
      const breach = `${length} nodes sent ${sent} messages about who is alive within one second; their probes need ${most} at most.`;
      return { at: Math.min(at + seconds(1), history.endedAt), breach: sent > most ? breach : undefined };
    });
  },
});

/** Probes go to whom chance says, and so does news: after this long most nodes have it. */
const spreadMs = 2500;

/** Nodes hold as many for dead as are. */
const knowsTheDead = inCalm(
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
        const held = metrics.gossip_members_dead;
        return [
          {
            from: at,
            to: at,
            trouble: held === dead ? undefined : `${node} held ${held} nodes for dead, and ${dead} were`,
          },
        ];
      }),
  },
);

const shardsDie: Scenario = {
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
  checkers: [crashes(), onlyAsPlanned(boundedTraffic), knowsTheDead],
};

export const gossipStorm = definePattern({
  id: 'partitioning/gossip-storm',
  title: 'Gossip storm',
  card: {
    section: "M1: Partitioning (P1), Uber's Ringpop; the document has no failure pattern of this name",
    symptoms: 'gossip storm caused 15min degradation at 10M req/s',
    prevention: 'Added gossip rate limiting, batching updates',
  },
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'tells-everybody',
      about:
        'whoever learns of a change tells all others all that it knows: messages grow with the square of the nodes',
      switches: { batchesGossip: false },
      expect: ['gossip-storm'],
      scenario: shardsDie,
      // As few containers as a storm takes.
      inDocker: { nodes: 16 },
    }),
  ],
});
