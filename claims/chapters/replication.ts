/** M2: Replication. */

import { seconds } from '../../harness/core/model/define.ts';
import { compared, grows, ratio, varying } from '../comparisons.ts';
import { advice, beyond, needs, remarked, rowsOf, untried } from '../evidence.ts';
import { peak, servedInFault, throughput } from '../gauges.ts';
import { cures, detects, judgedAs, resolves, shows } from '../patterns.ts';
import { changed, costing, fault, flatOut, flawed, loaded, onlyReads, onlyWrites, type Setup } from '../setups.ts';
import { shardsScale } from './partitioning.ts';

const readers = (nodes: number): Setup =>
  costing(25, loaded('replication', { nodes, ...flatOut(2 * nodes), workloadOptions: onlyReads }));
export const replicasScale = compared(
  throughput,
  { 'with one node at 25 ms a read, and no writes': readers(1), 'with ten': readers(10) },
  ratio(8, 12),
);

export const primaryDies = loaded('replication', {
  workloadOptions: onlyWrites,
  rate: 50,
  duration: seconds(4),
  faults: [fault('kill', { target: 'primary' }, 1.5)],
});
export const redundancy = compared(
  servedInFault,
  { 'where a single node dies': changed(primaryDies, { nodes: 1 }), 'where the primary of three does': primaryDies },
  grows(),
);

const lag = peak('replication_lag_seconds');
const lagging = [
  'without a fault',
  loaded('replication', {
    workloadOptions: { casShare: 0 },
    settings: { mode: 'async', lagAware: false, leaseMs: 500 },
    duration: seconds(4),
  }),
] as const;
export const lagShows = detects('replication lag-ignored');
export const asyncLoses = shows('replication asynchronous');
const noApplyCost = untried('A replica of the reference applies a write in no time, whatever its size.');

export const replicationRows = rowsOf('replication/', {
  'provides-high-availability recovery-leader-election': redundancy,
  'provides-read-scaling reads-from-secondaries': replicasScale,
  'consistency-configurable': asyncLoses,
  'failure-split-brain split-brain-symptom split-brain-cause-partition': shows('replication not-fenced'),
  'split-brain-cause-failover split-brain-prevent-consensus': remarked(
    shows('replication failover-by-timeout'),
    'The reference also has a primary step down that hears no majority; without that an election is not enough (not-fenced).',
  ),
  'split-brain-detect-writable': detects('replication not-fenced'),
  'split-brain-detect-conflicts': judgedAs(
    'invalid',
    'linearizable',
    'Clients that read and write at both primaries of a split brain',
    changed(flawed('replication not-fenced'), {
      workload: 'register',
      workloadOptions: { casShare: 0 },
      concurrency: 12,
      settings: { mode: 'sync' },
    }),
  ),
  'split-brain-prevent-monitoring': untried(
    'The document does not say what a monitor would do about a partition, and none was built.',
  ),
  'split-brain-manual': resolves('replication not-fenced'),
  'mysql-async-binlog mysql-gtid-position lag-detect-mysql drift-mysql-reset': needs('MySQL'),
  'postgres-hot-standby lag-detect-postgres drift-postgres-rewind drift-postgres-rebuild wal-archiving':
    needs('PostgreSQL'),
  'deploy-binlog deploy-minimal-user deploy-base-backup daily-slow-queries daily-disk-space':
    needs('MySQL or PostgreSQL'),
  'postgres-lag-alert postgres-lag-page': beyond('It says at which lag one company alerts and pages its staff.'),
  'lag-symptom lag-cause-network': varying(
    lag,
    lagging,
    ['with a replica cut off', { faults: [fault('partition', { shape: 'isolate-random', spare: 'primary' }, 1.5)] }],
    grows(),
  ),
  'lag-cause-large-transactions lag-cause-resources lag-scale-replica lag-optimize-queries': noApplyCost,
  'lag-replica-rotation': remarked(
    cures('replication lag-ignored', 'with replicas that are behind taken out of the rotation', { lagAware: true }),
    'Clients no longer see the lag; the replica is as far behind as before.',
  ),
  'drift-symptom drift-cause-errors drift-detect-queries': shows('replication skipped-event'),
  'drift-cause-network': untried(
    'The nemesis `corrupt` alters the fields of the protocol as well as the data, so a run would not tell drift from a broken protocol.',
  ),
  'drift-cause-storage': untried(
    'The reference keeps its table in memory and its log under checksums: there is no stored table to damage.',
  ),
  'drift-detect-checksums': detects('replication skipped-event'),
  'deploy-monitoring daily-replica-health': lagShows,
  'deploy-test-failover daily-backup-integrity': advice,
  'scaling-write-sharding': shardsScale,
  'scaling-geographic': varying(
    lag,
    lagging,
    ['with 120 ms on every link', { faults: [fault('slow', { target: 'all', meanMs: 120, jitterMs: 5 }, 1.5)] }],
    grows(),
  ),
});
