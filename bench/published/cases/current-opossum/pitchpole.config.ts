import { circuitBreaker, defineService } from 'pitchpole';
import { documented, node, only } from '../../kit/containers.ts';

const service = defineService({
  name: 'service',
  programs: {},
  nodes: 1,
  container: () => node(),
  stubs: { dep: { as: 'sink' } },
  implements: circuitBreaker({
    dependency: 'dep',
    opensOn: ['5xx', 'disconnect', 'timeout'],
    failureRate: 0.5,
    minimumCalls: 6,
    window: '2s',
    resetTimeout: '1s',
    ignoresClientErrors: true,
    ...documented({ trials: 1, reopensAtOnce: true }),
    client: { call: ({ key, get }) => get(`/call/${key}`) },
  }),
});

export default only(service);
