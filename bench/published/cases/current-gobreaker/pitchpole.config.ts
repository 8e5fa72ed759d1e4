import { circuitBreaker, defineService } from 'pitchpole';
import { go, only } from '../../kit/containers.ts';

const service = defineService({
  name: 'service',
  nodes: 1,
  container: () => go(),
  stubs: { dep: { as: 'sink' } },
  implements: circuitBreaker({
    dependency: 'dep',
    opensOn: ['5xx', 'disconnect', 'timeout'],
    failures: 6,
    resetTimeout: '2s',
    trials: 2,
    closesAfter: 2,
    reopensAtOnce: true,
    ignoresLateSuccess: true,
    ignoresClientErrors: true,
    client: {
      call: ({ key, get }) => get(`/call/${key}`),
      callAndCancel: ({ key, input, get }) => get(`/call/${key}?cancelAfter=${input}ms`),
    },
  }),
});

export default only(service);
