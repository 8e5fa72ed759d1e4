import { cache, defineService } from 'pitchpole';
import { documented, node, only } from '../../kit/containers.ts';

const service = defineService({
  name: 'service',
  programs: {},
  nodes: 1,
  container: () => node(),
  stubs: { dep: { 'GET /items/:id': ({ params }) => ({ id: params.id }) } },
  implements: cache({
    dependency: 'dep',
    ttl: '2s',
    ...documented({ keepsFor: '2s', readsThrough: true, forgetsFailures: true }),
    client: { read: ({ key, get }) => get(`/read/${key}`) },
  }),
});

export default only(service);
