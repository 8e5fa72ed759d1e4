import { defineService, snapshot } from 'pitchpole';
import { go, only } from '../../kit/containers.ts';

const service = defineService({
  name: 'service',
  nodes: 1,
  container: () => ({ ...go(), dataFolder: '/data' }),
  implements: snapshot({
    survives: 'kill',
    loses: 'nothing',
    client: { transfer: ({ input, post }) => post('/transfers', input), read: ({ get }) => get('/balances') },
    hooks: { snapshot: ({ post }) => post('/merge') },
  }),
});

export default only(service);
