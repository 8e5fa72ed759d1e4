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
      newMember: { environment: { ETCD_INITIAL_CLUSTER_STATE: 'existing' } },
      upgrade: { mounts: [{ from: new URL('../../next', import.meta.url), to: '/app' }] },
    },
  ),
);
