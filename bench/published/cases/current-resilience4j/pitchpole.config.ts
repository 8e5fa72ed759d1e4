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
    maxWait: '1s',
    minWait: '1s',
    admitsWithin: '100ms',
    fifo: true,
    client: { call: ({ key, get }) => get(`/call/${key}`) },
  }),
});

export default only(service);
