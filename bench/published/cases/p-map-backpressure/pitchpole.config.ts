import { defineService, fanOut } from 'pitchpole';
import { documented, node, only } from '../../kit/containers.ts';

const service = defineService({
  name: 'service',
  programs: {},
  nodes: 1,
  container: () => node(),
  stubs: { shard: { as: 'backend', replicas: 6 } },
  implements: fanOut({
    workers: 'shard',
    deadline: '2s',
    maxConcurrency: 2,
    ...documented({ ordered: true }),
    client: { query: async ({ key, get }) => ({ result: await get(`/search/${key}`), complete: true }) },
  }),
});

export default only(service);
