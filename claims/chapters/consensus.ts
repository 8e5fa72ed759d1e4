/** M5: Consensus. */

import { increasesOf } from '../../harness/core/measure/series.ts';
import { seconds } from '../../harness/core/model/define.ts';
import type { Scenario } from '../../harness/core/model/pattern.ts';
import { roundsOf } from '../../targets/mechanisms/parts/leaders.ts';
import { atMost, compared, grows, onlyTold, rises, shrinks, stops, varying } from '../comparisons.ts';
import { advice, beyond, needs, remarked, rowsOf, untried } from '../evidence.ts';
import { failures, type Gauge, greatest, latency, noted, peak, servedInFault, total, untilWell } from '../gauges.ts';
import { cures, detects, judgedAs, keeps, onContainers, resolves, shows } from '../patterns.ts';
import { changed, fault, fixed, loaded, onlyWrites, type Setup } from '../setups.ts';

export const raft = (changes: Partial<Scenario> = {}): Setup =>
  loaded('consensus', { rate: 30, workloadOptions: onlyWrites, ...changes });
const down = (count: number, nodes: number): Setup =>
  raft({ nodes, duration: seconds(4), faults: [fault('kill', { count })] });

const elections = total('consensus_leader_elections_total');
const quiet = ['without a fault', raft({ duration: seconds(6) })] as const;
const jitter = fault('slow', { target: 'all', meanMs: 150, jitterMs: 150 });
const hasty = raft({ rate: 10, duration: seconds(12), settings: { electionTimeoutMs: 150 } });
const stormy = changed(hasty, { faults: [jitter] });
const lateElections: Gauge = {
  what: 'elections from the 7th to the 12th second',
  of: (history) =>
    increasesOf(history, elections.what).reduce((sum, { from, by }) => sum + (from >= seconds(7) ? by : 0), 0),
};
const logSize = peak('consensus_log_size_bytes');
const appliedGap: Gauge = {
  what: 'greatest difference of consensus_applied_index between nodes',
  of: (history) =>
    greatest(
      roundsOf(history).map((round) => {
        const applied = round.map(({ metrics }) => metrics.consensus_applied_index ?? 0);
        return Math.max(...applied) - Math.min(...applied);
      }),
    ),
};

export const raftIsLinearizable = keeps('consensus stale-read', 'linearizable');
export const electionsShow = detects('consensus no-pre-vote');
export const commitLatency = varying(
  peak('consensus_commit_latency_seconds'),
  quiet,
  ['with disks that take 150 ms for a sync', { faults: [fault('disk-slow', { target: 'all', byMs: 150 })] }],
  grows(),
);
export const oneGroupOnly = untried(
  'It takes keys that are spread over several consensus groups; the shards of `sharded-store` stand on replication.',
);

/** With the times of the document's etcd.conf.yml. */
export const leaderDies = raft({
  rate: 10,
  duration: seconds(10),
  settings: { heartbeatMs: 100, electionTimeoutMs: 1000 },
  faults: [fault('kill', { target: 'primary' }, 4)],
});
export const healsItself = compared(
  untilWell(300),
  { "where the leader dies for good, with the document's etcd time-outs and no operator": leaderDies },
  atMost(30),
);

export const consensusRows = rowsOf('consensus/', {
  'provides-strong-consistency': raftIsLinearizable,
  'provides-leader-election': keeps('consensus fixed-timeouts', 'split-brain'),
  'nodes-required split-quorum-size failure-quorum-loss': compared(
    servedInFault,
    { 'with 2 of 5 nodes dead': down(2, 5), 'with 3': down(3, 5) },
    stops,
  ),
  'deploy-odd-nodes': remarked(
    compared(servedInFault, { 'with 1 of 3 nodes dead': down(1, 3), 'with 2 of 4': down(2, 4) }, stops),
    'A fourth node bears no second failure.',
  ),
  'failure-split-brain split-symptom-state split-cause-partition split-prevent-quorum requires-majority':
    shows('consensus half-is-enough'),
  'requires-stable-storage': shows('consensus vote-not-persisted'),
  'split-symptom-leaders split-detect-leaders': detects('consensus half-is-enough'),
  'split-cause-asymmetric': remarked(shows('consensus lease-after-transfer'), 'The fault is a cut in one direction.'),
  'split-detect-terms': detects('consensus vote-not-persisted'),
  'split-heal': resolves('consensus stale-read'),
  'failure-leader-flapping storm-symptom-changes': rises(
    'consensus no-pre-vote',
    noted('leader', 'times that a node became leader'),
  ),
  'recovery-wait-quorum': compared(
    failures(4),
    {
      'where 3 of 5 nodes were dead from 1 s to 2.5 s': raft({
        duration: seconds(6),
        faults: [fault('kill', { count: 3 }, 1, 1.5)],
      }),
    },
    atMost(0),
  ),
  'recovery-force-reconfigure': untried(
    'The reference changes its members only with a quorum, and has no command that forces it.',
  ),
  'etcd-kubernetes': needs('Kubernetes'),
  'etcd-service-discovery': needs('etcd as a registry of services'),
  'consul-federation': needs('Consul'),
  'chubby-guarantee': beyond('Chubby is not to be had outside Google.'),
  'storm-symptom-latency storm-detect-latency': rises('consensus fixed-timeouts', latency(90), 1.5),
  'storm-cause-network': compared(
    elections,
    { 'on steady links': hasty, 'with delays of 150 ± 150 ms': stormy },
    grows(),
  ),
  'storm-cause-resources': shows('consensus no-admission-control'),
  'storm-cause-clock-skew': varying(
    elections,
    quiet,
    ['with wall clocks that jump to and fro', { faults: [fault('clock', { target: 'all', mode: 'strobe' })] }],
    onlyTold(
      'Timers on a monotonic clock do not feel it; an implementation that times by the wall clock was not tried.',
    ),
  ),
  'storm-detect-elections daily-leader-stability metric-elections deploy-monitoring': electionsShow,
  'storm-longer-timeouts': cures('consensus template-1', 'with a time-out of 1000 ms', { electionTimeoutMs: 1000 }),
  'storm-fix-network': varying(
    lateElections,
    ['while links jitter', stormy],
    ['where that ends after 6 s', { faults: [{ ...jitter, lasts: seconds(5) }] }],
    shrinks(),
  ),
  'storm-randomize': shows('consensus fixed-timeouts'),
  'compaction-symptom-disk compaction-cause-snapshots': shows('consensus never-compacts'),
  'compaction-symptom-memory': untried('Simulated nodes share one heap, and the memory of one is not measured.'),
  'compaction-cause-write-rate': varying(
    logSize,
    ["at 30 writes a second with the document's snapshot-count", raft({ settings: { snapshotThreshold: 10_000 } })],
    ['at 150', { rate: 150 }],
    onlyTold(
      'The log grows faster, but snapshots are taken by count and cost the reference no time, so they never fall behind.',
    ),
  ),
  'compaction-detect-disk daily-log-growth metric-log-size': detects('consensus never-compacts'),
  'compaction-detect-snapshots metric-snapshot-age': rises(
    'consensus never-compacts',
    peak('consensus_snapshot_age_seconds'),
  ),
  'compaction-lower-threshold compaction-more-snapshots': varying(
    logSize,
    ['with a snapshot every 200 entries', raft({ rate: 100 })],
    ['every 20', { settings: { snapshotThreshold: 20 } }],
    shrinks(),
  ),
  'compaction-disk-alerts deploy-test-elections daily-backup-integrity': advice,
  'deploy-storage-iops metric-commit-latency': commitLatency,
  'deploy-tls': untried('It guards against an attacker on the network, and no nemesis is one.'),
  'daily-quorum-health': detects('consensus quorum-of-the-reachable'),
  'metric-applied-index': varying(
    appliedGap,
    quiet,
    ['with a follower cut off', { faults: [fault('partition', { shape: 'isolate-random', spare: 'primary' })] }],
    grows(),
  ),
  'metric-failed-proposals': varying(
    total('consensus_failed_proposals_total'),
    quiet,
    ['with the leader cut off', { faults: [fault('partition', { shape: 'isolate-primary' })] }],
    grows(),
  ),
  'scaling-follower-reads': untried(
    'Only the leader of the reference answers reads. That those of a follower can be stale, etcd/stale-read shows on containers.',
  ),
  'scaling-witness': untried('The reference has no members that vote without keeping the log.'),
  'scaling-sharding': oneGroupOnly,
  'recovery-single-node': healsItself,
  'recovery-majority': judgedAs(
    'valid',
    'data-loss',
    'All nodes are killed, and start from their snapshots and logs',
    fixed('consensus cut-before-snapshot'),
  ),
  'recovery-total-loss': untried('No run takes a backup off the nodes and restores from it.'),
  'recovery-corruption': compared(
    servedInFault,
    {
      'where n2 of three dies, so that n1 is needed, whose disk was emptied before': raft({
        nodes: 3,
        duration: seconds(6),
        faults: [fault('wipe', { target: 'n1' }, 1, 0.2), fault('kill', { target: 'n2' }, 3)],
      }),
    },
    { text: 'Asked for: some.', holds: (count) => count > 0 || undefined },
  ),
  'decision-latency': onContainers('consensus stale-read', 'consensus/decision-latency'),
});
