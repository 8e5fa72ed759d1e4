import { consensus, defineService } from 'pitchpole';
import { go, only } from '../../kit/containers.ts';
import { registers } from '../../kit/registers.ts';

export default only(
  defineService({
    name: 'service',
    nodes: 3,
    container: (node, nodes) => ({
      ...go('-id', node, '-peers', nodes.join()),
      dataFolder: '/data',
    }),
    inspect: '/status',
    leads: (state) => state.role === 'Leader' && { term: Number(state.term) },
    implements: consensus({
      electionTimeout: '1s',
      survives: 'power-loss',
      client: registers,
      hooks: {
        snapshot: ({ post }) => post('/snapshot'),
        transfer: ({ input, post }) => post(`/transfer/${input}`),
        leave: ({ input, post }) => post(`/leave/${input}`),
        join: ({ input, post }) => post(`/join/${input}`),
      },
    }),
  }),
);
