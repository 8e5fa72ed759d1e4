import { circuitBreaker, defineService } from 'pitchpole';
import { node, only } from '../../kit/containers.ts';

const service = defineService({
  name: 'service',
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
    trials: 1,
    reopensAtOnce: true,
    ignoresClientErrors: true,
    client: { call: ({ key, get }) => get(`/call/${key}`) },
  }),
});

export default only(service);
