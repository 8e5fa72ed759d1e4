// The containers of three members, from the binary that `build.sh` makes, and how to see which one leads.
import type { Service } from 'pitchpole';

export const members = {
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
    ports: [2379],
    dataFolder: '/data',
  }),
  inspect: 'POST /v3/maintenance/status',
  leads: ({ leader, header, raftTerm }) =>
    leader !== undefined && leader === Object(header).member_id && { term: Number(raftTerm) },
} satisfies Service;
