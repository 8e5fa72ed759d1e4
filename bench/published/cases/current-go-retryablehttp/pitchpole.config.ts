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
    sameRequest: true,
    skipsClientErrors: true,
    givesUpWithin: '100ms',
    backoff: '300ms',
    maxBackoff: '1s',
    delays: ['300ms', '600ms', '1s'],
    retryAfter: 'honored',
    client: {
      call: ({ key, get }) => get(`/call/${key}`),
      callAndCancel: ({ key, input, get }) => get(`/call/${key}?cancelAfter=${input}ms`),
    },
  }),
});

export default only(service);
