import { bulkhead, defineService } from 'pitchpole';
import { java, only } from '../../kit/containers.ts';

const service = defineService({
  name: 'service',
  nodes: 1,
  container: () => java(),
  stubs: { dep: { as: 'sink' } },
  implements: bulkhead({
    dependency: 'dep',
    concurrency: 4,
    maxWait: '500ms',
    minWait: '500ms',
    admitsWithin: '100ms',
    client: { call: ({ key, get }) => get(`/call/${key}`) },
  }),
});

export default only(service);
