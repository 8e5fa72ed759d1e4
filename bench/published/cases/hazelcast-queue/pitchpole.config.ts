// IQueue has a synchronous backup, and is documented to lose no item when a member is lost.
import { events } from 'pitchpole';
import { only } from '../../kit/containers.ts';
import { cluster } from '../../kit/hazelcast/cluster.ts';

export default only(
  cluster({
    implements: events({
      delivery: 'at-least-once',
      deliversWithin: '15s',
      survives: 'nothing',
      failsOver: true,
      electionTimeout: '5s',
      client: { publish: ({ input, post }) => post(`/offer/${input}`), take: ({ post }) => post('/take') },
    }),
  }),
);
