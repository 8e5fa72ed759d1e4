import { defineService, retry } from 'pitchpole';
import { only, python } from '../../kit/containers.ts';

const service = defineService({
  name: 'service',
  nodes: 1,
  container: () => python(),
  stubs: { dep: { as: 'sink' } },
  implements: retry({
    dependency: 'dep',
    attempts: 4,
    retriesOn: ['5xx', '429', 'disconnect', 'timeout'],
    usesAllAttempts: true,
    sameRequest: true,
    skipsClientErrors: true,
    givesUpWithin: '100ms',
    delays: ['0ms', ['500ms', '800ms'], '1s'],
    maxBackoff: '1s',
    jitter: '300ms',
    retryAfter: 'honored',
    maxRetryAfter: '2s',
    client: { call: ({ key, get }) => get(`/call/${key}`) },
  }),
});

export default only(service);
