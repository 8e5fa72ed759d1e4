// ILock is documented to admit one thread in the whole cluster.
import { lock } from 'pitchpole';
import { only } from '../../kit/containers.ts';
import { cluster } from '../../kit/hazelcast/cluster.ts';

const seconds = 3;

export default only(
  cluster({
    implements: lock({
      lease: `${seconds}s`,
      survives: 'nothing',
      failsOver: true,
      electionTimeout: '5s',
      client: {
        acquire: ({ key, input, post }) => post(`/acquire/${key}/${input.owner}/${seconds}`),
        release: ({ key, input, post }) => post(`/release/${key}/${input.owner}`),
      },
    }),
  }),
);
