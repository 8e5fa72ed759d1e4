import { defineService, retry } from 'pitchpole';
import { go, only } from '../../kit/containers.ts';

const service = defineService({
  name: 'service',
  nodes: 1,
  container: () => go(),
  stubs: { dep: { as: 'sink' } },
  implements: retry({
    dependency: 'dep',
    attempts: 4,
    retriesOn: ['5xx', '429', 'disconnect', 'timeout'],
    usesAllAttempts: true,
    delays: ['300ms', '600ms', '1s'],
    client: { call: ({ key, get }) => get(`/call/${key}`) },
  }),
});

export default only(service);
