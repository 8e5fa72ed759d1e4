import { cache, defineService } from 'pitchpole';
import { documented, node, only } from '../../kit/containers.ts';

export default only(
  defineService({
    name: 'service',
    programs: {},
    nodes: 1,
    container: () => node(),
    stubs: { dep: { as: 'store' } },
    implements: cache({
      dependency: 'dep',
      ttl: '2s',
      ...documented({ loadsPerMiss: 1, invalidatesWithin: '0s', readsThrough: true, keepsFor: '2s' }),
      client: {
        read: ({ key, get }) => get(`/items/${key}`),
        write: ({ key, input, put }) => put(`/items/${key}`, { value: input }),
      },
    }),
  }),
);
