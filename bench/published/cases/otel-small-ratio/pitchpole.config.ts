import { defineService, sampling } from 'pitchpole';
import { node, only } from '../../kit/containers.ts';

export default only(
  defineService({
    name: 'service',
    nodes: 1,
    container: () => node(),
    implements: sampling({
      share: 0.001,
      visibleWithin: '100ms',
      random: true,
      consistent: true,
      client: { emit: ({ input, post }) => post('/events', input), sample: ({ get }) => get('/sample') },
    }),
  }),
);
