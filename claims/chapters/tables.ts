/** The tables "Scaling Limits" and "Performance Characteristics". */

import { quantile } from '../../harness/core/measure/series.ts';
import { notesOf } from '../../targets/mechanisms/parts/notes.ts';
import { atMost, compared, grows, onlyTold, ratio } from '../comparisons.ts';
import { beyond, counterexample, type Evidence, rating, remarked, rowsOf, untried } from '../evidence.ts';
import { latency, messagesPerCall, throughput } from '../gauges.ts';
import { keeps, onContainers } from '../patterns.ts';
import { flatOut, loaded, onlyReads, onlyWrites, type Setup } from '../setups.ts';
import { cacheIsFaster, cacheScales } from './cache.ts';
import { oneGroupOnly, raft } from './consensus.ts';
import { noOtherModel, shardsScale } from './partitioning.ts';
import { bottleneck, proxyLatency } from './proxy.ts';
import { replicasScale } from './replication.ts';
import { leaderLimits, moreVoters } from './selection.ts';

const threeAndNine = { 'with 3 nodes': raft({ nodes: 3 }), 'with 9': raft({ nodes: 9 }) };
const coordination = compared(messagesPerCall, threeAndNine, grows(3));
const price = beyond('It says what a bill is made of, which depends on prices.');
const smaller = (tried: string): Evidence =>
  untried(
    `It was tried with ${tried}. A larger simulation would still lack the shared networks and machines that set such a limit.`,
  );
const breakerTime = onContainers('circuit-breaker never-half-opens', 'circuit-breaker/added-latency');
const replicas = (nodes: number): Setup => loaded('replication', { nodes, rate: 50, workloadOptions: onlyWrites });

export const tableRows = [
  rowsOf('tables/limit-', {
    'partitioning-linear': smaller('up to 8 shards (partitioning/throughput-linear)'),
    'partitioning-wall': compared(
      throughput,
      Object.fromEntries(
        [2, 8].map((count) => [
          `with ${count} shards, where calls read or change several of eight rows`,
          loaded('partitioning', {
            nodes: count + 4,
            workload: 'bank',
            workloadOptions: { accounts: 8 },
            ...flatOut(6),
            settings: { requestMs: 5, pool: 100 },
          }),
        ]),
      ),
      onlyTold(
        'Calls for single rows scale fourfold. But these also contend for the same rows, and the two causes were not told apart.',
      ),
    ),
    'partitioning-workaround': noOtherModel,
    'replication-linear': replicasScale,
    'replication-wall': untried(
      'Shipping and applying the log cost the reference no time, so its lag does not grow with the replicas.',
    ),
    'replication-workaround': keeps('replication lag-ignored', 'sessions'),
    'consensus-linear': compared(throughput, moreVoters, {
      ...ratio(2.4, 3.6),
      text: 'Asked for: about three times as much. Nine nodes work, but the column is headed “Linear Scale Limit”.',
    }),
    'consensus-wall': compared(
      messagesPerCall,
      threeAndNine,
      onlyTold(
        'Traffic grows with the nodes. Whether the network is the first limit, a simulator in which messages cost no work cannot tell.',
      ),
    ),
    'consensus-workaround': oneGroupOnly,
    'cache-linear': smaller('up to 4 cache nodes (cache/scaling-horizontal)'),
    'cache-wall': price,
    'cache-workaround': untried(
      'It takes tiers whose memory differs in price; those of the reference differ in their lifetimes.',
    ),
    'proxy-linear': smaller('up to 3 proxies (proxy/scaling-horizontal)'),
    'proxy-wall proxy-workaround': beyond('It is about how hard a configuration is for people to keep.'),
    'stream-linear stream-wall stream-workaround': untried(
      'The reference has one partition, and its state costs neither time nor memory in the simulator.',
    ),
  }),
  rowsOf('tables/impact-', {
    'partitioning-latency': compared(
      latency(50),
      {
        'for a read at a single node': loaded('replication', { nodes: 1, workloadOptions: onlyReads }),
        "through the router of the document's diagram, which is one more round trip": loaded('partitioning', {
          workloadOptions: onlyReads,
          settings: { requestMs: 0 },
        }),
      },
      ratio(0, 1.1),
    ),
    'partitioning-throughput': shardsScale,
    'partitioning-complexity replication-complexity consensus-complexity cache-complexity proxy-complexity circuit-breaker-complexity stream-complexity':
      rating,
    'partitioning-cost cache-cost proxy-cost stream-cost circuit-breaker-cost': price,
    'replication-latency': onContainers('replication asynchronous', 'replication/latency-same-dc'),
    'replication-throughput': replicasScale,
    'replication-cost': compared(
      messagesPerCall,
      { 'with 2 replicas beside the primary': replicas(3), 'with 8': replicas(9) },
      ratio(3.2, 4.8),
    ),
    'consensus-latency': onContainers('consensus stale-read', 'consensus/decision-latency'),
    'consensus-throughput': leaderLimits,
    'consensus-cost': coordination,
    'cache-latency': cacheIsFaster,
    'cache-throughput': cacheScales,
    'proxy-latency': proxyLatency,
    'proxy-throughput': remarked(
      counterexample(bottleneck),
      'It has no impact only while it is faster than its backends together.',
    ),
    'circuit-breaker-latency': breakerTime,
    'circuit-breaker-throughput': untried(
      'Handlers take no time in the simulator, and no run on containers drives a breaker to its limit.',
    ),
    'stream-latency': compared(
      {
        what: 'median ms from the end of a window to its result',
        of: (history) =>
          quantile(
            notesOf<{ end: number }>(history, 'first result').map(({ at, end }) => at / 1e6 - end),
            0.5,
          ) ?? Number.NaN,
      },
      { 'where events may come 200 ms late': loaded('stream', { workload: 'measurements' }) },
      atMost(1000),
    ),
    'stream-throughput': untried(
      'It takes a real stream processor under a load of that size; simulated time says nothing about it.',
    ),
  }),
].flat();
