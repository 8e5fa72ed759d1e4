import { defineService, fanOut } from 'pitchpole';
import { node, only } from '../../kit/containers.ts';

export default only(
  defineService({
    name: 'service',
    nodes: 1,
    container: () => node(),
    stubs: { shard: { as: 'backend', replicas: 4 } },
    implements: fanOut({
      workers: 'shard',
      deadline: '1s',
      ordered: true,
      minConcurrency: 2,
      maxConcurrency: 2,
      failsFast: true,
      stopsDispatch: true,
      client: { query: async ({ key, get }) => ({ result: await get(`/search/${key}`), complete: true }) },
    }),
  }),
);
