/** Consul's key-value store. An agent that is no server is a gateway to it. */
import { seconds } from '#harness/core/model/define';
import {
  type Description,
  type Endpoint,
  type Family,
  type Instance,
  ownName,
  type Plan,
} from '#harness/databases/family';
import { askHttp } from '#harness/databases/wire';
import { foldersOpenIn, gapOfCount, membersAmong, remedyIf, tooFewVoters, votingAmong } from '../../parts/family.ts';
import { adviceOnElections } from '../advice.ts';
import { open } from '../connection.ts';
import { connect } from './session.ts';

interface Facts {
  /** The voters. Empty while it knows no leader. */
  readonly peers: readonly string[];
  readonly isInMemory: boolean;
  /** In seconds, which is also its `raft_multiplier`. */
  readonly electionTimeout: number;
}

export const consul: Family<Facts> = {
  name: 'consul',
  title: 'Consul',
  protocols: {
    consul: {
      usualPorts: [8500],
      answers: async (port) =>
        /^"[^"]*"\s*$|No known Consul servers/.test((await askHttp(port, 'GET', '/v1/status/leader'))?.text ?? ''),
    },
  },
  drivers: [],
  usualUsers: [''],
  writeOptions: {},
  dataSetting: 'data-dir',
  describe,
  findGap(cluster) {
    const leaderless = cluster.find(({ facts }) => facts.peers.length === 0);
    if (leaderless !== undefined) return `${leaderless.node} knows no leader`;
    return gapOfCount(membersAmong(cluster), cluster[0]?.facts.peers.length ?? 0);
  },
  connect,
  dataFoldersOf: (server) => foldersOpenIn(server, /^(.*)\/raft\/(raft\.db|wal\/)/),
  plan,
};

async function describe(endpoint: Endpoint): Promise<Description<Facts>> {
  const agent = open(endpoint);
  const { send } = agent;
  try {
    const { Config, DebugConfig } = await agent.describe();
    const hasLeader = (await send('GET', 'status/leader')) !== '';
    const peers = (hasLeader && (await send<string[]>('GET', 'status/peers'))) || [];
    // A token that may only look would fail much later.
    if (hasLeader) await send('DELETE', `kv/${ownName}-probe`);
    return {
      product: `Consul ${Config.Version}`,
      kind: Config.Server ? 'member' : 'gateway',
      id: Config.NodeID,
      clusterKeys: peers.filter((peer) => !peer.startsWith('127.')),
      takesWrites: true,
      facts: {
        peers,
        isInMemory: DebugConfig.DevMode,
        electionTimeout: Number.parseFloat(DebugConfig.ConsulRaftElectionTimeout),
      },
    };
  } finally {
    agent.end();
  }
}

function plan(cluster: readonly Instance<Facts>[]): Plan {
  const members = membersAmong(cluster);
  const { isInMemory, electionTimeout } = (members[0] as Instance<Facts>).facts;
  return {
    // A follower waits up to twice its timeout. That of `-dev` is in milliseconds.
    ...votingAmong(members, seconds(isInMemory ? 1 : 2 * electionTimeout)),
    hasCopies: members.length > 1,
    writing: 'one key with each `PUT`',
    advice: {
      crash: remedyIf(isInMemory, {
        setting: { name: '-dev', value: 'true', spellings: [' -dev'] },
        remedy:
          'In this mode, Consul keeps everything in memory. Start it with `-server`, `-bootstrap-expect` and `-data-dir` instead.',
      }),
      detection: members.length === 2 ? [tooFewVoters] : adviceOnElections(isInMemory ? 1 : electionTimeout),
      follower: remedyIf(members.length === 2, tooFewVoters),
    },
  };
}
