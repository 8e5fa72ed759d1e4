// The same three members with watches, maintenance and changes of members. `api.ts` has the requests.
// After `sh build.sh 3.6.5 next`, the search also upgrades them to that release.
import { existsSync } from 'node:fs';
import { consensus, defineConfig, defineService } from 'pitchpole';
import { client, hooks } from './api.ts';

const next = new URL('next', import.meta.url);

const etcd = defineService({
  name: 'kv',
  nodes: 3,
  container: (node, nodes) => ({
    image: 'node:lts-slim', // any image runs a static binary
    mounts: [{ from: new URL('bin', import.meta.url), to: '/app' }],
    command: [
      '/app/etcd',
      `--name=${node}`,
      '--data-dir=/data/etcd',
      '--listen-peer-urls=http://0.0.0.0:2380',
      '--listen-client-urls=http://0.0.0.0:2379',
      `--initial-advertise-peer-urls=http://${node}:2380`,
      `--advertise-client-urls=http://${node}:2379`,
      `--initial-cluster=${nodes.map((peer) => `${peer}=http://${peer}:2380`)}`,
    ],
    // Low thresholds, so that a short trial takes snapshots and sends them.
    environment: { ETCD_SNAPSHOT_COUNT: '20', ETCD_SNAPSHOT_CATCHUP_ENTRIES: '5' },
    ports: [2379],
    dataFolder: '/data',
  }),
  newMember: { environment: { ETCD_INITIAL_CLUSTER_STATE: 'existing' } },
  ...(existsSync(next) && { upgrade: { mounts: [{ from: next, to: '/app' }] } }),
  inspect: 'POST /v3/maintenance/status',
  leads: ({ leader, header, raftTerm }) =>
    leader !== undefined && leader === Object(header).member_id && { term: Number(raftTerm) },
  progress: ({ raftAppliedIndex }) => Number(raftAppliedIndex),
  implements: consensus({ electionTimeout: '2s', survives: 'power-loss', client, hooks }),
});

export default defineConfig({ targets: [etcd], builtIn: false, world: 'docker' });
