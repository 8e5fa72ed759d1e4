import { defineService, retry } from 'pitchpole';
import { documented, node, only } from '../../kit/containers.ts';

export default only(
  defineService({
    name: 'service',
    programs: {},
    nodes: 1,
    container: () => node(),
    stubs: { dep: { as: 'sink' } },
    implements: retry({
      dependency: 'dep',
      attempts: 3,
      delays: ['100ms', '158ms'],
      ...documented({
        retriesOn: ['5xx', 'disconnect', 'timeout'],
        skipsClientErrors: true,
        usesAllAttempts: true,
        sameRequest: true,
      }),
      client: { call: ({ key, get }) => get(`/call/${key}`) },
    }),
  }),
);
