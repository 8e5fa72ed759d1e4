import { defineService, retry } from 'pitchpole';
import { documented, node, only } from '../../kit/containers.ts';

const service = defineService({
  name: 'service',
  programs: {},
  nodes: 1,
  container: () => node(),
  stubs: { dep: { as: 'sink' } },
  implements: retry({
    dependency: 'dep',
    attempts: 3,
    ...documented({
      retriesOn: ['5xx', '429', 'disconnect'],
      usesAllAttempts: true,
      sameRequest: true,
      skipsClientErrors: true,
      givesUpWithin: '100ms',
      backoff: '300ms',
      delays: ['300ms', '600ms'],
      retryAfter: 'honored',
    }),
    client: { call: ({ key, get }) => get(`/call/${key}`) },
  }),
});

export default only(service);
