import { defineService, snapshot } from 'pitchpole';
import { node, only } from '../../kit/containers.ts';

const service = defineService({
  name: 'service',
  nodes: 1,
  container: () => ({ ...node(), dataFolder: '/data' }),
  implements: snapshot({
    survives: 'power-loss',
    loses: 'since-snapshot', // only a compaction syncs the file
    client: { transfer: ({ input, post }) => post('/transfers', input), read: ({ get }) => get('/balances') },
    hooks: { snapshot: ({ post }) => post('/compact') },
  }),
});

export default only(service);
