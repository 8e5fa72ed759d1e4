import { defineService, snapshot } from 'pitchpole';
import { go, only } from '../../kit/containers.ts';

export default only(
  defineService({
    name: 'service',
    nodes: 1,
    container: () => ({ ...go(), dataFolder: '/data' }),
    implements: snapshot({
      survives: 'power-loss',
      loses: 'nothing',
      client: { transfer: ({ input, post }) => post('/transfers', input), read: ({ get }) => get('/balances') },
    }),
  }),
);
