import { defineService, log } from 'pitchpole';
import { go, only } from '../../kit/containers.ts';

const service = defineService({
  name: 'service',
  nodes: 3,
  container: (node, nodes) => ({ ...go(node, ...nodes), dataFolder: '/data' }),
  implements: log({
    survives: 'kill',
    failsOver: true,
    client: {
      append: ({ input, post }) => post('/records', { value: input }),
      poll: ({ input, get }) => get(`/records/${input}`),
    },
  }),
});

export default only(service);
