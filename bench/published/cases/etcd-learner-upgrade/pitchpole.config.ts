import { consensus } from 'pitchpole';
import { client, hooks } from '#bench/published/etcd-api';
import { go, only } from '../../kit/containers.ts';
import { threeMembers, withSnapshots } from '../../kit/etcd.ts';

const { read, write } = client;
const { transfer, leave, addLearner, join } = hooks;

export default only(
  threeMembers(
    consensus({
      electionTimeout: '2s',
      survives: 'power-loss',
      client: { read, write },
      hooks: { transfer, leave, addLearner, join },
    }),
    withSnapshots(go),
    {
      // A member that is being removed panics if it is asked for its status: https://github.com/etcd-io/etcd/issues/21966
      inspect: async (at) => Object(await (await fetch(`http://${at}/debug/vars`)).json())['raft.status'],
      leads: ({ raftState, term }) => raftState === 'StateLeader' && { term: Number(term) },
      newMember: { environment: { ETCD_INITIAL_CLUSTER_STATE: 'existing' } },
      upgrade: { mounts: [{ from: new URL('../../next', import.meta.url), to: '/app' }] },
    },
  ),
);
