import { batch, defineService } from 'pitchpole';
import { documented, node, only } from '../../kit/containers.ts';

export default only(
  defineService({
    name: 'service',
    programs: {},
    nodes: 1,
    container: () => node(),
    stubs: { dep: { as: 'sink' } },
    implements: batch({
      dependency: 'dep',
      maxWait: '500ms',
      flushesAt: 5,
      acknowledges: 'buffered',
      ...documented({ minInterval: '500ms' }),
      client: { submit: ({ key, post }) => post(`/events/${key}`) },
    }),
  }),
);
