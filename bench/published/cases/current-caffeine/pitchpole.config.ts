import { cache, defineService } from 'pitchpole';
import { java, only } from '../../kit/containers.ts';

export default only(
  defineService({
    name: 'service',
    nodes: 1,
    container: () => java(),
    stubs: { dep: { as: 'store' } },
    implements: cache({
      dependency: 'dep',
      ttl: '2s',
      keepsFor: '1s',
      refreshesAfter: '1s',
      staleWhileRevalidate: '1s',
      staleIfError: '1s',
      loadsPerMiss: 1,
      invalidatesWithin: '0s',
      refusesLateFills: true,
      readsThrough: true,
      forgetsFailures: true,
      capacity: 40,
      staysWithinCapacity: true,
      client: {
        read: ({ key, get }) => get(`/read/${key}`),
        write: ({ key, input, put }) => put(`/write/${key}`, { value: input }),
        invalidate: ({ key, post }) => post(`/invalidate/${key}`),
        refresh: ({ key, post }) => post(`/refresh/${key}`),
        clear: ({ post }) => post('/clear/all'),
      },
    }),
  }),
);
