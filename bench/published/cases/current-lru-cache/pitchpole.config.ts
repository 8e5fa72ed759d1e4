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
      capacity: 40,
      ...documented({
        keepsFor: '2s',
        keepsWrites: true,
        evictsLeastRecent: true,
        loadsPerMiss: 1,
        invalidatesWithin: '0s',
        refusesLateFills: true,
        readsThrough: true,
        forgetsFailures: true,
        staysWithinCapacity: true,
      }),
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
