/** Applies committed entries in order, and replies to the clients that proposed them on this replica. */
import { note, type Replica } from './replica.ts';
import { maybeSnapshot } from './snapshot.ts';

export function applyCommitted(replica: Replica): void {
  const { log, machine, leadership, environment } = replica;
  const { metrics } = environment;
  const now = environment.clock.monotonic();
  while (replica.applied < replica.commit) {
    const entry = log.at(replica.applied + 1);
    if (entry === undefined) break;
    const answer = machine.apply(entry);
    replica.applied++;
    const proposal = leadership?.proposals.get(entry.index);
    if (leadership === undefined || proposal === undefined) continue;
    leadership.proposals.delete(entry.index);
    metrics.set('consensus_commit_latency_seconds', (now - proposal.at) / 1e9);
    proposal.reply(answer);
  }
  metrics.set('consensus_applied_index', replica.applied);
  metrics.set('consensus_snapshot_age_seconds', (now - replica.snapshotAt) / 1e9);
  maybeSnapshot(replica);
}

/**
 * Handles a leader overwriting committed entries. This never happens in a correct cluster. In a buggy variant, the
 * replica rebuilds its state from its snapshot so that the data loss becomes visible.
 */
export function rewind(replica: Replica, index: number): void {
  const { snapshot, machine, log } = replica;
  note(replica, 'rewound', { from: replica.commit, to: index });
  machine.restore(snapshot.data);
  replica.applied = snapshot.index;
  replica.commit = Math.max(index, snapshot.index);
  while (replica.applied < replica.commit) {
    const entry = log.at(replica.applied + 1);
    if (entry === undefined) break;
    machine.apply(entry);
    replica.applied++;
  }
}
