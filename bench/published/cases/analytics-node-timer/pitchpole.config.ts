import { batch, defineService } from 'pitchpole';
import { node, only } from '../../kit/containers.ts';

export default only(
  defineService({
    name: 'service',
    nodes: 1,
    container: () => node(),
    stubs: { dep: { as: 'sink' } },
    implements: batch({
      dependency: 'dep',
      maxWait: '500ms',
      minInterval: '500ms',
      flushesAt: 5,
      acknowledges: 'buffered',
      client: { submit: ({ key, post }) => post(`/events/${key}`) },
    }),
  }),
);
