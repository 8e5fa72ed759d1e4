import { defineService, sampling } from 'pitchpole';
import { only, python } from '../../kit/containers.ts';

export default only(
  defineService({
    name: 'service',
    nodes: 2,
    container: () => python(),
    implements: sampling({
      share: 0.01,
      visibleWithin: '1s',
      random: true,
      consistent: true,
      followsParent: true,
      client: { emit: ({ input, post }) => post('/events', input), sample: ({ get }) => get('/sample') },
    }),
  }),
);
