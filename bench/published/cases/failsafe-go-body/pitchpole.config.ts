import { defineService, retry } from 'pitchpole';
import { go, only } from '../../kit/containers.ts';

const service = defineService({
  name: 'service',
  nodes: 1,
  container: () => go(),
  stubs: { dep: { as: 'sink' } },
  implements: retry({
    dependency: 'dep',
    attempts: 3,
    retriesOn: ['5xx', '429', 'disconnect'],
    usesAllAttempts: true,
    sameRequest: true,
    skipsClientErrors: true,
    delays: ['300ms', '600ms'],
    retryAfter: 'seconds',
    client: { call: ({ key, get }) => get(`/call/${key}`) },
  }),
});

export default only(service);
