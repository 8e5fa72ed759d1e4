import { defineService, sampling } from 'pitchpole';
import { documented, node, only } from '../../kit/containers.ts';

export default only(
  defineService({
    name: 'service',
    programs: {},
    nodes: 1,
    container: () => node(),
    implements: sampling({
      share: 0.001,
      visibleWithin: '100ms',
      ...documented({ random: true, consistent: true }),
      client: { emit: ({ input, post }) => post('/events', input), sample: ({ get }) => get('/sample') },
    }),
  }),
);
