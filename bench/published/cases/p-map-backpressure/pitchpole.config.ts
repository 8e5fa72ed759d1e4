import { defineService, fanOut } from 'pitchpole';
import { node, only } from '../../kit/containers.ts';

const service = defineService({
  name: 'service',
  nodes: 1,
  container: () => node(),
  stubs: { shard: { as: 'backend', replicas: 6 } },
  implements: fanOut({
    workers: 'shard',
    deadline: '2s',
    ordered: true,
    maxConcurrency: 2,
    client: { query: async ({ key, get }) => ({ result: await get(`/search/${key}`), complete: true }) },
  }),
});

export default only(service);
