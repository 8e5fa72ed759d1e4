// The same three members with watches, maintenance and changes of members. `api.ts` and `neighbours.ts` have the requests.
// After `sh build.sh 3.6.5 next`, the search also upgrades them to that release.
import { existsSync } from 'node:fs';
import { consensus, defineConfig, defineService } from 'pitchpole';
import { client, hooks } from './api.ts';
import { members } from './members.ts';
import { neighbours } from './neighbours.ts';

const next = new URL('next', import.meta.url);

const etcd = defineService({
  ...members,
  container: (node, nodes) => ({
    ...members.container(node, nodes),
    // Low thresholds, so that a short trial takes snapshots and sends them, and runs the periodic work.
    environment: {
      ETCD_SNAPSHOT_COUNT: '20',
      ETCD_SNAPSHOT_CATCHUP_ENTRIES: '5',
      // With 10s, 3.7.5 can panic in its start: see docs/reference/track-record.md.
      ETCD_AUTO_COMPACTION_RETENTION: '30s',
      ETCD_CORRUPT_CHECK_TIME: '5s',
      ETCD_COMPACT_HASH_CHECK_TIME: '5s',
      ETCD_FEATURE_GATES: 'InitialCorruptCheck=true,CompactHashCheck=true',
      ETCD_BCRYPT_COST: '4',
    },
  }),
  newMember: { environment: { ETCD_INITIAL_CLUSTER_STATE: 'existing' } },
  ...(existsSync(next) && { upgrade: { mounts: [{ from: next, to: '/app' }] } }),
  // `raftAppliedIndex` would not do: after a snapshot, it keeps its old value until the next write.
  progress: ({ header }) => Number(Object(header).revision),
  implements: consensus({
    electionTimeout: '2s',
    survives: 'power-loss',
    client,
    hooks: { ...hooks, maintain: { ...hooks.maintain, ...neighbours } },
  }),
});

export default defineConfig({ targets: [etcd], builtIn: false, world: 'docker' });
