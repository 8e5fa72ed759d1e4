import { batch, defineService } from 'pitchpole';
import { documented, node, only } from '../../kit/containers.ts';

export default only(
  defineService({
    name: 'service',
    programs: {},
    nodes: 1,
    container: () => node(),
    stubs: { dep: { 'GET /users': ({ query }) => query.ids?.split(',').map((id) => ({ id })) } },
    implements: batch({
      dependency: 'dep',
      maxSize: 5,
      maxWait: '1s',
      acknowledges: 'delivered',
      ...documented({ minInterval: '1s', atMostOnce: true, returnsResults: true }),
      client: { submit: ({ key, get }) => get(`/users/${key}`) },
    }),
  }),
);
