import { bulkhead, defineService } from 'pitchpole';
import { documented, node, only } from '../../kit/containers.ts';

const service = defineService({
  name: 'service',
  programs: {},
  nodes: 1,
  container: () => node(),
  stubs: { dep: { as: 'sink' } },
  implements: bulkhead({
    dependency: 'dep',
    concurrency: 4,
    queue: 4,
    ...documented({ admitsWithin: '100ms', fifo: true }),
    client: {
      call: ({ key, get }) => get(`/call/${key}`),
      callAndCancel: ({ key, input, get }) => get(`/call/${key}?cancelAfter=${input}`),
    },
  }),
});

export default only(service);
