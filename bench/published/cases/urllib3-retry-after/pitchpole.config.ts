import { defineService, retry } from 'pitchpole';
import { only, python } from '../../kit/containers.ts';

const service = defineService({
  name: 'service',
  nodes: 1,
  container: () => python(),
  stubs: { dep: { as: 'sink' } },
  implements: retry({
    dependency: 'dep',
    attempts: 3,
    retriesOn: ['5xx', '429', 'disconnect', 'timeout'],
    usesAllAttempts: true,
    sameRequest: true,
    skipsClientErrors: true,
    givesUpWithin: '100ms',
    delays: ['0ms', '200ms'],
    retryAfter: 'ignored',
    deadline: '2s',
    client: { call: ({ key, get }) => get(`/call/${key}`) },
  }),
});

export default only(service);
