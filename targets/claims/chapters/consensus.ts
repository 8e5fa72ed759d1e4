/** M5: Consensus. */

import { sumBy } from 'es-toolkit';
import { increasesOf } from '#harness/core/measure/series';
import { seconds } from '#harness/core/model/define';
import type { Scenario } from '#harness/core/model/pattern';
import { atMost, compared, grows, type Rule, rises, shrinks, stops, swept, varying } from '../comparisons.ts';
import { advice, byDefinition, type Evidence, illustrated, needs, notTried, outOfReach, rowsOf } from '../evidence.ts';
import { failures, type Gauge, latency, noteCount, peak, successesDuringFault, total } from '../gauges.ts';
import { checked, cures, detects, keeps, onContainers, resolves, shows } from '../patterns.ts';
import { changed, fault, fixed, loaded, onlyWrites, type Setup } from '../setups.ts';

export const raft = (changes: Partial<Scenario> = {}): Setup =>
  loaded('consensus', { rate: 30, workloadOptions: onlyWrites, ...changes });
const withNodesDown = (count: number, nodes: number): Setup =>
  raft({ nodes, duration: seconds(4), faults: [fault('kill', { count })] });

const elections = total('consensus_leader_elections_total');
const jitter = fault('slow', { target: 'all', meanMs: 150, jitterMs: 150 });
const shortTimeouts = raft({ rate: 10, duration: seconds(12), settings: { electionTimeoutMs: 150 } });
const jittery = changed(shortTimeouts, { faults: [jitter] });
const lateElections: Gauge = {
  what: 'elections from 7 s to 12 s',
  of: (history) => sumBy(increasesOf(history, elections.what), ({ from, by }) => (from >= seconds(7) ? by : 0)),
};
const anySuccess: Rule = { expected: 'at least one', holds: (count) => count > 0 || undefined };
const snapshotsDisabled = (evidence: Evidence): Evidence =>
  illustrated(evidence, 'The flaw disables snapshots, so the log can only grow and its last snapshot only age.');

export const singleGroupOnly = notTried(
  'This requires keys spread over several consensus groups. The shards of `sharded-store` use replication instead.',
);

export const consensusRows = rowsOf('consensus/', {
  'provides-strong-consistency': keeps('consensus stale-read', 'linearizable'),
  'provides-leader-election': keeps('consensus fixed-timeouts', 'split-brain'),
  'nodes-required split-quorum-size failure-quorum-loss': swept(
    successesDuringFault,
    'with a bare majority up → with one node fewer',
    { nodes: [3, 4, 5, 7] },
    ({ nodes }) => [withNodesDown(Math.ceil(nodes / 2) - 1, nodes), withNodesDown(Math.ceil(nodes / 2), nodes)],
    stops,
  ),
  'failure-split-brain split-symptom-state split-cause-partition split-prevent-quorum requires-majority':
    shows('consensus half-is-enough'),
  'requires-stable-storage': shows('consensus vote-not-persisted'),
  'split-symptom-leaders': byDefinition(detects('consensus half-is-enough')),
  'split-detect-leaders': detects('consensus half-is-enough'),
  'split-cause-asymmetric': notTried(
    'This requires a split brain that occurs under a one-way partition but not under a symmetric one. No flaw isolates that cause.',
  ),
  'split-detect-terms': detects('consensus vote-not-persisted'),
  'split-heal': resolves('consensus stale-read'),
  'failure-leader-flapping storm-symptom-changes': rises(
    'consensus no-pre-vote',
    noteCount('leader', 'leader changes'),
  ),
  'recovery-wait-quorum': compared(
    failures(4),
    {
      'when 3 of 5 nodes were down from 1 s to 2.5 s': raft({
        duration: seconds(6),
        faults: [fault('kill', { count: 3 }, 1, 1.5)],
      }),
    },
    atMost(0),
  ),
  'recovery-force-reconfigure': notTried('Our implementation cannot force a membership change without a quorum.'),
  'etcd-kubernetes': needs('Kubernetes'),
  'etcd-service-discovery': needs('etcd as a service registry'),
  'consul-federation': needs('Consul'),
  'chubby-guarantee': outOfReach('Chubby is not available outside Google.'),
  'storm-symptom-latency storm-detect-latency': rises('consensus fixed-timeouts', latency(90), 1.5),
  'storm-cause-network': compared(
    elections,
    { 'on a stable network': shortTimeouts, 'with delays of 150 ± 150 ms': jittery },
    grows(),
  ),
  'storm-cause-resources': shows('consensus no-admission-control'),
  'storm-cause-clock-skew': notTried(
    'This requires election timers on the wall clock. Ours use a monotonic clock, which skew does not affect.',
  ),
  'storm-detect-elections': byDefinition(detects('consensus no-pre-vote')),
  'storm-longer-timeouts': cures('consensus template-1', 'with a timeout of 1,000 ms', { electionTimeoutMs: 1000 }),
  'storm-fix-network': varying(
    lateElections,
    ['with continuing jitter', jittery],
    ['when the jitter ends at 6 s', { faults: [{ ...jitter, lasts: seconds(5) }] }],
    shrinks(),
  ),
  'storm-randomize': shows('consensus fixed-timeouts'),
  'compaction-symptom-disk compaction-cause-snapshots': snapshotsDisabled(shows('consensus never-compacts')),
  'compaction-symptom-memory': notTried('Simulated nodes share one heap, so the memory of a node is not measured.'),
  'compaction-cause-write-rate': notTried('Our snapshots take no simulated time, so they keep up with any write rate.'),
  'compaction-detect-disk': snapshotsDisabled(detects('consensus never-compacts')),
  'compaction-detect-snapshots': snapshotsDisabled(
    rises('consensus never-compacts', peak('consensus_snapshot_age_seconds')),
  ),
  'compaction-lower-threshold compaction-more-snapshots': illustrated(
    varying(
      peak('consensus_log_size_bytes'),
      ['with a snapshot every 200 entries', raft({ rate: 100 })],
      ['with one every 20 entries', { settings: { snapshotThreshold: 20 } }],
      shrinks(),
    ),
    'The threshold sets the length of the log, and our snapshots cost nothing.',
  ),
  'compaction-disk-alerts': advice,
  'scaling-follower-reads': notTried(
    'Only our leader answers reads. The pattern etcd/stale-read shows on containers that follower reads can be stale.',
  ),
  'scaling-witness': notTried('Our implementation has no members that vote without storing the log.'),
  'scaling-sharding': singleGroupOnly,
  'recovery-single-node': compared(
    failures(4),
    {
      'when the leader is killed at 2 s and no operator acts': raft({
        duration: seconds(6),
        faults: [fault('kill', { target: 'primary' }, 2)],
      }),
    },
    atMost(0),
  ),
  'recovery-majority': checked(
    'valid',
    'data-loss',
    'All nodes are killed and restart from their snapshots and logs',
    fixed('consensus cut-before-snapshot'),
  ),
  'recovery-total-loss': notTried('No run takes a backup and restores from it.'),
  'recovery-corruption': compared(
    successesDuringFault,
    {
      "when n1's disk is wiped and n2 is then killed, so that the quorum of three needs n1": raft({
        nodes: 3,
        duration: seconds(6),
        faults: [fault('wipe', { target: 'n1' }, 1, 0.2), fault('kill', { target: 'n2' }, 3)],
      }),
    },
    anySuccess,
  ),
  'decision-latency': onContainers('consensus stale-read', 'consensus/decision-latency'),
});
