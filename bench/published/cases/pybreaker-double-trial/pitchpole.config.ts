import { circuitBreaker, defineService } from 'pitchpole';
import { only, python } from '../../kit/containers.ts';

const service = defineService({
  name: 'service',
  nodes: 1,
  container: () => python(),
  stubs: { dep: { as: 'sink' } },
  implements: circuitBreaker({
    dependency: 'dep',
    opensOn: ['5xx', 'disconnect', 'timeout'],
    failures: 3,
    resetTimeout: '1s',
    trials: 1,
    closesAfter: 1,
    reopensAtOnce: true,
    client: { call: ({ key, get }) => get(`/call/${key}`) },
  }),
});

export default only(service);
