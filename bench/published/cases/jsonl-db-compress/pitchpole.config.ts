import { defineService, snapshot } from 'pitchpole';
import { node, only } from '../../kit/containers.ts';

export default only(
  defineService({
    name: 'service',
    nodes: 1,
    container: () => ({ ...node(), dataFolder: '/data' }),
    implements: snapshot({
      survives: 'kill',
      loses: 'since-snapshot', // it writes in the background, and promises no sync
      client: { transfer: ({ input, post }) => post('/transfers', input), read: ({ get }) => get('/balances') },
      hooks: { snapshot: ({ post }) => post('/snapshots') },
    }),
  }),
);
