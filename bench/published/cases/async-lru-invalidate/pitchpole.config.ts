import { cache, defineService } from 'pitchpole';
import { only, python } from '../../kit/containers.ts';

export default only(
  defineService({
    name: 'service',
    nodes: 1,
    container: () => python(),
    stubs: { dep: { as: 'store' } },
    implements: cache({
      dependency: 'dep',
      loadsPerMiss: 1,
      invalidatesWithin: '0s',
      keepsFor: '2s',
      readsThrough: true,
      client: {
        read: ({ key, get }) => get(`/items/${key}`),
        write: ({ key, input, put }) => put(`/items/${key}`, { value: input }),
      },
    }),
  }),
);
