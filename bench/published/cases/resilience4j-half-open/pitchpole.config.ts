import { circuitBreaker, defineService } from 'pitchpole';
import { java, only } from '../../kit/containers.ts';

const service = defineService({
  name: 'service',
  nodes: 1,
  container: () => java(),
  stubs: { dep: { as: 'sink' } },
  implements: circuitBreaker({
    dependency: 'dep',
    opensOn: ['5xx', 'disconnect', 'timeout'],
    failureRate: 0.5,
    minimumCalls: 6,
    window: 6,
    resetTimeout: '2s',
    trials: 2,
    closesAfter: 2,
    ignoresClientErrors: true,
    client: { call: ({ key, get }) => get(`/call/${key}`) },
  }),
});

export default only(service);
