import { defineService, fanOut } from 'pitchpole';
import { documented, node, only } from '../../kit/containers.ts';

export default only(
  defineService({
    name: 'service',
    programs: {},
    nodes: 1,
    container: () => node(),
    stubs: { shard: { as: 'backend', replicas: 4 } },
    implements: fanOut({
      workers: 'shard',
      deadline: '1s',
      maxConcurrency: 2,
      ...documented({ ordered: true, minConcurrency: 2, failsFast: true, stopsDispatch: true }),
      client: { query: async ({ key, get }) => ({ result: await get(`/search/${key}`), complete: true }) },
    }),
  }),
);
